/** `ordeal shrink`: make a failing trial small. */

import { basename } from 'node:path';
import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf } from '../../history/outcome.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { searchInSimulator, whyNotSimulatable } from '../../series/repro/other-world.ts';
import { resolveInput } from '../../series/repro/resolve-input.ts';
import type { Runner } from '../../series/runner.ts';
import { shrinkByRerunning } from '../../series/shrink/processes/shrink.ts';
import { type ShrinkProgress, shrinkSpec } from '../../series/shrink/shrink.ts';
import { shrinkHistory, shrinkHistoryFile } from '../../series/shrink/shrink-history.ts';
import { storeShrunkTrial } from '../../series/shrink/store-shrunk.ts';
import { Tally } from '../../series/tally.ts';
import { formatCheckCommand } from '../../trial/imported/check-command-line.ts';
import { historySourceOf } from '../../trial/imported/history-source.ts';
import { InputError } from '../../trial/input-error.ts';
import { loadTrial } from '../../trial/project/recorded.ts';
import { isReplTrial } from '../../trial/repl/record.ts';
import { describeShrunkAnomaly } from '../../trial/shrunk.ts';
import { parseDurationFlag } from '../../trial/spec/flag-values.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { parseStoredSpec, parseStoredVerdict } from '../../trial/stored.ts';
import { describeOracle, type Oracle, oracleOf } from '../../trial/verdict/oracle.ts';
import { traitsOf, WORLD_KINDS } from '../../world/traits.ts';
import { expectOption, judgingFor } from '../flags/checker.ts';
import { withRenamed } from '../flags/deprecated.ts';
import { threadsFlag, withOutputFlags } from '../flags/parsers.ts';
import { withRerunFlags } from '../flags/project.ts';
import { interruptible } from '../interruptible.ts';
import { runInNetwork } from '../network.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { complain, print, printJson } from '../output/print.ts';
import { passingLine } from '../output/progress.ts';
import { openStoreFor, trialIn } from '../store-for.ts';
import {
  describeSize,
  effort,
  historyText,
  replayJson,
  rerunJson,
  rerunText,
  type ShrinkFlags,
  type Small,
  searchText,
  smallJson,
  smallText,
} from './output.ts';

const BUDGET_MS = { quick: 60_000, slow: 300_000 };

const METHODS_HELP = `
The method depends on the input:
  a simulated trial, or its spec    removes as many faults, operations, nodes, clients and keys as possible
  a trial on processes              shrinks its history, then reruns it with fewer and shorter faults and fewer clients;
                                    the simulator is tried first if possible, because failures reproduce exactly there
  a history in a file               writes the operations that contradict each other to a new file`;

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal shrink latest', explanation: 'Shrink the latest trial' },
  {
    command: 'ordeal shrink failure.ordeal --budget 5m',
    explanation: 'Shrink a bundle, with up to 5 minutes for each step',
  },
  {
    command: 'ordeal shrink history.edn --core core.ndjson',
    explanation: 'Write the operations that contradict each other to core.ndjson',
  },
];

export function shrinkCommand(finished: (exitCode: number) => void): Command {
  const command = withRerunFlags(new Command('shrink'))
    .description('make a failing trial smaller: fewer faults, clients and operations that fail in the same way')
    .argument('<trial>', 'name of a trial, "latest", a bundle, a spec file, or a history file')
    .option(
      '--budget <duration>',
      'time limit for each step (default: 60s; 5m for reruns of processes or servers)',
      parseDurationFlag,
    )
    .addOption(new Option('--world <kind>', 'shrink a trial on processes in this world only').choices(WORLD_KINDS))
    .option('--threads <n>', 'the most reruns at once (default: as many as the machine can handle)', threadsFlag)
    .addOption(expectOption());
  const core = new Option('--core <file>', 'where to write a shrunk history (default: its name plus .core.ndjson)');
  return withOutputFlags(withRenamed(command, core, '--out'))
    .addHelpText('after', METHODS_HELP)
    .addHelpText('after', formatExamples(EXAMPLES))
    .action(async (reference: string, flags: ShrinkFlags) => finished(await shrink(reference, flags)));
}

async function shrink(reference: string, flags: ShrinkFlags): Promise<number> {
  const subject = await resolveInput(reference, flags);
  if (subject.kind === 'history') return shrinkFile(subject.file, flags);
  if (subject.kind === 'spec' && !traitsOf(subject.spec).isDeterministic)
    throw new InputError(
      `${reference} is a spec of a trial on processes, which does not repeat exactly: ` +
        `run it (${ordealCommand('run', '--spec', reference)}), then shrink that trial`,
    );
  const store = openStoreFor(flags.store, subject);
  const shrinking = (act: (context: Context) => Promise<number>): Promise<number> =>
    interruptible({ max: flags.threads }, (runner, signal) =>
      act({ store, flags, runner, signal, tally: new Tally() }),
    );
  try {
    if (subject.kind === 'spec')
      return await shrinking((context) => shrinkSimulated(subject.spec, subject.oracle, reference, context));
    const recorded = wholeOf(store, trialIn(store, subject));
    const inNetwork = await runInNetwork(recorded.provenance.network);
    if (inNetwork !== null) return inNetwork;
    const { trial, changes } = await loadTrial(store, recorded, flags);
    for (const { text } of changes) complain(text);
    const oracle = oracleOf(parseStoredVerdict(trial));
    if (oracle === null) throw new InputError(`trial ${trial.id} shows no violation: there is nothing to shrink`);
    return await shrinking((context) =>
      traitsOf(trial).isDeterministic
        ? shrinkSimulated(parseStoredSpec(trial), oracle, `trial ${trial.id}`, context, trial.id)
        : shrinkOnProcesses(trial, oracle, context),
    );
  } finally {
    store.close();
  }
}

interface Context {
  readonly store: ResultsDatabase;
  readonly flags: ShrinkFlags;
  readonly runner: Runner;
  readonly tally: Tally;
  /** Ends the search, and keeps the smallest trial so far. */
  readonly signal: AbortSignal;
}

/** Finds the trial that a history was shrunk from, if it still exists. Only that trial has a record of the faults. */
function wholeOf(store: ResultsDatabase, trial: TrialRow): TrialRow {
  const { historyOf } = trial.provenance;
  if (typeof historyOf !== 'string') return trial;
  return store.listTrials().find(({ id }) => id === historyOf) ?? trial;
}

async function shrinkFile(file: string, flags: ShrinkFlags): Promise<number> {
  const { options } = await judgingFor(flags);
  const small = await shrinkHistoryFile(file, flags.core ?? `${basename(file)}.core.ndjson`, options);
  if (flags.json) printJson({ ...small, from: file });
  else
    print(
      `${escapeToOneLine(file)}: ${small.before} operations, of which ${small.after} contradict each other\n` +
        `  history ${escapeToOneLine(small.file)}\n  again   ${formatCheckCommand(small.file, small.judging, flags.config)}\n`,
    );
  return exitCodeOf('violation');
}

/** Without `known`, the spec's own failure is shrunk. `original` is the stored trial that has this spec. */
async function shrinkSimulated(
  spec: CompleteSpec,
  known: Oracle | null,
  name: string,
  context: Context,
  original: string | null = null,
): Promise<number> {
  const { flags, runner, tally, signal } = context;
  if (flags.world === 'processes') throw new InputError(`--world processes: ${name} is simulated`);
  const oracle = known ?? (await runner.run(spec, { purpose: 'baseline', tally, signal }))?.oracle ?? null;
  const small = oracle === null ? null : await shrinkAndKeep(spec, oracle, original, context);
  if (small === null && signal.aborted) return EXIT_INTERRUPTED;
  if (oracle === null) throw new InputError(`${name} shows no violation: there is nothing to shrink`);
  if (small === null) {
    complain(`${name} no longer shows the same failure (${describeOracle(oracle)}): \`ordeal repro\` says why`);
    return exitCodeOf('broken');
  }
  if ('problem' in small) {
    complain(`${name} was not shrunk, because ${small.problem}`);
    return exitCodeOf(trialTraits(spec).isTraced ? 'violation' : 'broken');
  }
  if (flags.json) printJson({ from: name, oracle, ...smallJson(small) });
  else print(`${describeOracle(oracle)}, ${smallText(small, flags)}`);
  return exitCodeOf('violation');
}

/** Shrinks a spec and stores the result. Null if the spec does not fail the given oracle. */
async function shrinkAndKeep(
  spec: CompleteSpec,
  oracle: Oracle,
  original: string | null,
  { store, flags, runner, tally, signal }: Context,
): Promise<Small | { readonly problem: string } | null> {
  const line = passingLine(process.stderr, flags.quiet === true);
  const onProgress = ({ tried, size, trying }: ShrinkProgress): void =>
    line.show(() => `${tried} tried: ${describeSize(size)}; trying ${trying}`);
  const shrunk = await shrinkSpec(spec, {
    runner,
    tally,
    signal,
    oracle,
    budgetMs: flags.budget ?? (trialTraits(spec).simulatesServers ? BUDGET_MS.slow : BUDGET_MS.quick),
    onProgress,
  });
  line.clear();
  if (shrunk === null) return null;
  const kept = await storeShrunkTrial(shrunk, original, { store, runner, tally });
  if ('problem' in kept) return kept;
  return { shrunk, kept, change: describeShrunkAnomaly(store, kept.stored.id) };
}

/** Shrinks the history to its core, then the faults: in the simulator if the failure shows there, else on processes. */
async function shrinkOnProcesses(trial: TrialRow, oracle: Oracle, context: Context): Promise<number> {
  const { store, flags, signal } = context;
  const history = await shrinkHistory(store, trial);
  if (!flags.json) print(historyText(trial, oracle, history));
  if (trial.spec === null || historySourceOf(trial) !== null || isReplTrial(trial)) {
    if (flags.json) printJson({ from: trial.id, oracle, history });
    else if (isReplTrial(trial)) print('simulator  a trial by hand: there is no schedule to replay\n');
    else print('simulator  a history without a spec: there are no faults to replay\n');
    return exitCodeOf('violation');
  }
  const refusal = whyNotSimulatable(trial);
  if (flags.world === 'simulator' && refusal !== null) throw new InputError(`--world simulator: ${refusal}`);
  const replayed = refusal === null && flags.world !== 'processes' ? await replay(trial, oracle, context) : null;
  const line = passingLine(process.stderr, flags.quiet === true);
  const limits = { budgetMs: flags.budget ?? BUDGET_MS.slow, onProgress: (text: string) => line.show(() => text) };
  const isDone = replayed?.simulated || flags.world === 'simulator' || signal.aborted;
  const rerun = isDone
    ? null
    : await shrinkByRerunning(store, trial, { ...context, ...limits, oracle }).finally(line.clear);
  const parts = { history: history && { ...history, report: history.reportPath }, search: null, simulated: null };
  if (flags.json) printJson({ from: trial.id, oracle, ...parts, ...replayed, processes: rerun && rerunJson(rerun) });
  else if (rerun !== null)
    print(rerunText(rerun, rerun.found && describeShrunkAnomaly(store, rerun.found.trial.id), flags));
  return exitCodeOf('violation');
}

/** Replays the faults in the simulator over many seeds, and shrinks a trial that fails in the same way. */
async function replay(trial: TrialRow, oracle: Oracle, context: Context) {
  const { store, flags, runner, signal } = context;
  const line = passingLine(process.stderr, flags.quiet === true);
  const tally = new Tally();
  const onProgress = (): void => line.show(() => `searching the simulator: ${effort(tally.effort)}`);
  const options = { store, runner, tally, signal, budgetMs: flags.budget ?? BUDGET_MS.quick, onProgress };
  const search = await searchInSimulator(trial, oracle, options).finally(line.clear);
  const told = (small: Small | null, problem = search.problem) => {
    if (!flags.json) print(searchText(trial, oracle, { ...search, problem }, small, flags));
    return replayJson({ ...search, problem }, small);
  };
  if (search.found === null) return told(null);
  const small = await shrinkAndKeep(search.found.spec, oracle, trial.id, context);
  if (small === null)
    return told(null, signal.aborted ? 'interrupted' : 'a trial failed there, but not when it ran again');
  return 'problem' in small ? told(null, small.problem) : told(small);
}
