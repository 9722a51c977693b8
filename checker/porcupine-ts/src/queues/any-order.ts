/**
 * Collections that give out their values in any order, where every value is put once. Only an answer that found nothing
 * can be wrong, so each value stays for as short a time as it can. See spans.ts for gaps.
 */

import type { OrderOf } from './intervals.ts';
import { coveringValues, freeGaps, operationsOf, type Placed } from './spans.ts';

/** Within a gap, older values leave first, and new ones come last. In between, the collection is empty. */
const LEAVING = 0;
const EMPTY = 0.25;
const COMING = 0.5;

export const anyOrder: OrderOf = (spans, ids, empties) => {
  const { calls, first, last, timeline } = spans;
  const free = freeGaps(spans, ids);
  const placed: Placed[] = [];
  for (const index of empties) {
    const from = calls[index]! + 1;
    const to = timeline.returns[index]!;
    if (free[from]! > to)
      return { witness: [index, ...coveringValues(spans, ids, from, to).flatMap((id) => operationsOf(spans, id))] };
    placed.push({ index, gap: free[from]! + EMPTY });
  }
  for (const id of ids) {
    let gap = Math.min(first[id]!, last[id]! + 1) + COMING;
    for (const index of operationsOf(spans, id)) {
      gap = Math.max(gap, calls[index]! + 1 + LEAVING);
      placed.push({ index, gap });
    }
  }
  return { order: placed.sort((a, b) => a.gap - b.gap).map(({ index }) => index) };
};
