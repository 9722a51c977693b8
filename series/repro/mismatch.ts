/**
 * A simulated trial must reproduce its record exactly, unless the code has changed. After `ordeal repro` has rerun one,
 * this looks for three mismatches: the same code gave another trace (nondeterminism), the same trace has another
 * history (an edited record), or the same trace has another verdict.
 */

import { hasReason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { isSameTrial } from '../../trial/determinism.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { isSameOracle, type Oracle, oracleOf } from '../../trial/verdict/oracle.ts';
import { findDifferingOperation } from '../../trial/verdict/rejudge.ts';
import type { TrialSummary } from '../summary.ts';
import { describeVersionChange } from './differences.ts';
import type { RepeatResult } from './repeat-trial.ts';

export interface TrialToReproduce extends LoadedTrial {
  readonly oracle: Oracle | null;
}

export interface MismatchContext extends TrialToReproduce {
  /** One more run, if the rerun differed from the record and the user's code may have changed. */
  readonly secondRun: TrialSummary | null;
  readonly interrupted: boolean;
  /** Null if the traces cannot be compared, as on processes. */
  readonly sameTrace: boolean | null;
  /** The run that explains the outcome. */
  readonly decisiveRun: TrialSummary | undefined;
}

/**
 * Whether the trial is a fresh run of a corpus entry that did not fail the entry's check (`oracle`). The trace of the
 * original failure is then unknown.
 */
export const hasDrifted = (trial: TrialToReproduce['trial'], oracle: Oracle | null): boolean =>
  oracle !== null && !isSameOracle(oracle, oracleOf(parseStoredVerdict(trial)));

/**
 * A user's code may change in ways that its hash does not show, such as in a package that it imports. So may a server.
 */
export const mayHaveChanged = ({ trial, changes, oracle }: TrialToReproduce): boolean =>
  changes.length > 0 ||
  hasDrifted(trial, oracle) ||
  trial.provenance.files !== undefined ||
  trial.provenance.simulated === 'servers';

const NONDETERMINISM = {
  isNondeterminism: true,
  text: 'the same code produced a different trial from the same spec: the simulator is not deterministic here',
};

/** Why the record or the rerun cannot be trusted; null if both can. The first rule that applies decides. */
export function findMismatch(database: ResultsDatabase, rerun: RepeatResult, context: MismatchContext) {
  if (context.sameTrace === null) return null;
  if (!context.sameTrace) return isNondeterministic(rerun, context) ? NONDETERMINISM : null;
  if (mayHaveChanged(context)) return null;
  const text = describeChangedRecord(database, rerun, context) ?? describeChangedVerdict(rerun, context);
  return text === null ? null : { isNondeterminism: false, text };
}

function isNondeterministic({ trials }: RepeatResult, context: MismatchContext): boolean {
  const { trial, changes, secondRun, interrupted, decisiveRun } = context;
  // No code has changed.
  if (!mayHaveChanged(context) && describeVersionChange(trial) === null) return true;
  // Two runs of today's code differ.
  if (secondRun !== null && trials.some((run) => !isSameTrial(run, secondRun))) return true;
  if (interrupted) return false;
  // A nearby seed failed, and then passed when it was recorded.
  if (decisiveRun?.outcome === 'violation' && decisiveRun.stored === undefined) return true;
  return changes.length === 0 && hasReason(parseStoredVerdict(trial), 'program-unrepeatable');
}

function describeChangedRecord(
  database: ResultsDatabase,
  { trials }: RepeatResult,
  { trial: { id } }: MismatchContext,
): string | null {
  const difference = findDifferingOperation(database, id, trials[0]?.stored?.id ?? id);
  if (difference === null) return null;
  return (
    `THE RECORD OF ${id} IS NOT WHAT HAPPENED: the same trial, event by event; ${difference}.\n` +
    '        The results folder was changed after the trial was recorded.'
  );
}

function describeChangedVerdict({ trials }: RepeatResult, { trial, oracle }: MismatchContext): string | null {
  const changed = trials.find((run) => run.oracle !== oracle && !isSameOracle(run.oracle, oracle));
  if (changed === undefined || changed.outcome === 'unknown') return null;
  const before = oracle === null ? 'no failure' : (trial.anomaly ?? 'another failure');
  const after = changed.title ?? 'no failure';
  return (
    `THE SAME TRIAL, EVENT BY EVENT, IS JUDGED DIFFERENTLY: ${before} then, ${after} now.\n` +
    '        Either the recorded verdict or the checks have changed.'
  );
}
