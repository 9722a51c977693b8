/** Statistics of a history, for the verdict and for deciding whether the history is vacuous. */

import type { Operation } from '../history/operation.ts';
import type { CheckStatistics } from './verdict.ts';

export type HistoryCounts = Omit<CheckStatistics, 'concurrencyMax' | 'steps' | 'ms'>;

export function countHistory(operations: readonly Operation[]): HistoryCounts {
  let ok = 0;
  let fail = 0;
  const byKey = new Map<string | null, Operation[]>();
  let lastKey: string | null | undefined;
  let completed: Operation[] = [];
  for (let index = 0; index < operations.length; index++) {
    const operation = operations[index] as Operation;
    const { key, outcome, completedAt } = operation;
    if (key !== lastKey) {
      completed = byKey.get(key) ?? [];
      if (completed.length === 0) byKey.set(key, completed);
      lastKey = key;
    }
    if (outcome === 'fail') fail++;
    if (outcome !== 'ok') continue;
    ok++;
    if (completedAt !== null) completed.push(operation);
  }
  let overlappingPairs = 0;
  for (const keyOperations of byKey.values()) overlappingPairs += countOverlappingPairs(keyOperations);
  return {
    operations: operations.length,
    ok,
    fail,
    info: operations.length - ok - fail,
    keys: byKey.size,
    overlappingPairs,
  };
}

/** Each operation overlaps the later ones that were invoked before it completed. An exponential search counts them. */
function countOverlappingPairs(operations: Operation[]): number {
  const invokedAt = (index: number): number => (operations[index] as Operation).invokedAt;
  let pairs = 0;
  for (let index = 0; index < operations.length; index++) {
    // Operations are nearly always in order already.
    if (index > 0 && invokedAt(index) < invokedAt(index - 1))
      return countOverlappingPairs(operations.sort((a, b) => a.invokedAt - b.invokedAt));
    const end = (operations[index] as Operation).completedAt as number;
    let last = index;
    let step = 8;
    for (; last + step < operations.length && invokedAt(last + step) <= end; step *= 2) last += step;
    for (step >>= 1; step > 0; step >>= 1)
      if (last + step < operations.length && invokedAt(last + step) <= end) last += step;
    pairs += last - index;
  }
  return pairs;
}
