/**
 * Carries a recorded failure over to the other world, for `ordeal repro`. A failure on real processes is searched for
 * in the simulator, where it would reproduce exactly. A simulated failure is converted to a spec for real processes.
 */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { mustReproduce } from '../../nemesis/rerun/differences.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { chooseDate } from '../../trial/spec/date.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { parseStoredSpec, parseStoredVerdict } from '../../trial/stored.ts';
import { isSameOracle, type Oracle, oracleOfAnomaly } from '../../trial/verdict/oracle.ts';
import { Calibration } from '../confirm/calibration.ts';
import { readSymptoms } from '../failure/stored.ts';
import { isSameFailure } from '../identity/compare.ts';
import type { Runner } from '../runner.ts';
import { restoreLoad } from './neighbours.ts';
import {
  planReplay,
  type ReplayOptions,
  type ReplayResult,
  searchCandidates,
  searchReplay,
  whyNotReplayable,
} from './replay-in-simulator.ts';
import { buildServerCandidate, whyServersNotSimulatable } from './replay-servers.ts';
import { buildRerunSpec, withRecordedFaults } from './rerun-spec.ts';
import { rankSuspectFaults } from './suspects.ts';

/** Why a failure of processes cannot be tried in the simulator, as far as its record tells; null if it can. */
export function whyNotSimulatable(trial: TrialRow): string | null {
  const spec = parseStoredSpec(trial);
  return spec.script
    ? 'a script needs no search: use `run --spec-of` with `--world simulator`'
    : whyNotReplayable(spec);
}

interface SimulatorSearchOptions extends ReplayOptions {
  readonly store: ResultsDatabase;
  readonly runner: Runner;
  readonly signal: AbortSignal;
  readonly budgetMs: number;
}

/**
 * Tries simulated variations of the trial until one shows the same failure. Servers first get a determinism
 * check, and then cheaper candidates with only the faults nearest to the anomaly.
 */
export async function searchInSimulator(
  trial: TrialRow,
  oracle: Oracle,
  options: SimulatorSearchOptions,
): Promise<ReplayResult> {
  const { store: database, runner, tally, budgetMs } = options;
  const anomalies = parseStoredVerdict(trial).anomalies.filter((entry) => isSameOracle(oracleOfAnomaly(entry), oracle));
  const original = { oracle, symptoms: readSymptoms(database, trial) };
  const faults = database.readFaults(trial.id);
  const operations = [...database.readOperations(trial.id)];
  // A trial on processes has a date only if `--date` gave it one.
  const date = chooseDate((trial.spec as Partial<CompleteSpec>).date);
  if (!systemOf(parseStoredSpec(trial)).runsServers) {
    const beganAtNs = operations.reduce(
      (first, entry) => Math.min(first, entry.invokedAt),
      operations[0]?.invokedAt ?? 0,
    );
    const plan = planReplay({ ...parseStoredSpec(trial), date }, faults, oracle, {
      beganAtNs,
      shownAtNs: anomalies[0]?.at ?? null,
    });
    return searchReplay({ ...plan, ...original }, runner, options);
  }
  const spec = { ...buildRerunSpec(database, trial), date };
  const signal = abortAfter(budgetMs, options.signal);
  const check = new Calibration(runner, { tally, signal, limitMs: Infinity });
  const problem = await whyServersNotSimulatable(spec, check);
  if (problem !== null) {
    check.finish(true);
    return { ...tally.effort, found: null, problem };
  }
  // Leave out the faults that had no effect, or began after the failure.
  const suspects = rankSuspectFaults(spec.schedule, faults, anomalies, operations).filter(
    (fault) => fault.recorded === undefined || mustReproduce(fault),
  );
  const result = await searchCandidates(
    (index) => buildServerCandidate(spec, suspects, index),
    (run) => isSameFailure(run, original),
    runner,
    // Trials that wait for a thread would run far beyond the budget.
    { ...options, signal: abortAfter(budgetMs, options.signal) },
  );
  // Tally the determinism check's trials only now: a violation among them counts, but the search must not take it for
  // one of its candidates.
  check.finish(false);
  return result;
}

/**
 * Converts a simulated trial for real processes. It gets back all its operations, and its faults hit the same nodes or
 * roles. Throws InputError.
 */
export function convertSpecToProcesses(database: ResultsDatabase, trial: TrialRow): CompleteSpec {
  const spec = parseSpec({ ...restoreLoad(parseStoredSpec(trial)), world: 'processes', simulation: null });
  requireHostSupport(spec);
  return systemOf(spec).runsServers ? withRecordedFaults(spec, database.readFaults(trial.id)) : spec;
}
