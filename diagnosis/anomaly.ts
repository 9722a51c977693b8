/** Works out what one anomaly means: which operations show it, what became of its write, and which faults were near. */

import { kindOf } from '../checker/explain/kinds.ts';
import type { Witnesses } from '../checker/loss/fate.ts';
import { decideFate, mayShowLoss, UNKNOWN_FATE } from '../checker/loss/fate.ts';
import type { ExaminedHistory } from '../checker/loss/losses.ts';
import type { Anomaly } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import type { AnomalyFaults, Findings } from './faults/anomaly-faults.ts';
import { findAnomalyFaults } from './faults/anomaly-faults.ts';
import type { FaultPeriod } from './faults/periods.ts';
import type { TrialRecord } from './record.ts';
import { findOperation } from './record.ts';
import type { StaleAnswer } from './stale-answer.ts';
import { findMissedAcknowledgedWrite, parseStaleAnswer } from './stale-answer.ts';

export interface AnomalyDiagnosis extends Findings {
  /** Null if the anomaly names no operation. */
  readonly witnesses: Witnesses | null;
  /** The call whose answer is impossible. Undefined if no single one is, as in a cycle of transactions. */
  readonly wronglyAnswered: Operation | undefined;
  readonly faults: AnomalyFaults;
}

/** `history` is null if the verdict gives no reason to look for losses. */
export function buildAnomalyDiagnosis(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  history: ExaminedHistory | null,
  anomaly: Anomaly,
): AnomalyDiagnosis {
  const staleAnswer = parseStaleAnswer(record, anomaly);
  const witnesses = findWitnesses(record, anomaly, staleAnswer);
  const core = anomaly.core.flatMap((index) => findOperation(record, index) ?? []);
  const fate =
    history && witnesses && mayShowLoss(anomaly) ? decideFate(history, anomaly, witnesses, core) : UNKNOWN_FATE;
  const findings = { anomaly, core, staleAnswer, witnesses, ...fate };
  const wronglyAnswered = witnesses?.impossible ?? findOperation(record, anomaly.culprit);
  return { ...findings, wronglyAnswered, faults: findAnomalyFaults(record, periods, findings) };
}

function findWitnesses(record: TrialRecord, anomaly: Anomaly, stale: StaleAnswer | null): Witnesses | null {
  if (stale !== null) return stale.read && { impossible: stale.read, contradicted: findMissedAcknowledgedWrite(stale) };
  // Each kind of anomaly lists its roles, such as "read" and "write", with the impossible one first. `facts` maps a
  // role to an operation's index.
  const [first, ...others] = kindOf(anomaly).roles.map((role) => findOperation(record, anomaly.facts[role]));
  if (first === undefined) return null;
  return { impossible: first, contradicted: others.find((operation) => operation !== undefined) ?? null };
}
