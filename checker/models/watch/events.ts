/** Collects the events of all watches by key, because ranges that overlap must agree on them. */

import type { KeyComparator } from '../../../history/declarations/key-order.ts';
import { isInRange, type KeyRange, rangeOf } from '../../../history/declarations/keys-and-values.ts';
import { type FeedEvent, feedItemsOf, isFeedEvent } from '../../../history/declarations/watches.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';

export interface DeliveredEvent {
  readonly event: FeedEvent;
  /** The first to end of the watches that delivered it. */
  readonly watch: Operation;
}

/** If any two ranges overlap, so do two that are neighbours by their first keys. */
export const haveOverlap = (ranges: readonly KeyRange[], compare: KeyComparator): boolean =>
  ranges
    .toSorted((a, b) => compare(a.from, b.from))
    .some(({ to }, at, sorted) => {
      const next = sorted[at + 1];
      return next !== undefined && (to === null || compare(next.from, to) < 0);
    });

/** By key, and then by revision. Leaves out an event that lies outside the range of its watch. */
export function indexEvents(
  watches: readonly Operation[],
  compare: KeyComparator,
): ReadonlyMap<string, ReadonlyMap<number, DeliveredEvent>> {
  const byKey = new Map<string, Map<number, DeliveredEvent>>();
  for (const watch of watches) {
    const range = rangeOf(watch) as KeyRange;
    for (const event of feedItemsOf(watch.result).filter(isFeedEvent)) {
      const key = String(event[1]);
      if (!isInRange(key, range, compare)) continue;
      const byRevision = byKey.getOrInsertComputed(key, () => new Map());
      const known = byRevision.get(event[0]);
      if (known === undefined || endTimeOf(watch) < endTimeOf(known.watch)) byRevision.set(event[0], { event, watch });
    }
  }
  return byKey;
}
