/** Finds a case of an anomaly that came before a trial's first fault. It shows without a rerun that none is needed. */

import { isAbsence } from '../../checker/absence.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../diagnose.ts';
import { type Findings, findProofEnd } from '../findings.ts';
import { MISSING_WRITE } from '../ranking.ts';
import type { TrialRecord } from '../record.ts';
import { isSimulatedCrash } from './restarts.ts';

/** The anomaly itself, or else another of its kind. Undefined for a trial without faults. */
export function findCaseBeforeFaults(record: TrialRecord, anomaly: Anomaly): Anomaly | undefined {
  if (record.faults.length === 0) return undefined;
  const { anomalies, periods } = diagnose(record);
  const firstFaultAt = [...record.faults, ...periods].reduce(
    (first, { startedAt }) => Math.min(first, startedAt),
    record.nodeEvents.find(isSimulatedCrash)?.at ?? Infinity,
  );
  const own = diagnoseAnomaly(record, anomaly);
  return [anomaly, ...anomalies]
    .filter(({ at }) => at < firstFaultAt)
    .map((other) => diagnoseAnomaly(record, other))
    .find((other) => hasExactTime(other.anomaly) && findProofEnd(other) < firstFaultAt && isAlike(own, other))?.anomaly;
}

/** An absence, an outage or a user's own finding may rest on what happened after its time. */
const hasExactTime = (anomaly: Anomaly): boolean =>
  !isAbsence(anomaly) && anomaly.violation !== 'liveness' && anomaly.shape !== 'judged';

/** A stale read says nothing about a loss, and one crash nothing about another. */
function isAlike(a: Findings, b: Findings): boolean {
  if (a.core.length === 0) return a.anomaly === b.anomaly;
  const shapes = [a.anomaly.shape, b.anomaly.shape];
  const isSameKind = shapes[0] === shapes[1] || shapes.every((shape) => MISSING_WRITE.has(shape));
  return isSameKind && (a.missing === null || b.missing !== null);
}
