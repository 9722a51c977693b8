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
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at] as Operation;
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
  for (const ofKey of byKey.values()) overlappingPairs += overlaps(ofKey);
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
function overlaps(operations: Operation[]): number {
  const invokedAt = (at: number): number => (operations[at] as Operation).invokedAt;
  let pairs = 0;
  for (let at = 0; at < operations.length; at++) {
    // Operations are nearly always in order already.
    if (at > 0 && invokedAt(at) < invokedAt(at - 1))
      return overlaps(operations.sort((a, b) => a.invokedAt - b.invokedAt));
    const end = (operations[at] as Operation).completedAt as number;
    let last = at;
    let step = 8;
    for (; last + step < operations.length && invokedAt(last + step) <= end; step *= 2) last += step;
    for (step >>= 1; step > 0; step >>= 1)
      if (last + step < operations.length && invokedAt(last + step) <= end) last += step;
    pairs += last - at;
  }
  return pairs;
}
