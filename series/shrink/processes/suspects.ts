/** Ranks the faults of a recorded trial by how likely each is to have caused its failure. */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';

/**
 * The faults that began before the first anomaly was complete, nearest to its operations first. Each has the time at
 * which it really began, and a fault that waited for a failover has the length that this took.
 */
export function suspectsOf(
  schedule: readonly ScheduledFault[],
  records: readonly FaultRecord[],
  anomalies: readonly Anomaly[],
  operations: readonly Operation[],
): ScheduledFault[] {
  const momentsOf = ({ at, core }: Anomaly): number[] => [
    at,
    ...core.map((index) => operations[index]?.completedAt ?? at),
  ];
  const [moments = []] = anomalies.map(momentsOf).sort((a, b) => Math.max(...a) - Math.max(...b));
  const beganAt = Math.min(...records.map(({ index, startedAt }) => startedAt - (schedule[index]?.at ?? 0)));
  return records
    .flatMap(({ index, startedAt, endedAt }) => {
      const planned = schedule[index];
      if (planned === undefined || startedAt > Math.max(...moments)) return [];
      const { until, withoutStatusNs: _, ...fault } = planned;
      const end = endedAt ?? startedAt + fault.durationNs;
      const durationNs = until === undefined ? fault.durationNs : Math.ceil((end - startedAt) / 1e8) * 1e8;
      const distance = Math.min(...moments.map((moment) => Math.max(0, startedAt - moment, moment - end)));
      return { distance, fault: { ...fault, at: Math.round(startedAt - beganAt), durationNs } };
    })
    .sort((a, b) => a.distance - b.distance || b.fault.durationNs - a.fault.durationNs)
    .map(({ fault }) => fault);
}
