/**
 * Ranks the faults of a recorded trial by how likely each is to have caused its failure, so that shrinking tries the
 * likeliest first. The measure is the distance in time from the anomaly's core, the few operations that contradict each
 * other.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';

/** Measured durations are rounded up to a tenth of a second. */
const DURATION_STEP_NS = 1e8;

/**
 * The faults that began before the first anomaly was complete, nearest to its operations first. Each has the time at
 * which it really began, and a fault that lasted through a wait has its real length.
 */
export function rankSuspectFaults(
  schedule: readonly ScheduledFault[],
  records: readonly FaultRecord[],
  anomalies: readonly Anomaly[],
  operations: readonly Operation[],
): ScheduledFault[] {
  const listAnomalyTimes = ({ at, core }: Anomaly): number[] => [
    at,
    ...core.map((index) => operations[index]?.completedAt ?? at),
  ];
  const [anomalyTimes = []] = anomalies.map(listAnomalyTimes).sort((a, b) => Math.max(...a) - Math.max(...b));
  // Time 0 of the schedule, on the clock of the records.
  const scheduleStartNs = Math.min(...records.map(({ index, startedAt }) => startedAt - (schedule[index]?.at ?? 0)));
  return records
    .flatMap(({ index, startedAt, endedAt }) => {
      const planned = schedule[index];
      if (planned === undefined || startedAt > Math.max(...anomalyTimes)) return [];
      const { until, round, withoutStatusNs: _, lingerNs: __, ...fault } = planned;
      const end = endedAt ?? startedAt + fault.durationNs;
      const durationNs =
        (until ?? round) === undefined
          ? fault.durationNs
          : Math.ceil((end - startedAt) / DURATION_STEP_NS) * DURATION_STEP_NS;
      const distanceNs = Math.min(...anomalyTimes.map((time) => Math.max(0, startedAt - time, time - end)));
      return { distance: distanceNs, fault: { ...fault, at: Math.round(startedAt - scheduleStartNs), durationNs } };
    })
    .sort((a, b) => a.distance - b.distance || b.fault.durationNs - a.fault.durationNs)
    .map(({ fault }) => fault);
}
