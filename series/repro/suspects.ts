/**
 * Ranks the faults of a recorded trial by how likely each is to have caused its failure, so that shrinking tries the
 * likeliest first. The measure is the distance in time from the anomaly's core, the few operations that contradict each
 * other. What came after the anomaly cannot have caused it.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { listFirstAnomalyTimes } from '../../diagnosis/anomaly-times.ts';
import type { Operation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { withoutWaits } from '../../nemesis/scheduling/times.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { keepFaults, TAIL_NS } from '../schedules.ts';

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
  const anomalyTimes = listFirstAnomalyTimes(anomalies, operations);
  // Time 0 of the schedule, on the clock of the records.
  const scheduleStartNs = Math.min(...records.map(({ index, startedAt }) => startedAt - (schedule[index]?.at ?? 0)));
  return records
    .flatMap(({ index, startedAt, endedAt }) => {
      const planned = schedule[index];
      if (planned === undefined || startedAt > Math.max(...anomalyTimes)) return [];
      const { until, round, ...frozen } = withoutWaits(planned);
      // The caller may shorten the gaps, so a fault still waits until the store is back.
      const { awaitServiceNs } = planned;
      const fault = { ...frozen, ...(awaitServiceNs !== undefined && { awaitServiceNs }) };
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

/** Drops the faults that began after the anomaly, and ends the trial soon after it. All else stays as it was. */
export function cutAfterAnomaly(
  spec: CompleteSpec,
  records: readonly FaultRecord[],
  anomalyEndNs: number,
): CompleteSpec {
  const scheduled = records.filter(({ index }) => index < spec.schedule.length);
  const lastIndex = Math.max(
    -1,
    ...scheduled.flatMap(({ index, startedAt }) => (startedAt <= anomalyEndNs ? index : [])),
  );
  // Waits delay a schedule, so the nearest fault tells how its clock relates to that of the records.
  const nearest = scheduled.find(({ index }) => index === lastIndex) ?? scheduled[0];
  const delayNs = nearest ? nearest.startedAt - (spec.schedule[nearest.index]?.at ?? 0) : 0;
  const timeMs = Math.min(spec.timeMs, Math.ceil((Math.max(0, anomalyEndNs - delayNs) + TAIL_NS) / MS));
  return keepFaults({ ...spec, timeMs }, spec.schedule.slice(0, lastIndex + 1));
}
