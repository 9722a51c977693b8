/** Statistics of a history, for the verdict and for deciding whether the history is vacuous. */

import { FAIL, type History, OK, OperationColumns, sortPositions } from '../history/columns.ts';
import type { CheckStatistics } from './verdict.ts';

export type HistoryCounts = Omit<CheckStatistics, 'concurrencyMax' | 'steps' | 'ms'>;

export function countHistory(history: History): HistoryCounts {
  const columns = OperationColumns.of(history);
  const { length, outcome, completedAt, byInvocation } = columns;
  const completed = new Int32Array(length);
  let completedCount = 0;
  let ok = 0;
  let fail = 0;
  for (let at = 0; at < length; at++) {
    const position = byInvocation[at] as number;
    if (outcome[position] === FAIL) fail++;
    if (outcome[position] !== OK) continue;
    ok++;
    if (!Number.isNaN(completedAt[position])) completed[completedCount++] = position;
  }
  const overlappingPairs = countOverlappingPairs(columns, completed.subarray(0, completedCount));
  return { operations: length, ok, fail, info: length - ok - fail, keys: columns.keys.names.length, overlappingPairs };
}

/** An operation overlaps those of its key that are open when it is invoked. */
function countOverlappingPairs({ key, keys, invokedAt, completedAt }: OperationColumns, byStart: Int32Array): number {
  const byEnd = sortPositions(byStart.slice(), completedAt);
  const openByKey = new Int32Array(keys.names.length);
  let pairs = 0;
  for (let started = 0, ended = 0; started < byStart.length; started++) {
    const position = byStart[started] as number;
    while (ended < started && (completedAt[byEnd[ended] as number] as number) < (invokedAt[position] as number))
      (openByKey[key[byEnd[ended++] as number] as number] as number)--;
    pairs += (openByKey[key[position] as number] as number)++;
  }
  return pairs;
}
