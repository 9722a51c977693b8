/** When an anomaly came about, and which nodes restarted meanwhile. */

import type { Anomaly } from '../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { isStall } from '../../diagnosis/faults/periods.ts';
import { isSimulatedCrash } from '../../diagnosis/faults/restarts.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { endTimeOf } from '../../history/operation.ts';
import { crashesNodes } from '../../nemesis/lookup.ts';
import type { TimeSpan } from './identity.ts';

/**
 * From the contradicted operation to the impossible answer. Any earlier fault may have caused an outage, or an answer
 * that is wrong by itself.
 */
export function findProofSpan(record: TrialRecord, anomaly: Anomaly): TimeSpan {
  const { missing, witnesses, core } = diagnoseAnomaly(record, anomaly);
  if (missing) return [missing.write.invokedAt, missing.read ? endTimeOf(missing.read) : Infinity];
  const proof = witnesses?.contradicted ? [witnesses.contradicted, witnesses.impossible] : core;
  return [
    proof.length < 2 ? 0 : proof.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity),
    proof.reduce((last, operation) => Math.max(last, endTimeOf(operation)), anomaly.at),
  ];
}

export interface Restart {
  readonly nodes: readonly string[];
  readonly from: number;
  readonly to: number;
}

export function listRestarts(record: TrialRecord): Restart[] {
  const byFaults = diagnose(record)
    .periods.filter((period) => !showsNoEffect(period) && !isStall(period))
    .filter(crashesNodes)
    .map(({ targets, startedAt, endedAt }) => ({ nodes: targets, from: startedAt, to: endedAt ?? Infinity }));
  const bySimulator = record.nodeEvents.filter(isSimulatedCrash);
  return [...byFaults, ...bySimulator.map(({ node, at }) => ({ nodes: [node], from: at, to: at }))];
}
