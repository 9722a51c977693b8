/** Looks for a recorded failure in the world in which it was not found. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { mustReproduce } from '../../nemesis/rerun/differences.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { parseStoredSpec, parseStoredVerdict } from '../../trial/stored.ts';
import { isSameOracle, type Oracle, oracleOfAnomaly } from '../../trial/verdict/oracle.ts';
import { isSameFailure, normalizeShape } from '../alike-anomalies.ts';
import { DeterminismCheck } from '../hunt/programs/probe.ts';
import type { Runner } from '../runner.ts';
import { suspectsOf } from '../shrink/processes/suspects.ts';
import {
  planReplay,
  type ReplayOptions,
  type ReplayResult,
  refusalOfReplay,
  searchCandidates,
  searchReplay,
} from './replay-in-simulator.ts';
import { refusalOfServers, serverCandidate } from './replay-servers.ts';
import { rerunSpec, withRecordedFaults } from './rerun-spec.ts';

/** Why a failure of processes cannot be tried in the simulator, as far as its record tells; null if it can. */
export const refusalOfTrial = (trial: TrialRow): string | null =>
  trial.provenance.network === 'namespaces'
    ? 'the simulator has no network namespaces'
    : refusalOfReplay(parseStoredSpec(trial));

interface Searching extends ReplayOptions {
  readonly store: ResultsDatabase;
  readonly runner: Runner;
  readonly signal: AbortSignal;
  readonly budgetMs: number;
}

export async function searchInSimulator(trial: TrialRow, oracle: Oracle, options: Searching): Promise<ReplayResult> {
  const { store, runner, tally, budgetMs } = options;
  const anomalies = parseStoredVerdict(trial).anomalies.filter((one) => isSameOracle(oracleOfAnomaly(one), oracle));
  const faults = store.readFaults(trial.id);
  const operations = [...store.readOperations(trial.id)];
  if (!systemOf(parseStoredSpec(trial)).runsServers) {
    const beganAtNs = operations.reduce((first, one) => Math.min(first, one.invokedAt), operations[0]?.invokedAt ?? 0);
    const plan = planReplay(parseStoredSpec(trial), faults, oracle, { beganAtNs, shownAtNs: anomalies[0]?.at ?? null });
    return searchReplay(plan, runner, options);
  }
  const spec = rerunSpec(store, trial);
  const signal = abortAfter(budgetMs, options.signal);
  const probe = new DeterminismCheck(runner, { tally, signal, limitMs: Infinity, timeMs: null });
  const problem = await refusalOfServers(spec, probe);
  if (problem !== null) {
    probe.finish(true);
    return { ...tally.effort, found: null, problem };
  }
  const suspects = suspectsOf(spec.schedule, faults, anomalies, operations).filter(
    (fault) => fault.recorded === undefined || mustReproduce(fault),
  );
  const original = { oracle, shapes: anomalies.map(normalizeShape) };
  const searched = await searchCandidates(
    (which) => serverCandidate(spec, suspects, which),
    (run) => isSameFailure(run, original),
    runner,
    // Trials that wait for a thread would run far beyond the budget.
    { ...options, signal: abortAfter(budgetMs, options.signal) },
  );
  // A violation in the probe counts, but the search must not take it for one of its candidates.
  probe.finish(false);
  return searched;
}

/** A simulated trial with all its operations, and with its faults on the same nodes or roles. Throws InputError. */
export function specOnProcesses(store: ResultsDatabase, trial: TrialRow): CompleteSpec {
  const spec = parseSpec({ ...parseStoredSpec(trial), world: 'processes', operations: null, simulation: null });
  requireHostSupport(spec);
  return systemOf(spec).runsServers ? withRecordedFaults(spec, store.readFaults(trial.id)) : spec;
}
