/**
 * Decides whether a violation of a simulated program or server must be cross-checked on real processes, in case the
 * simulator caused it. The runner passes every trial through here. The check itself is in compare-worlds.ts, and its
 * result is the trial's `worlds` field.
 */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isTraced } from '../../trial/spec/world-kind.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { effectOf } from '../purposes.ts';
import type { Purpose, TrialSummary } from '../summary.ts';
import { followsSuspectCall } from './compare-worlds.ts';
import { applyWorldComparison } from './revise.ts';

type EarlierRun = Pick<TrialSummary, 'traceHash' | 'answersDigest' | 'worlds' | 'loadedFiles'>;

export interface ConfirmOptions {
  readonly purpose: Purpose;
  /** An earlier run of this trial that is not in the results database. */
  readonly earlier?: EarlierRun;
}

interface RecordingOptions {
  readonly store?: ResultsDatabase | undefined;
  readonly origin?: { readonly repeatOf?: unknown } | undefined;
}

/** The purposes of trials that can discover a failure. All others look for one that is known already. */
const DISCOVERY_PURPOSES: readonly Purpose[] = ['seed', 'single', 'calibration', 'baseline'];

/**
 * Returns the trial with the result of the comparison, which may withdraw its violation. Only violations of real
 * programs under the simulator's tracer (`isTraced`) are compared. The first rule that applies decides:
 *
 * 1. A rerun with the same trace as the earlier run inherits its result.
 * 2. A newly discovered failure that affects the series' outcome is compared, and so is a rerun of a withdrawn one.
 *    A failure after a suspect refused call counts as new in a rerun too: changed code may make new calls.
 * 3. Any other trial is returned unchanged.
 */
export async function confirmSimulatedFailure(
  spec: CompleteSpec,
  trial: TrialSummary,
  options: ConfirmOptions & RecordingOptions,
  compare: () => Promise<TrialSummary['worlds']>,
): Promise<TrialSummary> {
  if (trial.outcome !== 'violation' || !isTraced(spec)) return trial;
  const { purpose, store: database, origin } = options;
  const earlier = findStoredRun(database, origin?.repeatOf) ?? options.earlier;
  const effect = effectOf({ ...trial, purpose });
  const isNewFailure = DISCOVERY_PURPOSES.includes(purpose)
    ? effect !== 'none'
    : effect === 'counts' && followsSuspectCall(trial);
  let comparison: TrialSummary['worlds'];
  // Processes may behave differently each time, but the same trace must get the same verdict.
  if (earlier?.traceHash === trial.traceHash) comparison = earlier.worlds;
  else if (isNewFailure || earlier?.worlds?.withdrawn) comparison = await compare();
  return comparison === undefined ? trial : applyWorldComparison(trial, comparison, database);
}

function findStoredRun(database: ResultsDatabase | undefined, id: unknown): EarlierRun | undefined {
  const row = typeof id === 'string' ? database?.getTrial(id) : undefined;
  return row?.verdict ? { traceHash: row.traceHash, worlds: parseStoredVerdict(row).worlds } : undefined;
}
