/**
 * `ordeal repro --world`: looks in the simulator for a failure that was found on real processes, or the reverse. A
 * failure counts as the same if it has the same identity.
 */

import { EXIT_INTERRUPTED, exitCodeOf } from '../../history/outcome.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { appendTestedSystem, describeTrialSystem } from '../../reports/tested-system.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { pluralize } from '../../runtime/text.ts';
import { recordAgain } from '../../series/confirm/record-again.ts';
import { describeFailure } from '../../series/describe-failure.ts';
import { readSymptoms } from '../../series/failure/stored.ts';
import { isSameFailure } from '../../series/identity/compare.ts';
import { keepAnomalyName } from '../../series/repro/keep-anomaly-name.ts';
import { convertSpecToProcesses, searchInSimulator, whyNotSimulatable } from '../../series/repro/other-world.ts';
import { repeatTrial } from '../../series/repro/repeat-trial.ts';
import type { Runner } from '../../series/runner.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { InputError } from '../../trial/input-error.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { isSimulated, type WorldName } from '../../world/name.ts';
import { buildStoreArgs } from '../flags/parsers.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { linkToTrial } from '../output/failures.ts';
import { print, printJson } from '../output/print.ts';
import { createTimedStatusLine } from '../output/progress.ts';
import { formatResult, type Row } from '../output/result.ts';
import type { BisectFlags } from './bisect.ts';
import { buildTrialFlags, isWorthShrinking } from './next-step.ts';
import { formatVerdict } from './output.ts';

/** Without `--tries`, the search in the simulator ends after this time. */
const SEARCH_BUDGET_MS = 120_000;

interface Context {
  readonly store: ResultsDatabase;
  readonly trial: TrialRow;
  readonly oracle: Oracle;
  /** The name of the recorded failure. */
  readonly title: string;
  readonly flags: BisectFlags;
  readonly runner: Runner;
  readonly signal: AbortSignal;
}

interface SearchResult {
  readonly tries: number;
  /** How many of the runs showed the recorded failure. */
  readonly same: number;
  /** A run with the recorded failure, or else with another one. */
  readonly failed: TrialSummary | undefined;
  /** True if a second run of the failed trial had the same trace. */
  readonly isExact: boolean;
  /** Why the runs were broken, or why the one that failed is not exact. */
  readonly problem: string | null;
}

export async function reproduceInOtherWorld(
  world: WorldName,
  { oracle, ...input }: Pick<Context, 'store' | 'trial' | 'title' | 'flags'> & { readonly oracle: Oracle | null },
): Promise<number> {
  const { trial, flags } = input;
  if (oracle === null) {
    const run = ordealCommand('run', '--spec-of', trial.id, '--world', world, ...buildStoreArgs(flags.store));
    throw new InputError(`--world: trial ${trial.id} has no failure to look for; to run its spec there: ${run}`);
  }
  return withInterruptibleRunner({ max: flags.threads, showsOutput: true }, async (runner, signal) => {
    const context = { ...input, oracle, runner, signal };
    const result = await (isSimulated({ world }) ? reproduceInSimulator(context) : reproduceOnProcesses(context));
    if (result.failed?.stored) keepAnomalyName(input.store, result.failed.stored.id, trial.id);
    // Schema: repro-world
    if (flags.json) printJson(buildSearchJson(world, result, context));
    else print(formatSearchResult(world, result, context));
    return signal.aborted && result.failed === undefined ? EXIT_INTERRUPTED : exitCodeOf(outcomeOf(result));
  });
}

/** Runs without the failure are not a pass, because it may occur only in the world where it was found. */
function outcomeOf({ failed, problem }: SearchResult) {
  if (failed !== undefined) return 'violation';
  return problem === null ? 'unknown' : 'broken';
}

async function reproduceInSimulator(context: Context): Promise<SearchResult> {
  const { trial, oracle, flags, store: database, runner } = context;
  const whyUnavailable = whyNotSimulatable(trial);
  if (whyUnavailable !== null) throw new InputError(`--world simulator: ${whyUnavailable}`);
  const tally = new Tally();
  const line = createTimedStatusLine(process.stderr, flags);
  line.show(() => 'searching the simulator');
  const { found, trials, problem } = await searchInSimulator(trial, oracle, {
    ...context,
    tally,
    triesMax: flags.tries,
    budgetMs: flags.tries === undefined ? SEARCH_BUDGET_MS : Infinity,
    onProgress: () => line.show(() => `searching the simulator: ${tally.trials} tried`),
  }).finally(line.clear);
  const counts = { tries: trials, same: found === null ? 0 : 1 };
  const failed = [...tally.finds.keys()].find(({ seed }) => found === null || seed === found.spec.seed);
  if (failed?.spec === undefined) return { ...counts, failed, isExact: false, problem };
  const recording = { store: database, tally, stacksSignal: context.signal };
  const { kept, inexact } = await recordAgain(failed.spec, failed, runner, recording);
  return { ...counts, failed: kept ?? failed, isExact: inexact === null, problem: inexact };
}

async function reproduceOnProcesses({
  store: database,
  trial,
  oracle,
  flags,
  runner,
  signal,
}: Context): Promise<SearchResult> {
  const line = createTimedStatusLine(process.stderr, flags);
  line.show(() => 'running the trial on processes');
  const failure = { oracle, symptoms: readSymptoms(database, trial) };
  const sampleSize = flags.tries ?? PROCESS_TRIES;
  const { tries, same, trials } = await repeatTrial(convertSpecToProcesses(database, trial), sampleSize, {
    runner,
    signal,
    sampleSize,
    failure,
    atOnce: flags.threads,
    database: () => database,
    repeatOf: trial.id,
    keepsRuns: true,
    onTry: (counts) => line.show(() => `on processes: ${counts.same} of ${counts.tries} the same as before`),
  }).finally(line.clear);
  const failed = trials.find((run) => isSameFailure(run, failure)) ?? trials.find((run) => run.oracle !== null);
  const problem = failed ? null : (trials.find(({ outcome }) => outcome === 'broken')?.summary ?? null);
  return { tries, same, failed, isExact: false, problem };
}

function describeSearch(
  world: WorldName,
  { tries, same, failed, problem }: SearchResult,
  expectedFailure: string,
): string {
  const where = isSimulated({ world }) ? 'in the simulator' : 'on processes';
  if (same > 0) return `it fails ${where} too, in ${same} of ${pluralize(tries, 'replay')}: ${expectedFailure}`;
  if (failed !== undefined) return `a different violation ${where}; the original was ${expectedFailure}`;
  if (problem !== null) return `it could not run ${where}`;
  return `not seen in ${pluralize(tries, 'replay')} ${where}, which does not show that it is gone; before: ${expectedFailure}`;
}

function formatSearchResult(world: WorldName, result: SearchResult, { store, trial, title, flags }: Context): string {
  const { failed, isExact, problem } = result;
  const headline = appendTestedSystem(
    formatVerdict(outcomeOf(result), describeSearch(world, result, title)),
    describeTrialSystem(trial),
  );
  const notes: Row[] = [
    ['why', failed ? describeFailure(failed) : problem],
    ['trace', isExact && `${failed?.traceHash}: a replay was the same, event by event`],
    ['trace', failed && problem && `not exact: ${problem}`],
    ['trial', trial.id],
  ];
  if (failed?.stored) return formatResult({ headline, notes, ...linkToTrial(failed.stored, flags.store) }, flags);
  // The work goes on in the world that showed the failure.
  const ownWorld = isSimulated(trial) ? [] : ['--world', 'processes'];
  const next = isWorthShrinking(store, trial)
    ? formatNextStep('reproduced', trial.id, ...ownWorld, ...buildTrialFlags(flags))
    : formatNextStep('smallest', trial.id, ...buildStoreArgs(flags.store));
  return formatResult({ headline, notes, next: [['next', next]] }, flags);
}

function buildSearchJson(world: WorldName, result: SearchResult, { trial, oracle }: Context) {
  const { tries, same, failed, isExact, problem } = result;
  return {
    trial: trial.id,
    system: trial.system,
    outcome: outcomeOf(result),
    oracle: describeOracle(oracle),
    world,
    tries,
    same,
    found: failed?.stored?.id ?? null,
    report: failed?.stored?.reportPath ?? null,
    exact: isExact,
    problem,
  };
}
