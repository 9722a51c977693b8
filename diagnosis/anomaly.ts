/** Works out what one anomaly means: which operations show it, what became of its write, and which faults were near. */

import { kindOf } from '../checker/explain/kinds.ts';
import type { Witnesses } from '../checker/loss/fate.ts';
import { decideFate, mayShowLoss, UNKNOWN_FATE } from '../checker/loss/fate.ts';
import type { ExaminedHistory } from '../checker/loss/losses.ts';
import type { Anomaly, Blame } from '../checker/verdict.ts';
import { findCause, findOffendingCall } from './broken-rule.ts';
import type { RankedFault } from './faults/anomaly-faults.ts';
import { rankFaults } from './faults/anomaly-faults.ts';
import type { FaultPeriod } from './faults/periods.ts';
import type { Findings } from './findings.ts';
import { findInAnomaly, type TrialRecord } from './record.ts';

export interface AnomalyDiagnosis extends Findings {
  /** Computed when first read, because it may search the I/O events, and most anomalies are only ranked. */
  readonly faults: readonly RankedFault[];
  /** What reruns have shown. Only the primary anomaly can have it. */
  readonly blame: Blame | undefined;
}

/** `history` is null if the verdict gives no reason to look for losses. `getBlame` works only after the ranking. */
export function buildAnomalyDiagnosis(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  history: ExaminedHistory | null,
  anomaly: Anomaly,
  getBlame: () => Blame | undefined,
): AnomalyDiagnosis {
  const witnesses = findWitnesses(record, anomaly);
  const core = anomaly.core.flatMap((index) => findInAnomaly(record, anomaly, index) ?? []);
  const fate =
    history && witnesses && mayShowLoss(anomaly) ? decideFate(history, anomaly, witnesses, core) : UNKNOWN_FATE;
  const wronglyAnswered = witnesses?.impossible ?? findInAnomaly(record, anomaly, anomaly.culprit);
  const cause = findCause(record, wronglyAnswered ? [wronglyAnswered] : core);
  const offendingCall = findOffendingCall(record, anomaly);
  const findings = { anomaly, core, cause, offendingCall, witnesses, wronglyAnswered, ...fate };
  let faults: RankedFault[] | undefined;
  return {
    ...findings,
    get blame() {
      return getBlame();
    },
    get faults() {
      faults ??= rankFaults(record, periods, findings, getBlame());
      return faults;
    },
  };
}

function findWitnesses(record: TrialRecord, anomaly: Anomaly): Witnesses | null {
  // Each kind of anomaly lists its roles, such as "read" and "write", with the impossible one first. `facts` maps a
  // role to an operation's index.
  const [first, ...others] = kindOf(anomaly).roles.map((role) => findInAnomaly(record, anomaly, anomaly.facts[role]));
  if (first === undefined) return null;
  return { impossible: first, contradicted: others.find((operation) => operation !== undefined) ?? null };
}
