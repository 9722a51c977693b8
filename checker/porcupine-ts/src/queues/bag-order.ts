/**
 * Linearizes the history of a bag: a collection that gives out its values in any order, each of which is put once. Only
 * a take or peek that found nothing can then be wrong, so each value stays for as short a time as it can. A gap is the
 * instant between two consecutive events (see spans.ts).
 */

import type { OrderFinder } from './intervals.ts';
import { findCoveringValues, findFreeGaps, operationsOf, type Placement } from './spans.ts';

/**
 * Fractions that order the operations within a gap: older values leave first, and new ones come last. In between, the
 * collection is empty.
 */
const LEAVING = 0;
const EMPTY = 0.25;
const COMING = 0.5;

export const findBagOrder: OrderFinder = (spans, ids, empties) => {
  const { calls, firstReturn, lastCall, timeline } = spans;
  const nextFreeGap = findFreeGaps(spans, ids);
  const placed: Placement[] = [];
  for (const index of empties) {
    const from = calls[index]! + 1;
    const to = timeline.returns[index]!;
    if (nextFreeGap[from]! > to)
      return { witness: [index, ...findCoveringValues(spans, ids, from, to).flatMap((id) => operationsOf(spans, id))] };
    placed.push({ index, gap: nextFreeGap[from]! + EMPTY });
  }
  for (const id of ids) {
    let gap = Math.min(firstReturn[id]!, lastCall[id]! + 1) + COMING;
    for (const index of operationsOf(spans, id)) {
      gap = Math.max(gap, calls[index]! + 1 + LEAVING);
      placed.push({ index, gap });
    }
  }
  return { order: placed.sort((a, b) => a.gap - b.gap).map(({ index }) => index) };
};
