/**
 * What a failing run tells about the faults and operations that it needed. Each guess that this spares saves seconds.
 */

import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { SimulatedTrial } from '../../../trial/simulated.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { suspectsOf } from '../processes/suspects.ts';

/** Times count from the start of the clients. Operations are positions in the list of those that were performed. */
export interface Clues {
  /** When the first operation of the proof had ended, and when the last had. */
  readonly proof: { readonly fromNs: number; readonly toNs: number };
  /** For each fault of the schedule; null if it never began. */
  readonly periods: readonly ({ readonly fromNs: number; readonly toNs: number } | null)[];
  /** The likeliest cause comes first. */
  readonly suspects: readonly ScheduledFault[];
  /** The operations of the proof, and all that are on its keys. */
  readonly core: readonly number[];
  readonly onSameKeys: readonly number[];
}

/** Undefined unless the trial has an anomaly. */
export function cluesOf(
  { schedule }: CompleteSpec,
  { verdict, recording, faults, drive }: SimulatedTrial,
): Clues | undefined {
  const [anomaly] = verdict.anomalies;
  if (anomaly === undefined) return undefined;
  const { operations } = recording;
  const { performed = [], ordealBeganAt: beganAt = 0 } = drive ?? {};
  const core = anomaly.core.flatMap((index) => operations[index] ?? []);
  const moments = [anomaly.at, ...core.map(({ completedAt, invokedAt }) => completedAt ?? invokedAt)];
  const ofWorkload = operations.filter(({ invokedAt }) => invokedAt >= beganAt).slice(0, performed.length);
  const keys = new Set(core.map(({ key }) => key));
  return {
    proof: { fromNs: Math.min(...moments) - beganAt, toNs: Math.max(...moments) - beganAt },
    periods: schedule.map(({ durationNs }, index) => {
      const record = faults.find((one) => one.index === index);
      if (record === undefined) return null;
      return { fromNs: record.startedAt - beganAt, toNs: (record.endedAt ?? record.startedAt + durationNs) - beganAt };
    }),
    suspects: suspectsOf(schedule, faults, [anomaly], operations),
    core: ofWorkload.flatMap((operation, at) => (core.includes(operation) ? at : [])),
    onSameKeys: ofWorkload.flatMap(({ key }, at) => (keys.has(key) ? at : [])),
  };
}
