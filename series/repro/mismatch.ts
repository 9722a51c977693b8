/** A simulated trial must repeat its record exactly, unless the code has changed. This finds out why one did not. */

import { hasReason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { describeOracle, isSameOracle, type Oracle, oracleOf } from '../../trial/verdict/oracle.ts';
import { findDifferingOperation } from '../../trial/verdict/rejudge.ts';
import type { TrialSummary } from '../summary.ts';
import { otherVersion, type Repetition } from './repeat.ts';

interface Loaded extends LoadedTrial {
  readonly oracle: Oracle | null;
}

export interface Circumstances extends Loaded {
  /** One more run, if the rerun differed from the record and the user's code may have changed. */
  readonly probe: TrialSummary | null;
  readonly interrupted: boolean;
}

/** Whether the trial is the baseline of a corpus entry, and did not fail like it. The trace that failed is unknown. */
export const hasDrifted = (trial: Loaded['trial'], oracle: Oracle | null): boolean =>
  oracle !== null && !isSameOracle(oracle, oracleOf(parseStoredVerdict(trial)));

/**
 * A user's code may change in ways that its hash does not show, such as in a package that it imports. So may a server.
 */
export const mayHaveChanged = ({ trial, changes, oracle }: Loaded): boolean =>
  changes.length > 0 ||
  hasDrifted(trial, oracle) ||
  trial.provenance.files !== undefined ||
  trial.provenance.simulated === 'servers';

const UNREPEATABLE =
  'the same code produced a different trial from the same spec: the simulator is not repeatable here';

/** Why the record or the rerun cannot be trusted; null if both can. The first rule that applies decides. */
export function mismatchOf(store: ResultsDatabase, rerun: Repetition, given: Circumstances): string | null {
  if (rerun.sameTrace === null) return null;
  if (!rerun.sameTrace) return isUnrepeatable(rerun, given) ? UNREPEATABLE : null;
  if (mayHaveChanged(given)) return null;
  return changedRecord(store, rerun, given) ?? changedVerdict(rerun, given);
}

/**
 * A mismatch makes the command broken, as in a hunt: the usual cause is state that a node's trials share, and that can
 * look like a violation. Programs share none, so what their clients saw stands.
 */
export function outcomeDespite(mismatch: string | null, outcome: TrialOutcome, spec: CompleteSpec): TrialOutcome {
  const stands = outcome === 'violation' && mismatch === UNREPEATABLE && trialTraits(spec).isTraced;
  return mismatch === null || stands ? outcome : 'broken';
}

function isUnrepeatable({ nearby, trials }: Repetition, given: Circumstances): boolean {
  const { trial, changes, probe, interrupted } = given;
  // No code has changed.
  if (!mayHaveChanged(given) && otherVersion(trial) === null) return true;
  // Two runs of today's code differ.
  if (probe !== null && probe.traceHash !== trials[0]?.traceHash) return true;
  if (interrupted) return false;
  // A nearby seed failed, and then passed when it was recorded.
  if (nearby !== null && trials.every(({ outcome }) => outcome !== 'violation')) return true;
  return changes.length === 0 && hasReason(parseStoredVerdict(trial), 'program-unrepeatable');
}

function changedRecord(
  store: ResultsDatabase,
  { trials }: Repetition,
  { trial: { id } }: Circumstances,
): string | null {
  const difference = findDifferingOperation(store, id, trials[0]?.stored?.id ?? id);
  if (difference === null) return null;
  return (
    `THE RECORD OF ${id} IS NOT WHAT HAPPENED: the same trial, event by event; ${difference}.\n` +
    '        The results folder was changed after the trial was recorded.'
  );
}

function changedVerdict({ same, tries, trials }: Repetition, { oracle }: Circumstances): string | null {
  if (same >= tries) return null;
  const now = trials.find((one) => one.oracle !== oracle && !isSameOracle(one.oracle, oracle))?.oracle ?? null;
  const [before, after] = [oracle, now].map((one) => (one === null ? 'no failure' : describeOracle(one)));
  return (
    `THE SAME TRIAL, EVENT BY EVENT, IS JUDGED DIFFERENTLY: ${before} then, ${after} now.\n` +
    '        Either the recorded verdict or the checks have changed.'
  );
}
