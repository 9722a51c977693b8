/** Statistics of a history, for the verdict and for deciding whether the history is vacuous. */

import type { Operation } from '../history/operation.ts';

export interface HistoryCounts {
  readonly operations: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly keys: number;
  /** Pairs of concurrent ok operations on the same key. */
  readonly overlappingPairs: number;
}

export function countHistory(operations: readonly Operation[]): HistoryCounts {
  let [ok, fail] = [0, 0];
  const byKey = new Map<string | null, Times>();
  for (const { key, outcome, invokedAt, completedAt } of operations) {
    let times = byKey.get(key);
    if (times === undefined) {
      times = { calls: [], returns: [] };
      byKey.set(key, times);
    }
    if (outcome === 'fail') fail++;
    if (outcome !== 'ok') continue;
    ok++;
    if (completedAt === null) continue;
    times.calls.push(invokedAt);
    times.returns.push(completedAt);
  }
  let overlappingPairs = 0;
  for (const times of byKey.values()) overlappingPairs += overlaps(times);
  return {
    operations: operations.length,
    ok,
    fail,
    info: operations.length - ok - fail,
    keys: byKey.size,
    overlappingPairs,
  };
}

interface Times {
  readonly calls: number[];
  readonly returns: number[];
}

/** Each invocation overlaps those invoked before it that were not completed yet. */
function overlaps(times: Times): number {
  const [calls, returns] = [sorted(times.calls), sorted(times.returns)];
  let pairs = 0;
  let returned = 0;
  for (let before = 0; before < calls.length; before++) {
    while (returned < returns.length && (returns[returned] as number) < (calls[before] as number)) returned++;
    pairs += before - returned;
  }
  return pairs;
}

/** Calls are usually in order already. Typed arrays sort a million numbers ten times as fast as plain ones. */
function sorted(times: readonly number[]): ArrayLike<number> {
  for (let at = 1; at < times.length; at++)
    if ((times[at] as number) < (times[at - 1] as number)) return new Float64Array(times).sort();
  return times;
}
