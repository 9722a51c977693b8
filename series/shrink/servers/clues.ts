/**
 * Extracts hints for shrinking from a failing run of simulated servers: when the anomaly happened, and which faults and
 * operations it probably needed. steps.ts builds its candidates from them. Each run takes seconds, so blind guesses are
 * too expensive.
 */

import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { SimulatedTrial } from '../../../trial/simulated.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { rankSuspectFaults } from '../processes/suspects.ts';

/** Times count from the start of the clients. Operations are positions in the list of those that were performed. */
export interface ShrinkClues {
  /** The span in which the operations of the anomaly's core (its minimal violating subhistory) ended. */
  readonly coreSpan: { readonly fromNs: number; readonly toNs: number };
  /** When each fault of the schedule was active; null if it never began. */
  readonly faultSpans: readonly ({ readonly fromNs: number; readonly toNs: number } | null)[];
  /** The faults that may have caused the anomaly, the likeliest first. */
  readonly suspects: readonly ScheduledFault[];
  /** The operations of the core, and all operations on its keys. */
  readonly core: readonly number[];
  readonly onSameKeys: readonly number[];
}

/** Undefined unless the trial has an anomaly. */
export function extractClues(
  { schedule }: CompleteSpec,
  { verdict, recording, faults, drive }: SimulatedTrial,
): ShrinkClues | undefined {
  const [anomaly] = verdict.anomalies;
  if (anomaly === undefined) return undefined;
  const { operations } = recording;
  const { performed = [], mainBeganAt: beganAt = 0 } = drive ?? {};
  const core = anomaly.core.flatMap((index) => operations[index] ?? []);
  const anomalyTimes = [anomaly.at, ...core.map(({ completedAt, invokedAt }) => completedAt ?? invokedAt)];
  const workloadOperations = operations.filter(({ invokedAt }) => invokedAt >= beganAt).slice(0, performed.length);
  const keys = new Set(core.map(({ key }) => key));
  return {
    coreSpan: { fromNs: Math.min(...anomalyTimes) - beganAt, toNs: Math.max(...anomalyTimes) - beganAt },
    faultSpans: schedule.map(({ durationNs }, index) => {
      const record = faults.find((fault) => fault.index === index);
      if (record === undefined) return null;
      return { fromNs: record.startedAt - beganAt, toNs: (record.endedAt ?? record.startedAt + durationNs) - beganAt };
    }),
    suspects: rankSuspectFaults(schedule, faults, [anomaly], operations),
    core: workloadOperations.flatMap((operation, position) => (core.includes(operation) ? position : [])),
    onSameKeys: workloadOperations.flatMap(({ key }, position) => (keys.has(key) ? position : [])),
  };
}
