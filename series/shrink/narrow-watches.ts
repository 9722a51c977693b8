/**
 * One answer of a watch may hold thousands of events, and a core needs the write behind each. A part of the answer
 * claims less than the whole, so the core of a gap can keep only the events around it.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { feedItemsOf, isWatch, startRevisionOf } from '../../history/declarations/watches.ts';
import type { Operation } from '../../history/operation.ts';

/** Limits each watch to the revisions from the skipped one to the next delivered one. Null for other anomalies. */
export function narrowWatchesToGap({ shape, facts }: Anomaly, operations: readonly Operation[]): Operation[] | null {
  const { revision, next } = facts;
  if (shape !== 'skipped-event' || typeof revision !== 'number' || typeof next !== 'number') return null;
  return operations.map((call) => {
    if (!isWatch(call) || !Array.isArray(call.value) || !Array.isArray(call.result)) return call;
    return {
      ...call,
      value: call.value.with(1, Math.max(startRevisionOf(call), revision - 1)),
      result: feedItemsOf(call.result).filter(([at]) => at >= revision && at <= next),
    };
  });
}
