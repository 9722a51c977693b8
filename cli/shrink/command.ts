/**
 * `ordeal shrink`: minimises a failing trial or history. This file picks the method for the input, and series/shrink
 * does the work. A smaller trial must show the same failure as the original.
 */

import { basename } from 'node:path';
import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf } from '../../history/outcome.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { describeTestedSystem } from '../../reports/tested-system.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { describeShrunkTrial } from '../../series/describe-failure.ts';
import { searchInSimulator, whyNotSimulatable } from '../../series/repro/other-world.ts';
import { readSymptoms } from '../../series/repro/recorded-failure.ts';
import { buildRerunSpec } from '../../series/repro/rerun-spec.ts';
import { isHistoryFile, resolveInput } from '../../series/repro/resolve-input.ts';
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
import { parseDurationFlag } from '../../trial/spec/flag-values.ts';
import { withOriginal } from '../../trial/spec/original.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { parseStoredSpec, parseStoredVerdict } from '../../trial/stored.ts';
import { type Oracle, oracleOf } from '../../trial/verdict/oracle.ts';
import { traitsOf, WORLD_KINDS } from '../../world/traits.ts';
import { buildStore } from '../build.ts';
import { createExpectOption, resolveJudgeFlags } from '../flags/checker.ts';
import { addRenamedOption } from '../flags/deprecated.ts';
import { createMapOption, resolveMapFlag } from '../flags/map.ts';
import { addOutputFlags, parseColumnsFlag, parseThreadsFlag } from '../flags/parsers.ts';
import { addRerunFlags } from '../flags/project.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { print, printJson, printProblem } from '../output/print.ts';
import { createStatusLine } from '../output/progress.ts';
import { formatResult, type Result } from '../output/result.ts';
import { reexecInPrivateNetwork } from '../private-network.ts';
import { findOrImportTrial, openDatabaseFor } from '../trial-argument.ts';
import {
  buildHistoryResult,
  buildProcessShrinkJson,
  buildReplayJson,
  buildSimulatedResult,
  buildSmallestResult,
  buildStoredShrinkJson,
  describeEffort,
  describeShrunkHistory,
  describeSize,
  type ShrinkFlags,
  type SimulatorAttempt,
  type StoredShrink,
} from './output.ts';

const BUDGET_MS = { quick: 60_000, slow: 300_000 };

const METHODS_HELP = `
The method depends on the input:
  a simulated trial, or its spec    removes as many faults, operations, nodes, clients and keys as possible;
                                    a failure of servers becomes a script of a few literal calls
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

export function createShrinkCommand(setExitCode: (exitCode: number) => void): Command {
  const command = addRerunFlags(new Command('shrink'))
    .description('make a failing trial smaller: fewer faults, clients and operations that fail in the same way')
    .argument('<trial>', 'name of a trial, "latest", a bundle, a spec file, or a history file')
    .option(
      '--budget <duration>',
      'time limit for each step (default: 60s; 5m for reruns of processes or servers)',
      parseDurationFlag,
    )
    .addOption(new Option('--world <kind>', 'shrink a trial on processes in this world only').choices(WORLD_KINDS))
    .option('--threads <n>', 'the most reruns at once (default: as many as the machine can handle)', parseThreadsFlag)
    .addOption(createExpectOption())
    .option('--columns <names>', 'field names in a table or in JSON, as for `ordeal check`', parseColumnsFlag)
    .addOption(createMapOption());
  const core = new Option('--core <file>', 'where to write a shrunk history (default: its name plus .core.ndjson)');
  return addOutputFlags(addRenamedOption(command, core, '--out'))
    .addHelpText('after', METHODS_HELP)
    .addHelpText('after', formatExamples(EXAMPLES))
    .action(async (reference: string, flags: ShrinkFlags) => setExitCode(await runShrink(reference, flags)));
}

async function runShrink(reference: string, flags: ShrinkFlags): Promise<number> {
  if (!isHistoryFile(reference)) await buildStore(flags);
  const input = await resolveInput(reference, flags);
  if (input.kind === 'history') return shrinkFile(input.file, flags);
  for (const flag of ['map', 'columns'] as const)
    if (flags[flag] !== undefined) throw new InputError(`--${flag} is for a history file, which ${reference} is not`);
  if (input.kind === 'spec' && !traitsOf(input.spec).isDeterministic)
    throw new InputError(
      `${reference} is a spec of a trial on processes, which does not reproduce exactly: ` +
        `run it (${ordealCommand('run', '--spec', reference)}), then shrink that trial`,
    );
  const database = openDatabaseFor(flags.store, input);
  const withContext = (act: (context: Context) => Promise<number>): Promise<number> =>
    withInterruptibleRunner({ max: flags.threads }, (runner, signal) =>
      act({ store: database, flags, runner, signal, tally: new Tally() }),
    );
  try {
    if (input.kind === 'spec')
      return await withContext((context) => shrinkSimulated(input.spec, input.oracle, reference, context));
    const recorded = findOriginalTrial(database, findOrImportTrial(database, input));
    const exitCode = await reexecInPrivateNetwork(recorded.provenance.network);
    if (exitCode !== null) return exitCode;
    const { trial, changes } = await loadTrial(database, recorded, flags);
    for (const { text } of changes) printProblem(text);
    const oracle = oracleOf(parseStoredVerdict(trial));
    if (oracle === null) throw new InputError(`trial ${trial.id} shows no violation: there is nothing to shrink`);
    return await withContext((context) =>
      traitsOf(trial).isDeterministic
        ? shrinkSimulated(parseStoredSpec(trial), oracle, `trial ${trial.id}`, context, trial.id)
        : shrinkOnProcesses(trial, oracle, context),
    );
  } finally {
    database.close();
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
function findOriginalTrial(database: ResultsDatabase, trial: TrialRow): TrialRow {
  const { historyOf } = trial.provenance;
  if (typeof historyOf !== 'string') return trial;
  return database.listTrials().find(({ id }) => id === historyOf) ?? trial;
}

async function shrinkFile(file: string, flags: ShrinkFlags): Promise<number> {
  const { options } = await resolveJudgeFlags(flags, flags.columns === undefined ? {} : { columns: flags.columns });
  const target = flags.core ?? `${basename(file)}.core.ndjson`;
  const result = await shrinkHistoryFile(file, target, { ...options, ...(await resolveMapFlag(flags.map)) });
  const text: Result = {
    headline: `${file}: ${describeShrunkHistory(result)}`,
    notes: [['history', result.file]],
    next: [['again', formatCheckCommand(result.file, result.judging, flags.config)]],
  };
  if (flags.json) printJson({ ...result, from: file });
  else print(formatResult(text, flags));
  return exitCodeOf('violation');
}

/** Without `knownOracle`, the spec runs once to see how it fails. `original` is the stored trial that has this spec. */
async function shrinkSimulated(
  spec: CompleteSpec,
  knownOracle: Oracle | null,
  name: string,
  context: Context,
  original: string | null = null,
): Promise<number> {
  const { flags, runner, tally, signal } = context;
  if (flags.world === 'processes') throw new InputError(`--world processes: ${name} is simulated`);
  const oracle = knownOracle ?? (await runner.run(spec, { purpose: 'baseline', tally, signal }))?.oracle ?? null;
  const result = oracle === null ? null : await shrinkAndStore(spec, oracle, original, context);
  if (result === null && signal.aborted) return EXIT_INTERRUPTED;
  if (oracle === null) throw new InputError(`${name} shows no violation: there is nothing to shrink`);
  if (result === null) {
    printProblem(`${name} no longer shows the same failure: \`ordeal repro\` says why`);
    return exitCodeOf('broken');
  }
  if ('problem' in result) {
    printProblem(`${name} was not shrunk, because ${result.problem}`);
    // A real program under the tracer may be nondeterministic, and its violation stands. Any other simulated trial must
    // reproduce exactly.
    return exitCodeOf(trialTraits(spec).isTraced ? 'violation' : 'broken');
  }
  if (flags.json) printJson({ from: name, oracle, ...buildStoredShrinkJson(result) });
  else print(formatResult(buildSimulatedResult(result, describeTestedSystem(spec), [], flags), flags));
  return exitCodeOf('violation');
}

/** Shrinks a spec and stores the result. Null if the spec does not show the original's failure. */
async function shrinkAndStore(
  spec: CompleteSpec,
  oracle: Oracle,
  original: string | null,
  { store: database, flags, runner, tally, signal }: Context,
): Promise<StoredShrink | { readonly problem: string } | null> {
  const line = createStatusLine(process.stderr, flags);
  const onProgress = ({ tried, size, trying }: ShrinkProgress): void =>
    line.show(() => `${tried} tried: ${describeSize(size)}; trying ${trying}`);
  const shrunk = await shrinkSpec(spec, {
    runner,
    tally,
    signal,
    oracle,
    symptoms: original === null ? undefined : readSymptoms(database, database.getTrial(original)),
    budgetMs: flags.budget ?? (trialTraits(spec).simulatesServers ? BUDGET_MS.slow : BUDGET_MS.quick),
    measuresRate: true,
    onProgress,
  }).finally(line.clear);
  if (shrunk === null) return null;
  const kept = await storeShrunkTrial(shrunk, original, { store: database, runner, tally });
  if ('problem' in kept) return kept;
  return { shrunk, kept, ...describeShrunkTrial(database, kept.stored.id) };
}

/** Shrinks the history to its core, then the faults: in the simulator if the failure shows there, else on processes. */
async function shrinkOnProcesses(trial: TrialRow, oracle: Oracle, context: Context): Promise<number> {
  const { store: database, flags, signal } = context;
  if (Object(trial.spec).script !== undefined)
    throw new InputError(
      `a script is shrunk only in the simulator: ${ordealCommand('run', '--spec-of', trial.id, '--world', 'simulator')}`,
    );
  const history = await shrinkHistory(database, trial);
  // An imported history, or a session of `ordeal cluster`, has no fault schedule to shrink.
  if (trial.spec === null || historySourceOf(trial) !== null || isReplTrial(trial)) {
    if (flags.json) printJson({ from: trial.id, oracle, history });
    else {
      const why = `${isReplTrial(trial) ? 'a trial by hand' : 'a history without a spec'} has no faults to replay`;
      print(formatResult(buildHistoryResult(trial, history, [['note', why]], database), flags));
    }
    return exitCodeOf('violation');
  }
  const whyUnavailable = whyNotSimulatable(trial);
  if (flags.world === 'simulator' && whyUnavailable !== null)
    throw new InputError(`--world simulator: ${whyUnavailable}`);
  const replayed =
    whyUnavailable === null && flags.world !== 'processes' ? await replayAndShrink(trial, oracle, context) : null;
  const line = createStatusLine(process.stderr, flags);
  const limits = { budgetMs: flags.budget ?? BUDGET_MS.slow, onProgress: (text: string) => line.show(() => text) };
  const isDone = replayed?.simulated || flags.world === 'simulator' || signal.aborted;
  const rerun = isDone
    ? null
    : await shrinkByRerunning(database, trial, { ...context, ...limits, oracle }).finally(line.clear);
  const parts = { history: history && { ...history, report: history.reportPath }, search: null, simulated: null };
  const simulator = replayed && buildReplayJson(replayed.search, replayed.simulated);
  if (flags.json)
    printJson({ from: trial.id, oracle, ...parts, ...simulator, processes: rerun && buildProcessShrinkJson(rerun) });
  else print(formatResult(buildSmallestResult(trial, { history, replayed, rerun }, database, flags), flags));
  return exitCodeOf('violation');
}

/** Replays the faults in the simulator over many seeds, and shrinks a trial that fails in the same way. */
async function replayAndShrink(trial: TrialRow, oracle: Oracle, context: Context): Promise<SimulatorAttempt> {
  const { store: database, flags, runner, signal } = context;
  const line = createStatusLine(process.stderr, flags);
  const tally = new Tally();
  const onProgress = (): void => line.show(() => `searching the simulator: ${describeEffort(tally.effort)}`);
  const options = { store: database, runner, tally, signal, budgetMs: flags.budget ?? BUDGET_MS.quick, onProgress };
  const search = await searchInSimulator(trial, oracle, options).finally(line.clear);
  if (search.found === null) return { search, simulated: null };
  const giveUp = (problem: string) => ({ search: { ...search, problem }, simulated: null });
  const result = await shrinkAndStore(
    withOriginal(search.found.spec, buildRerunSpec(database, trial)),
    oracle,
    trial.id,
    context,
  );
  if (result === null)
    return giveUp(signal.aborted ? 'interrupted' : 'a trial failed there, but not when it ran again');
  return 'problem' in result ? giveUp(result.problem) : { search, simulated: result };
}
