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

/**
 * `firstReturn` and `lastCall` range over a value's operations, so the value is surely present between them. A gap is
 * free if no value is. A witness lists operations that no order explains.
 */
export const findBagOrder: OrderFinder = (spans, valueIds, emptyReads) => {
  const { calls, firstReturn, lastCall, timeline } = spans;
  const nextFreeGap = findFreeGaps(spans, valueIds);
  const placed: Placement[] = [];
  for (const index of emptyReads) {
    const from = calls[index]! + 1;
    const to = timeline.returns[index]!;
    if (nextFreeGap[from]! > to)
      return {
        witness: [index, ...findCoveringValues(spans, valueIds, from, to).flatMap((id) => operationsOf(spans, id))],
      };
    placed.push({ index, gap: nextFreeGap[from]! + EMPTY });
  }
  for (const id of valueIds) {
    let gap = Math.min(firstReturn[id]!, lastCall[id]! + 1) + COMING;
    for (const index of operationsOf(spans, id)) {
      gap = Math.max(gap, calls[index]! + 1 + LEAVING);
      placed.push({ index, gap });
    }
  }
  return { order: placed.sort((a, b) => a.gap - b.gap).map(({ index }) => index) };
};
