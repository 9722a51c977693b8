/**
 * A transaction that timed out took effect as a whole or not at all. So once one step has an event, the others are due.
 * Its steps need not share a revision, and it has no end. A missing event may thus still come, and proves no violation.
 */

import { groupByKey } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import type { Change } from './changes.ts';
import { type Feed, findEntryAfter, findEntryBefore, rankAbove, reconstructFeed } from './feed.ts';
import { describeChange } from './findings.ts';
import { findUnexplainedDelete } from './order.ts';

/**
 * Says why the history cannot pass, or returns null. A transaction may span ranges, so this takes all at once.
 * @param changes those of the keys in watched ranges
 */
export function whyPartlyDelivered(changes: readonly Change[], watches: readonly Operation[]): string | null {
  const timedOut = changes.filter(({ outcome }) => outcome === 'info');
  const stepsByIndex = Map.groupBy(timedOut, ({ index }) => index);
  if (stepsByIndex.size === timedOut.length) return null;
  const feed = reconstructFeed(() => true, changes, watches);
  if (!('entries' in feed)) return UNDECIDED;
  const lacksEvent = createEventTest(feed);
  let missing: Change | undefined;
  const isWhole = (step: Change, revision: number): boolean => {
    const other = stepsByIndex.get(step.index)?.find((other) => other !== step && lacksEvent(other, revision));
    missing = other ?? missing;
    return other === undefined;
  };
  const mayCause: Feed['mayCause'] = (call, entry) => feed.mayCause(call, entry) && isWhole(call, entry.revision);
  const areAllWhole =
    feed.entries.every(({ write, revision }) => write === null || isWhole(write, revision)) &&
    findUnexplainedDelete({ ...feed, mayCause }) === null;
  if (areAllWhole) return null;
  if (missing === undefined) return UNDECIDED;
  const change = describeChange({ key: missing.key, value: missing.f === 'write' ? missing.value : null });
  return `a transaction that timed out was delivered only in part, without ${change}: if each range was watched to its end, the store lost that event`;
}

const UNDECIDED =
  'the ranges do not share one order of revisions, so a transaction that timed out may have been delivered only in part';

/** Returns a function that tells whether a step lacks the event that it needs if it took effect at this revision. */
function createEventTest(feed: Feed): (step: Change, revision: number) => boolean {
  const placed = new Set(feed.entries.map(({ write }) => write));
  const entriesByKey = groupByKey(feed.entries);
  const unplacedByKey = groupByKey(feed.unplacedWrites);
  return (step, revision) => {
    if (step.f === 'write') return !placed.has(step);
    const entries = entriesByKey.get(step.key) ?? [];
    const rank = rankAbove(entries, revision - 1);
    if (entries[rank]?.revision === revision) return false;
    const previous = entries[rank - 1];
    const mayLieBetween = (write: Change): boolean =>
      (findEntryBefore(feed, write)?.revision ?? 0) < revision &&
      (findEntryAfter(feed, write)?.revision ?? Infinity) > (previous?.revision ?? 0);
    // The delete of a missing key needs no event.
    return Boolean(previous?.write) || (unplacedByKey.get(step.key) ?? []).some(mayLieBetween);
  };
}
