/** `ordeal repro --world`: tries a failure in the world in which it was not found. */

import { EXIT_INTERRUPTED, exitCodeOf } from '../../history/outcome.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { appendTestedSystem, describeTrialSystem } from '../../reports/tested-system.ts';
import { pluralize } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { recordAgain } from '../../series/confirm/record-again.ts';
import { convertSpecToProcesses, searchInSimulator, whyNotSimulatable } from '../../series/repro/other-world.ts';
import { reproduceTrial } from '../../series/repro/reproduce.ts';
import type { Runner } from '../../series/runner.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { InputError } from '../../trial/input-error.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';
import { describeOracle, isSameOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf, type WorldKind } from '../../world/traits.ts';
import { storeWords } from '../flags/parsers.ts';
import { interruptible } from '../interruptible.ts';
import { print, printJson } from '../output/print.ts';
import { passingLine } from '../output/progress.ts';
import type { BisectFlags } from './bisect.ts';

/** Without `--tries`, the search in the simulator ends after this time. */
const SEARCH_MS = 120_000;

interface Context {
  readonly store: ResultsDatabase;
  readonly trial: TrialRow;
  readonly oracle: Oracle;
  readonly flags: BisectFlags;
  readonly runner: Runner;
  readonly signal: AbortSignal;
}

interface Tried {
  readonly tries: number;
  readonly same: number;
  /** A run with the recorded failure, or else with another one. */
  readonly failed: TrialSummary | undefined;
  readonly isExact: boolean;
  /** Why the runs were broken, or why the one that failed is not exact. */
  readonly problem: string | null;
}

export async function reproInWorld(
  world: WorldKind,
  { oracle, ...given }: Pick<Context, 'store' | 'trial' | 'flags'> & { readonly oracle: Oracle | null },
): Promise<number> {
  const { trial, flags } = given;
  if (oracle === null) {
    const run = ordealCommand('run', '--spec-of', trial.id, '--world', world, ...storeWords(flags.store));
    throw new InputError(`--world: trial ${trial.id} has no failure to look for; to run its spec there: ${run}`);
  }
  return interruptible({ max: flags.threads, showsOutput: true }, async (runner, signal) => {
    const context = { ...given, oracle, runner, signal };
    const tried = await (traitsOf({ world }).isDeterministic ? inSimulator(context) : onProcesses(context));
    if (flags.json) printJson(asJson(world, tried, context));
    else print(asText(world, tried, context));
    return signal.aborted && tried.failed === undefined ? EXIT_INTERRUPTED : exitCodeOf(outcomeOf(tried));
  });
}

/** Clean runs are no pass: the failure may need its own world. */
function outcomeOf({ failed, problem }: Tried) {
  if (failed !== undefined) return 'violation';
  return problem === null ? 'unknown' : 'broken';
}

async function inSimulator(context: Context): Promise<Tried> {
  const { trial, oracle, flags, store, runner } = context;
  const refusal = whyNotSimulatable(trial);
  if (refusal !== null) throw new InputError(`--world simulator: ${refusal}`);
  const tally = new Tally();
  const line = passingLine(process.stderr, flags.quiet === true);
  const { found, trials, problem } = await searchInSimulator(trial, oracle, {
    ...context,
    tally,
    triesMax: flags.tries,
    budgetMs: flags.tries === undefined ? SEARCH_MS : Infinity,
    onProgress: () => line.show(() => `searching the simulator: ${tally.trials} tried`),
  }).finally(line.clear);
  const counts = { tries: trials, same: found === null ? 0 : 1 };
  const failed = [...tally.finds.keys()].find(({ seed }) => found === null || seed === found.spec.seed);
  if (failed?.spec === undefined) return { ...counts, failed, isExact: false, problem };
  const { kept, inexact } = await recordAgain(failed.spec, failed.traceHash, runner, { store, tally });
  return { ...counts, failed: kept ?? failed, isExact: inexact === null, problem: inexact };
}

async function onProcesses({ store, trial, oracle, flags, runner, signal }: Context): Promise<Tried> {
  const line = passingLine(process.stderr, flags.quiet === true);
  const { tries, same, trials } = await reproduceTrial(store, convertSpecToProcesses(store, trial), oracle, {
    runner,
    signal,
    tries: flags.tries ?? PROCESS_TRIES,
    atOnce: flags.threads,
    traceHash: null,
    without: [],
    of: trial.id,
    onTry: (so) => line.show(() => `on processes: ${so.same} of ${so.tries} the same as before`),
  }).finally(line.clear);
  const failed = trials.find((run) => isSameOracle(run.oracle, oracle)) ?? trials.find((run) => run.oracle !== null);
  const problem = failed ? null : (trials.find(({ outcome }) => outcome === 'broken')?.summary ?? null);
  return { tries, same, failed, isExact: false, problem };
}

function headline(world: WorldKind, { tries, same, failed, problem }: Tried, wanted: string): string {
  const where = traitsOf({ world }).isDeterministic ? 'in the simulator' : 'on processes';
  if (same > 0) return `violation ${where} too, in ${same} of ${pluralize(tries, 'run')}: ${wanted}`;
  if (failed !== undefined) return `a different violation ${where}; the original was ${wanted}`;
  if (problem !== null) return `BROKEN: it could not run ${where}`;
  return `UNKNOWN: not seen in ${pluralize(tries, 'run')} ${where}, which does not show that it is gone; before: ${wanted}`;
}

function asText(world: WorldKind, tried: Tried, { trial, oracle, flags }: Context): string {
  const { failed, isExact, problem } = tried;
  const stored = failed?.stored;
  const lines = [
    appendTestedSystem(`${trial.id}: ${headline(world, tried, describeOracle(oracle))}.`, describeTrialSystem(trial)),
    isExact && `  trace     ${failed?.traceHash}: a second run was the same, event by event`,
    problem !== null && `  ${failed ? 'not exact' : 'why      '} ${escapeToOneLine(problem)}`,
    stored?.reportPath && `  report    ${stored.reportPath}`,
    stored && `  again     ${ordealCommand('repro', stored.id, ...storeWords(flags.store))}`,
  ];
  return `${lines.filter(Boolean).join('\n')}\n`;
}

function asJson(world: WorldKind, tried: Tried, { trial, oracle }: Context): object {
  const { tries, same, failed, isExact, problem } = tried;
  return {
    trial: trial.id,
    system: trial.system,
    outcome: outcomeOf(tried),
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
