/** Statistics of a history, for the verdict and for deciding whether the history is vacuous. */

import { FAIL, type History, OK, OperationColumns } from '../history/columns.ts';
import type { CheckStatistics } from './verdict.ts';

export type HistoryCounts = Omit<CheckStatistics, 'concurrencyMax' | 'steps' | 'ms'>;

export function countHistory(history: History): HistoryCounts {
  const { length, outcome, invokedAt, completedAt, byKey } = OperationColumns.of(history);
  const starts = new Float64Array(length);
  let ok = 0;
  let fail = 0;
  let overlappingPairs = 0;
  for (const positions of byKey) {
    // From the last operation to the first, so that `starts` holds the later invocations in descending order.
    let later = 0;
    for (let at = positions.length - 1; at >= 0; at--) {
      const position = positions[at] as number;
      if (outcome[position] === FAIL) fail++;
      if (outcome[position] !== OK) continue;
      ok++;
      if (Number.isNaN(completedAt[position])) continue;
      overlappingPairs += countStartsUntil(completedAt[position] as number, starts, later);
      starts[later++] = invokedAt[position] as number;
    }
  }
  return { operations: length, ok, fail, info: length - ok - fail, keys: byKey.length, overlappingPairs };
}

/** An exponential search from the end of the first `length` starts, which descend. */
function countStartsUntil(end: number, starts: Float64Array, length: number): number {
  let count = 0;
  let step = 1;
  for (; count + step <= length && (starts[length - count - step] as number) <= end; step *= 2) count += step;
  for (step >>= 1; step > 0; step >>= 1)
    if (count + step <= length && (starts[length - count - step] as number) <= end) count += step;
  return count;
}
