/** `ordeal hunt`: many varied trials, until one shows a violation. */

import { setMaxListeners } from 'node:events';
import { accessSync, constants } from 'node:fs';
import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../../history/outcome.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { StoreError } from '../../history/store/store-error.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import { createCutoffSignal } from '../../series/hunt/budget.ts';
import {
  buildSeedSpec,
  listPlannedFaults,
  listPlannedWorkloads,
  listRequestedNames,
  slowPlanOf,
} from '../../series/hunt/hunt.ts';
import { canBeKept, type KeepOptions, type KeptFind, keepFinds } from '../../series/hunt/keep-finds.ts';
import type { HuntTarget } from '../../series/hunt/target.ts';
import { type HuntParts, huntPartOf, NotRepeatable, planHuntParts } from '../../series/hunt/worlds.ts';
import { compareCountedFirst, formatTrialName, isCounted } from '../../series/purposes.ts';
import type { Sender } from '../../series/queue/sender.ts';
import { Tally } from '../../series/tally.ts';
import { InputError } from '../../trial/input-error.ts';
import { applyProject } from '../../trial/project/project.ts';
import { plantedBugs, selfTestOf } from '../../trial/spec/choices.ts';
import { parseDurationFlag, parseIntegerFlag } from '../../trial/spec/flag-values.ts';
import { requireHoldTimeUsed } from '../../trial/spec/hold-time.ts';
import { createWriteError } from '../../trial/write-file.ts';
import { withRenamed } from '../flags/deprecated.ts';
import { groupOptions } from '../flags/groups.ts';
import { threadsFlag, withOutputFlags } from '../flags/parsers.ts';
import { configOption } from '../flags/project.ts';
import { givenFields, networkOption, withFields } from '../flags/spec.ts';
import { interruptible } from '../interruptible.ts';
import { runInNetwork } from '../network.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { complain, print, printJson, say } from '../output/print.ts';
import { passingLine } from '../output/progress.ts';
import { firstSeeds, rememberEnd, wordsToRepeat } from './continue.ts';
import { asJson, asRow, asText, describeParts, type HuntFlags, type HuntResult, summaryOfAll } from './output.ts';
import { type Hunting, huntWithProgress } from './progress.ts';

const DEFAULT_BUDGET_MS = 60_000;
const SILENCE_MS_MAX = 5000;
/** A hunt stores at most this many violations with a report. For the rest, it prints only the seeds. */
const STORED_MAX = 5;
const SHRINK_BUDGET_MS = { quick: 30_000, slow: 60_000 };
/** `--bug all` gets less time per failure, because it has about fifty to shrink. */
const SHRINK_BUDGET_ALL_MS = 10_000;

const GROUPS = {
  'Seeds and time:': 'budget seeds seed continue keep-going no-shrink',
  'What to test:': 'system node set workload no-deletes model expect hold-time no-invariants bug config',
  'Each trial:': 'faults nodes time world start-time recovery-time network',
  'Where trials run:': 'threads queue',
  'Output:': 'store json quiet help',
};

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal hunt --budget 5m', explanation: 'Look for violations for five minutes' },
  {
    command: 'ordeal hunt --budget 5m --continue',
    explanation: 'Hunt five more minutes, with seeds that were not tried yet',
  },
  { command: 'ordeal hunt --bug commit-previous-term', explanation: 'See how soon a planted bug is found' },
  {
    command: 'ordeal hunt --bug all --budget 20s',
    explanation: 'Give each planted bug 20 s, then shrink and store its first failure',
  },
  { command: 'ordeal hunt --system ./my-node.js', explanation: 'Test your own node, written with defineNode' },
  { command: 'ordeal hunt --node ./raft.py', explanation: 'Test a Maelstrom node in any language' },
  { command: 'ordeal hunt --node ./kv --set env.LOG=debug', explanation: 'Set an environment variable for the nodes' },
  { command: 'ordeal hunt --system ./my-store.js', explanation: 'Test your own store, on real processes' },
  {
    command: 'ordeal hunt --system etcd --world simulator',
    explanation: 'Run real servers in the simulator, where a failure reproduces exactly',
  },
  {
    command: 'ordeal hunt --system redis --faults kill',
    explanation: 'Fix the kind of fault, and let the seeds vary everything else',
  },
  {
    command: 'ordeal hunt --seeds 10000 --keep-going',
    explanation: 'Try the same seeds each time, and do not stop at the first failure',
  },
];

const HELP_NOTES = `
Each seed picks a random scenario: cluster size, faults, latencies, timeouts, clients and trial length. In the simulator
the same seed gives the same trial, event by event. In some seeds a fault has no effect; that is normal. The hunt is
"vacuous" unless each fault that you name took effect in a seed that passed.

On processes, the standard scenarios run first: full speed, the leader cut off, a restart of all nodes, a power cut.

A hunt begins at seed 1. For --continue, the results folder records the highest seed that was tried for each combination
of system, options, workload, model, consistency model and planted bugs.`;

export function huntCommand(finished: (exitCode: number) => void): Command {
  const command = new Command('hunt')
    .description('run many short, varied trials side by side, and stop at the first violation')
    .option('--seeds <n>', 'how many seeds to try', parseIntegerFlag)
    .option('--budget <duration>', 'how long to hunt (default, without --seeds: 60s)', parseDurationFlag)
    .addOption(
      new Option('--continue', 'resume after the seeds that earlier hunts of this system tried').conflicts([
        'seed',
        'from',
      ]),
    );
  const seed = new Option('--seed <n>', 'the first seed; the next ones count up from it')
    .argParser(parseIntegerFlag)
    .default(1);
  withRenamed(command, seed, '--from').addOption(configOption());
  withFields(command, {
    timeMs:
      'maximum time per trial (default: 5s; for a Raft program, 14 election timeouts; for servers, longer for failovers)',
    world: 'processes or simulator (default: processes for servers, both for a Maelstrom node, otherwise simulator)',
    system: true,
    node: true,
    options: true,
    nodes: 'size of the cluster (default: varied; a system on processes may set its own)',
    faults: 'kinds of faults to choose from, "all" or "none"; each must take effect (default: those that are possible)',
    startMs: 'for servers and programs: how long a node may take to become ready',
    recoveryMs: 'for servers and programs: how long the system may take to serve again',
    workload: 'what clients do: a name or a file of your own (default: all that fit; for a node of yours, register)',
    deletes: true,
    model: true,
    expect: 'the consistency model required to pass, as for run',
    holdMs: true,
    bugs: 'switch planted bugs on; "all": one hunt per bug',
    check: true,
  })
    .addOption(networkOption('how to inject network faults, as for run'))
    .option('--keep-going', 'do not stop at the first violation')
    .addOption(new Option('--learn').hideHelp())
    .option(
      '--no-shrink',
      'keep only the trial that was found; do not spend up to a minute more on a smaller one that fails the same way',
    )
    .option('--threads <n>', 'the most trials to run at once (default: as many as the machine can handle)', threadsFlag)
    .option('--queue <url>', 'hand the trials to `ordeal worker` on other machines, through this Redis server');
  groupOptions(withOutputFlags(command, 'one JSON object for each hunt'), GROUPS);
  const words = wordsToRepeat(command);
  return command
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (flags: HuntFlags) => finished(await huntAll({ ...flags, words })));
}

/** Runs one hunt. With `--bug all`, runs a separate hunt for each bug. */
async function huntAll(typed: HuntFlags): Promise<number> {
  const flags = await applyProject({ ...(typed.seeds === undefined && { budget: DEFAULT_BUDGET_MS }), ...typed });
  const hunts = bugsToHunt(flags);
  const seeds = firstSeeds(flags, hunts);
  checkLimits(flags, Math.max(...seeds));
  const inNetwork = await runInNetwork(flags.network, flags.queue);
  if (inNetwork !== null) return inNetwork;
  if (flags.learn === true) complain('--learn has no effect any more: it did not find violations sooner');
  return interruptible({ max: flags.threads }, async (runner, signal) => {
    const startBudget = () => ({ tally: new Tally(), cutoff: createCutoffSignal(flags.budget) });
    // Planning may run trials, which count against the budget of the first hunt.
    const first = startBudget();
    const stop = AbortSignal.any([signal, first.cutoff]);
    setMaxListeners(0, stop);
    const waiting = setTimeout(() => flags.quiet || say('starting the system, to plan the hunt\n'), SILENCE_MS_MAX);
    const planning = huntOf({ ...flags, seed: seeds[0] ?? flags.seed }, hunts[0] ?? [], {
      runner,
      tally: first.tally,
      signal: stop,
    });
    const { parts, asked } = await planning.finally(() => clearTimeout(waiting));
    checkStore(flags.store);
    if (flags.system === undefined && flags.bug === undefined && !flags.quiet)
      say('hunting the built-in cluster; name your own store with --system\n');
    if (!stop.aborted && !flags.quiet) say(describeParts(parts));
    const results: HuntResult[] = [];
    if (flags.continue && !flags.quiet && !isAll(flags.bug)) say(`continuing from seed ${seeds[0]}\n`);
    for (const [at, bugs] of hunts.entries()) {
      const planted = { ...parts, main: { ...parts.main, bugs } };
      const own = { ...flags, seed: seeds[at] ?? flags.seed };
      const { tally, cutoff } = at === 0 ? first : startBudget();
      tally.asked = asked;
      if (!signal.aborted) results.push(await huntOne(planted, { flags: own, runner, signal, cutoff, tally }));
    }
    if (isAll(flags.bug) && !flags.json) print(summaryOfAll(results, hunts, flags.system));
    const worst = worstOf(results.map(({ tally }) => tally.outcome));
    return signal.aborted && worst !== 'violation' ? EXIT_INTERRUPTED : exitCodeOf(worst);
  });
}

/** Also draws the first trial, so that a wrong flag is refused before anything runs. */
async function huntOf(
  flags: HuntFlags,
  bugs: readonly string[],
  { runner, tally, signal }: Pick<Hunting, 'runner' | 'tally' | 'signal'>,
) {
  const { world, timeMs, startMs, recoveryMs, bugs: _, seed: __, faults, ...fields } = givenFields(flags);
  const hunted: HuntTarget = { ...fields, ...(faults !== undefined && !isAll(faults) && { faults }) };
  const parts = await planHuntParts(hunted, runner, {
    world,
    bugs,
    startMs,
    recoveryMs,
    timeMs: timeMs ?? null,
    budgetMs: flags.budget,
    tally,
    signal,
  });
  buildSeedSpec(flags.seed, parts.main);
  // If the system did not start, its workloads are not known, and the first trial will say why.
  if (!signal.aborted && tally.spoiled.length === 0) requireHoldTimeUsed(hunted, [...listPlannedWorkloads(parts.main)]);
  const all = listPlannedFaults(parts.main);
  return {
    parts,
    asked: listRequestedNames({ ...hunted, faults: faults?.flatMap((name) => (name === 'all' ? all : name)) }),
  };
}

async function huntOne(parts: HuntParts, hunting: Omit<Hunting, 'senders'>): Promise<HuntResult> {
  const { flags, runner, signal, cutoff, tally } = hunting;
  const senders: Sender[] = [];
  let isFinished = false;
  try {
    await huntWithProgress(parts, { ...hunting, senders });
    const { effort } = tally;
    const finds = [...tally.finds.keys()].sort(compareCountedFirst);
    const spoiled = tally.spoiled.toSorted(compareCountedFirst);
    const isResumed = senders.some((sender) => sender.isResumed);
    const { kept, error } = await keep({ finds, spoiled }, flags, { parts, tally, runner, signal, cutoff, isResumed });
    const next = rememberEnd(flags, parts.main.bugs, tally);
    const result = {
      ...parts,
      tally,
      effort,
      finds,
      spoiled,
      kept,
      next,
      isUnrepeatable: error instanceof NotRepeatable,
    };
    if (flags.json) printJson(asJson(result, flags));
    else print(isAll(flags.bug) ? asRow(result, flags) : asText(result, flags));
    if (error instanceof NotRepeatable) throw error;
    if (error !== null) complain(`SOME FAILURES COULD NOT BE STORED: ${error.message}`);
    isFinished = !tally.interrupted && error === null;
    const resuming = `the same command${flags.continue ? `, with --seed ${flags.seed} in place of --continue,` : ''}`;
    if (senders.length > 0 && !isFinished) complain(`the results so far stay in Redis: ${resuming} resumes this hunt`);
    return result;
  } finally {
    for (const sender of senders) await sender.close(isFinished);
  }
}

/** Stores the first violations, or else one trial that was broken or undecided. */
async function keep(
  { finds, spoiled }: Pick<HuntResult, 'finds' | 'spoiled'>,
  flags: HuntFlags,
  options: Omit<KeepOptions, 'store' | 'shrinkMs'>,
) {
  const all = isAll(flags.bug);
  const seeds = finds.filter(isCounted).filter(canBeKept);
  const violations = [...seeds.slice(0, all ? 1 : STORED_MAX), ...finds.filter((find) => !isCounted(find))];
  const wanted = violations.length > 0 ? violations : spoiled.filter(canBeKept).slice(0, 1);
  const [first] = wanted;
  if (first === undefined) return { kept: [], error: null };
  const isSlow = slowPlanOf(huntPartOf(options.parts, first)) !== null;
  const shrinkMs = flags.shrink ? (all ? SHRINK_BUDGET_ALL_MS : SHRINK_BUDGET_MS[isSlow ? 'slow' : 'quick']) : 0;
  const line = passingLine(process.stderr, flags.quiet === true);
  const onProgress = (text: string): void => line.show(() => `shrinking: ${text}`);
  const onStored = ({ find, sentence }: KeptFind): void => {
    if (isSlow && shrinkMs > 0 && find === violations[0] && !flags.quiet)
      say(
        `${formatTrialName(find)}: ${sentence}\nshrinking for up to ${shrinkMs / 1000} s; Ctrl-C keeps what was found\n`,
      );
  };
  try {
    const store = openResultsDatabase(flags.store, 'write');
    return await keepFinds(wanted, { ...options, store, shrinkMs, onStored, onProgress }).finally(() => store.close());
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

function checkLimits({ time, seeds = 1, continue: continues }: HuntFlags, from: number): void {
  if (time !== undefined && time < 100) throw new InputError('--time: a trial takes at least 100ms');
  if (from + seeds - 1 > SEED_MAX)
    throw new InputError(
      `${continues ? '--continue' : '--seed'}: seeds go up to ${SEED_MAX}, and this hunt would exceed that; give a lower --seed`,
    );
}

function checkBug(name: string, system?: string): void {
  try {
    selfTestOf(system).bugs?.check([name]);
  } catch (error) {
    throw new InputError(error instanceof Error ? error.message : String(error));
  }
}

/** Checks that the store is writable before the hunt starts. Throws InputError or StoreError. */
function checkStore(directory: string): void {
  try {
    const store = openResultsDatabase(directory, 'write');
    const { file } = store;
    store.close();
    for (const path of [directory, file]) accessSync(path, constants.W_OK);
  } catch (error) {
    const told =
      error instanceof StoreError ? error : createWriteError(directory, error, 'give --store another directory');
    const message = `finds could not be stored: ${told.message}`;
    // A locked store or a full disk is not a usage error.
    if (told instanceof StoreError && ['busy', 'full'].includes(told.code)) throw new StoreError(told.code, message);
    throw new InputError(message);
  }
}
