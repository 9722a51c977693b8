/** Chooses the power cut whose losses a report lists, and relates it to earlier kills. */

import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Operation } from '../../history/operation.ts';
import { crashesOnly } from '../../nemesis/lookup.ts';
import type { AnomalyDiagnosis } from '../anomaly.ts';
import { diagnose } from '../diagnose.ts';
import { type Findings, findProofEnd } from '../findings.ts';
import type { TrialRecord } from '../record.ts';
import { selectFaults } from './anomaly-faults.ts';
import { crashesWriter, cutsOf, hasDroppedData } from './crashes.ts';
import { type FaultPeriod, isDownAt } from './periods.ts';

/** The cut of the highest rank that dropped data. If none is ranked, the latest before the anomaly. */
export function choosePowerCut(record: TrialRecord, diagnosis: AnomalyDiagnosis): FaultPeriod | undefined {
  const { faults, blame } = diagnosis;
  const until = findProofEnd(diagnosis);
  const earlier = blame ? [] : diagnose(record).periods.filter(({ startedAt }) => startedAt <= until);
  const ranked = selectFaults(faults, 'needed', 'near-write', 'possible-crash');
  return [...ranked, ...earlier.reverse()].find((period) => cutsOf(period).some(hasDroppedData));
}

/**
 * A kill leaves unsynced writes in the page cache, and the restarted node may serve them until a cut takes them back.
 * Returns a kill that interrupted a change of the anomaly's key, if the cut undid a file write from that time.
 */
export function findKillBeforeSync(record: TrialRecord, { anomaly, core }: Findings, cut: FaultPeriod) {
  const undone = (record.io?.events ?? []).filter(
    (event) => event.kind === 'write' && event.lost !== undefined && isDownAt(cut, event.node, event.lost.at),
  );
  const unanswered = record.operations.filter(
    (call) => call.outcome === 'info' && call.key === anomaly.key && !isReadOnlyOperation(call),
  );
  const wasInterruptedBy = (kill: FaultPeriod, call: Operation): boolean =>
    crashesWriter(call, kill) &&
    (call.completedAt ?? Infinity) >= kill.startedAt &&
    undone.some(({ node, at }) => node === call.node && at >= call.invokedAt && at <= kill.startedAt);
  return diagnose(record)
    .periods.filter(crashesOnly)
    .filter((kill) => core.some(({ invokedAt }) => invokedAt > kill.startedAt && invokedAt < cut.startedAt))
    .findLast((kill) => unanswered.some((call) => wasInterruptedBy(kill, call)));
}
