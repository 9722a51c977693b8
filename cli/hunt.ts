/** `ordeal hunt`: many varied trials, until one shows a violation. */

import { accessSync, constants } from 'node:fs';
import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../history/outcome.ts';
import { openStore } from '../history/store/store.ts';
import { StoreError } from '../history/store/store-error.ts';
import { SEED_MAX } from '../seed/draw.ts';
import { type HuntOptions, type HuntResult, type HuntTotals, hunt, outcomeOfHunt } from '../series/hunt/hunt.ts';
import { type LocalHunters, startHunters } from '../series/hunt/hunters.ts';
import { type KeptFind, keepFinds, NotRepeatable } from '../series/hunt/keep-finds.ts';
import { planHunt, usualWorld } from '../series/hunt/processes/plan.ts';
import { processSpec } from '../series/hunt/processes/scenario.ts';
import { type Hunted, scenarioSpec } from '../series/hunt/scenario-spec.ts';
import { WORLD_KINDS } from '../systems/running-system.ts';
import { InputError } from '../trial/input-error.ts';
import { specFieldsOf, useProject, withoutUndefined } from '../trial/project/project.ts';
import { offersOf, plantedBugs } from '../trial/spec/choices.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import { unwritable } from '../trial/write-file.ts';
import { onEnding } from './ending.ts';
import {
  appendingFlag,
  DEFAULT_STORE,
  durationFlag,
  integerFlag,
  listFlag,
  settingFlag,
  threadsFlag,
} from './flags.ts';
import {
  asJson,
  asRow,
  asText,
  describePlan,
  describeProgress,
  describeRest,
  type HuntFlags,
  summaryOfAll,
} from './hunt-output.ts';
import { runInNetwork } from './network.ts';
import { complain, print, printJson, say } from './print.ts';
import { passingLine } from './progress.ts';
import { configOption } from './project-flags.ts';

const SIMULATED_MS = 5000;
const DEFAULT_BUDGET_MS = 60_000;
/** A hunt stores at most this many violations with a report. For the rest, it prints only the seeds. */
const STORED_MAX = 5;
const SHRINK_BUDGET_MS = { simulator: 30_000, processes: 60_000 };
/** `--bug all` gets less time per failure, because it has about fifty to shrink. */
const SHRINK_BUDGET_ALL_MS = 10_000;

const EXAMPLES = `
Examples:
  ordeal hunt --budget 5m                     look for bugs in the built-in cluster
  ordeal hunt --bug commit-previous-term      how soon is a planted bug found?
  ordeal hunt --bug all --budget 20s          20 s per planted bug; shrinks and stores its first failure
  ordeal hunt --system ./my-node.js           your own node, written with defineNode
  ordeal hunt --system ./my-store.js          your own store, on real processes
  ordeal hunt --system redis --faults kill    pin one choice; the seeds vary the rest
  ordeal hunt --seeds 10000 --keep-going      the same seeds each time; do not stop at the first failure

Each seed picks a random scenario: cluster size, faults, latencies, timeouts, clients and
trial length. In the simulator the same seed gives the same trial, event by event. In some seeds
a fault has no effect; that is normal, and the hunt is "vacuous" only if no seed passed.`;

export function huntCommand(finished: (exitCode: number) => void): Command {
  return new Command('hunt')
    .description('run many short, varied trials side by side, and stop at the first violation')
    .option('--seeds <n>', 'how many seeds to try', integerFlag)
    .option('--budget <duration>', 'how long to hunt (default, without --seeds: 60s)', durationFlag)
    .option('--from <seed>', 'the first seed; the next ones count up from it', integerFlag, 1)
    .option(
      '--time <duration>',
      'maximum time per trial (default: 5s; on processes, longer for failovers)',
      durationFlag,
    )
    .addOption(
      new Option('--world <kind>', 'where trials run (default: simulator, if the system runs there)').choices(
        WORLD_KINDS,
      ),
    )
    .addOption(configOption())
    .option('--system <name>', "system under test: a name or a file of your own (default: the project's, or raft)")
    .option('--node <program>', 'a node that speaks the Maelstrom protocol (./node.py)')
    .addOption(
      new Option('--network <kind>', 'how to inject network faults, as for run').choices(['proxies', 'namespaces']),
    )
    .option('--nodes <n>', 'size of the cluster (default: varied; a system on processes may set its own)', integerFlag)
    .option(
      '--faults <list>',
      'kinds of faults to choose from, "all" or "none" (default: all that are possible)',
      listFlag,
    )
    .option('--start-time <duration>', 'on processes: how long a node may take to become ready', durationFlag)
    .option('--recovery-time <duration>', 'on processes: how long the system may take to serve again', durationFlag)
    .option('--set <name=value>', "set one of the system's options; repeatable", settingFlag)
    .option(
      '--workload <name>',
      'what clients do: a name or a file of your own (default: register; on processes, all that fit)',
    )
    .option('--model <name>', "model to check against: a name or a file of your own (default: the workload's)")
    .option('--expect <level>', 'the consistency or isolation level that the store promises, as for run', appendingFlag)
    .option('--bug <names>', 'switch planted bugs on; "all": one hunt per bug', listFlag)
    .option('--keep-going', 'continue after a violation')
    .option('--learn', 'has no effect; accepted for compatibility')
    .option('--no-shrink', 'keep only the trial that was found; do not look for a smaller one that fails the same way')
    .option('--threads <n>', 'the most trials to run at once (default: all that the machine carries)', threadsFlag)
    .option('--queue <url>', 'hand the trials to `ordeal worker` on other machines, through this Redis server')
    .option('--store <dir>', 'directory for the trials that show a violation', DEFAULT_STORE)
    .option('--json', 'print one JSON object for each hunt')
    .option('--quiet', 'no progress on standard error')
    .addHelpText('after', EXAMPLES)
    .action(async (flags: HuntFlags) => finished(await huntAll(flags)));
}

/** Runs one hunt. With `--bug all`, runs a separate hunt for each bug. */
async function huntAll(typed: HuntFlags): Promise<number> {
  const flags = await useProject(typed);
  const hunts = bugsToHunt(flags);
  checkLimits(flags);
  const inNetwork = await runInNetwork(flags.network, flags.queue);
  if (inNetwork !== null) return inNetwork;
  if (flags.learn === true) complain('--learn has no effect any more: it did not find violations sooner');
  const interrupt = new AbortController();
  const { signal } = interrupt;
  const stopListening = onEnding(() => interrupt.abort());
  const local = startHunters(flags.threads);
  const results: { bugs: readonly string[]; result: HuntResult }[] = [];
  try {
    const options = await optionsOf(flags, hunts[0] ?? [], local, signal);
    checkStore(flags.store);
    if (options.plan !== undefined && !flags.quiet) say(describePlan(options.plan));
    for (const bugs of hunts)
      if (!signal.aborted) results.push({ bugs, result: await huntOne(flags, { ...options, bugs }, local) });
    if (isAll(flags.bug) && !flags.json) print(summaryOfAll(results, hunts, flags.system));
  } finally {
    await local.close();
    stopListening();
  }
  const worst = worstOf(results.map(({ result }) => outcomeOfHunt(result)));
  return signal.aborted && worst !== 'violation' ? EXIT_INTERRUPTED : exitCodeOf(worst);
}

type Options = HuntOptions & { readonly signal: AbortSignal; readonly isResumed?: boolean };

/** Also draws the first trial, so that a wrong flag is refused before anything runs. */
async function optionsOf(
  flags: HuntFlags,
  bugs: readonly string[],
  { pool }: LocalHunters,
  signal: AbortSignal,
): Promise<Options> {
  const faults = isAll(flags.faults) ? undefined : flags.faults?.join() === 'none' ? [] : flags.faults;
  const hunted: Hunted = { ...specFieldsOf(flags), ...withoutUndefined({ nodes: flags.nodes, faults }) };
  const options = {
    hunted,
    bugs,
    signal,
    from: flags.from,
    seedsMax: flags.seeds ?? null,
    budgetMs: flags.budget ?? (flags.seeds === undefined ? DEFAULT_BUDGET_MS : null),
    timeMs: flags.time ?? SIMULATED_MS,
    keepGoing: flags.keepGoing === true,
  };
  const limits = withoutUndefined({ startMs: flags.startTime, recoveryMs: flags.recoveryTime });
  if ((flags.world ?? usualWorld(hunted)) === 'simulator') {
    parseSpec({ ...hunted, seed: flags.from, world: 'simulator' });
    if (Object.keys(limits).length > 0) throw new InputError('--start-time and --recovery-time need --world processes');
    scenarioSpec(flags.from, options);
    return options;
  }
  const plan = await planHunt(hunted, pool, { ...limits, timeMs: flags.time ?? null, signal });
  processSpec(flags.from, hunted, plan, bugs);
  return { ...options, plan };
}

async function huntOne(flags: HuntFlags, options: Options, local: LocalHunters): Promise<HuntResult> {
  const { bugs, plan } = options;
  const line = passingLine(process.stderr, flags.quiet === true);
  const tell = (text: string): void => {
    line.clear();
    complain(text);
  };
  const { queue: url } = flags;
  const queued =
    url === undefined ? null : await (await import('../series/queue/hunt.ts')).queueHunt(options, { url, tell });
  const progress = (totals: HuntTotals): string => {
    const counts = `${bugs.length === 0 ? '' : `${bugs.join(', ')}: `}${describeProgress(totals)}`;
    if (queued !== null) return `${queued.sender.status}; ${describeRest(totals, options)}; ${counts}`;
    return plan === undefined ? counts : `${counts}; up to ${local.pool.capacity} at once`;
  };
  let isFinished = false;
  try {
    const result = await hunt(queued ?? local, {
      ...options,
      onProgress: (totals) => line.show(() => progress(totals)),
    });
    line.clear();
    await queued?.sender.withdraw();
    const { kept, error } = await keep(
      result,
      flags,
      { ...options, isResumed: queued?.sender.isResumed ?? false },
      local,
    );
    if (flags.json) printJson(asJson(result, kept, bugs, flags, plan));
    else print(isAll(flags.bug) ? asRow(result, kept, bugs, flags) : asText(result, kept, bugs, flags, plan));
    if (error instanceof NotRepeatable) throw error;
    if (error !== null) complain(`SOME FAILURES COULD NOT BE STORED: ${error.message}`);
    isFinished = !result.interrupted && error === null;
    if (queued !== null && !isFinished) tell('the results so far stay in Redis: the same command resumes this hunt');
    return result;
  } finally {
    await queued?.sender.close(isFinished);
  }
}

/** Stores the first violations, and on processes one trial that was broken or undecided. */
async function keep({ finds, spoiled }: HuntResult, flags: HuntFlags, options: Options, { pool }: LocalHunters) {
  const all = isAll(flags.bug);
  const world = options.plan === undefined ? 'simulator' : 'processes';
  const recorded = (some: typeof finds) => some.filter(({ bundle }) => bundle !== undefined);
  const violations = (world === 'simulator' ? finds : recorded(finds)).slice(0, all ? 1 : STORED_MAX);
  const wanted = violations.length > 0 ? violations : recorded(spoiled).slice(0, 1);
  if (wanted.length === 0) return { kept: [], error: null };
  const shrinkMs = flags.shrink ? (all ? SHRINK_BUDGET_ALL_MS : SHRINK_BUDGET_MS[world]) : 0;
  const line = passingLine(process.stderr, flags.quiet === true);
  const onProgress = (text: string): void => line.show(() => `shrinking: ${text}`);
  const onStored = ({ find, sentence }: KeptFind): void => {
    if (world === 'processes' && shrinkMs > 0 && find === violations[0] && !flags.quiet)
      say(`seed ${find.seed}: ${sentence}\nshrinking for up to ${shrinkMs / 1000} s; Ctrl-C keeps what was found\n`);
  };
  try {
    const store = openStore(flags.store, 'write');
    return await keepFinds(wanted, { ...options, store, pool, shrinkMs, onStored, onProgress }).finally(() =>
      store.close(),
    );
  } catch (error) {
    return { kept: [], error: error as Error };
  } finally {
    line.clear();
  }
}

const isAll = (names: readonly string[] | undefined): boolean => names?.join() === 'all';

function bugsToHunt({ bug, system }: HuntFlags): (readonly string[])[] {
  const hunts = isAll(bug) ? plantedBugs(system).map(({ name }) => [name]) : [bug ?? []];
  if (hunts.length === 0) throw new InputError(`--bug all: the system "${system}" has no planted bugs`);
  if (!isAll(bug) && bug?.includes('all'))
    throw new InputError('--bug: "all" means every planted bug, so give it alone, or name the bugs');
  for (const name of hunts.flat()) checkBug(name, system);
  return hunts;
}

function checkLimits({ time = SIMULATED_MS, from, seeds = 1 }: HuntFlags): void {
  if (time < 100) throw new InputError('--time: a trial takes at least 100ms');
  if (from + seeds - 1 > SEED_MAX)
    throw new InputError(`--from: seeds go up to ${SEED_MAX}, and this hunt would exceed that`);
}

function checkBug(name: string, system?: string): void {
  try {
    offersOf(system).bugs?.check([name]);
  } catch (error) {
    throw new InputError(error instanceof Error ? error.message : String(error));
  }
}

/** Checks that the store is writable before the hunt starts. Throws InputError or StoreError. */
function checkStore(directory: string): void {
  try {
    const store = openStore(directory, 'write');
    const { file } = store;
    store.close();
    for (const path of [directory, file]) accessSync(path, constants.W_OK);
  } catch (error) {
    const told = error instanceof StoreError ? error : unwritable(directory, error, 'give --store another directory');
    const message = `finds could not be stored: ${told.message}`;
    // A locked store or a full disk is not a usage error.
    if (told instanceof StoreError && ['busy', 'full'].includes(told.code)) throw new StoreError(told.code, message);
    throw new InputError(message);
  }
}
