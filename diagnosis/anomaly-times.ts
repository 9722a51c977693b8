/** When the first of a trial's anomalies happened, to tell the faults that may have caused it from later ones. */

import type { Anomaly } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';

/** When the first of the anomalies was complete, on the clock of the records. Infinity if there is none. */
export function findAnomalyEndNs(anomalies: readonly Anomaly[], operations: readonly Operation[]): number {
  return anomalies.length === 0 ? Infinity : Math.max(...listFirstAnomalyTimes(anomalies, operations));
}

export function listFirstAnomalyTimes(anomalies: readonly Anomaly[], operations: readonly Operation[]): number[] {
  const listTimes = ({ at, core }: Anomaly): number[] => [
    at,
    ...core.map((index) => operations[index]?.completedAt ?? at),
  ];
  return anomalies.map(listTimes).sort((a, b) => Math.max(...a) - Math.max(...b))[0] ?? [];
}
