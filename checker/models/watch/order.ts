/** Checks that each watch delivers by rising revision, and that revisions agree with the times of the changes. */

import { feedItemsOf, isFeedEvent, startRevisionOf } from '../../../history/declarations/watches.ts';
import { groupByKey } from '../../../history/lists.ts';
import { endTimeOf, isAfter, type Operation } from '../../../history/operation.ts';
import type { Finding } from '../user/user-model.ts';
import { type Change, revisionOf } from './changes.ts';
import { type Feed, type FeedEntry, findEntryAfter, knownSince, latestEffectOf, rankAbove, witnessOf } from './feed.ts';
import { buildWatchFinding, type FeedChange } from './findings.ts';

/** An event that a progress notification of the same answer overtook is left to `findSkippedEvents`. */
export function findReorderedEvent(watch: Operation): Finding | null {
  let position = startRevisionOf(watch);
  /** The keys that this answer has had at that position. */
  let keys: string[] = [];
  for (const item of feedItemsOf(watch.result)) {
    if (!isFeedEvent(item)) continue;
    const [revision, , value] = item;
    const key = String(item[1]);
    if (revision > position) keys = [key];
    else if (revision === position && keys.length > 0 && !keys.includes(key)) keys.push(key);
    else return buildWatchFinding('reordered-event', { read: watch }, { key, value }, { revision, position });
    position = revision;
  }
  return null;
}

export function findReorderedChange({ entries, firstKnownFrom }: Feed): Finding | null {
  for (const [rank, { write, revision, shownBy }] of entries.entries()) {
    const higher = firstKnownFrom[rank + 1];
    if (write === null || higher === undefined || knownSince(higher) >= write.invokedAt) continue;
    const roles = { read: write, other: witnessOf(higher) };
    const facts = { revision, otherRevision: higher.revision };
    return buildWatchFinding('reordered-changes', roles, higher, facts, [shownBy, higher.shownBy]);
  }
  return null;
}

/**
 * A delete that found no key returns the store's revision of that moment. So it may repeat an earlier change's
 * revision, but its revision is never lower, and every later change has a higher one.
 */
export function findReorderedDelete(feed: Feed): Finding | null {
  const numbered = feed.deletes.filter((call) => revisionOf(call) !== null);
  const report = (
    read: Change,
    revision: number,
    other: Operation,
    change: FeedChange,
    otherRevision: number,
    premises: Operation[] = [],
  ) => buildWatchFinding('reordered-changes', { read, other }, change, { revision, otherRevision }, premises);
  let firstEnded: Change | undefined;
  for (const call of numbered.sort(
    (a, b) => Number(revisionOf(b)) - Number(revisionOf(a)) || b.invokedAt - a.invokedAt,
  )) {
    const revision = revisionOf(call) as number;
    const higher = feed.firstKnownFrom[rankAbove(feed.entries, revision)];
    if (higher !== undefined && knownSince(higher) < call.invokedAt)
      return report(call, revision, witnessOf(higher), higher, higher.revision, [higher.shownBy]);
    if (firstEnded !== undefined && isAfter(call, firstEnded))
      return report(call, revision, firstEnded, firstEnded, revisionOf(firstEnded) as number);
    const later = findEntryAfter(feed, call);
    if (later?.cause && later.revision <= revision)
      return report(later.cause, later.revision, call, call, revision, [later.shownBy]);
    if (firstEnded === undefined || endTimeOf(call) < endTimeOf(firstEnded)) firstEnded = call;
  }
  return null;
}

/**
 * Each delete event needs a delete of its own that ran at the right time. The time windows of a key's events move only
 * forwards, so it is safe to give each event the fitting delete that ends first, or one that fits no other.
 */
export function findUnexplainedDelete({
  entries,
  deletes,
  firstKnownFrom,
  lastBeginUpTo,
  mayCause,
}: Feed): Finding | null {
  const notBegun = groupByKey(deletes.toSorted((a, b) => b.invokedAt - a.invokedAt));
  const begun = new Map<string, Operation[]>();
  const previous = new Map<string, FeedEntry>();
  for (const [rank, entry] of entries.entries()) {
    const { key, write, revision, shownBy } = entry;
    if (write !== null) continue;
    const higher = firstKnownFrom[rank] as FeedEntry;
    const earliest = lastBeginUpTo[rank] as number;
    const waiting = notBegun.get(key) ?? [];
    const candidates = begun.get(key) ?? [];
    while ((waiting.at(-1)?.invokedAt ?? Infinity) <= knownSince(higher)) candidates.push(waiting.pop() as Operation);
    const running = candidates.filter((call) => latestEffectOf(call) >= earliest);
    const fitting = running.filter((call) => mayCause(call, entry));
    if (fitting.length === 0) {
      const lower = entries.find((other) => other.cause?.invokedAt === earliest);
      const premises = [higher, lower, previous.get(key)].flatMap((other) => other?.shownBy ?? []);
      const why = 'no delete of that key can have caused it at that point';
      return buildWatchFinding('unexplained-event', { read: shownBy }, entry, { revision, why }, premises);
    }
    const chosen =
      fitting.find((call) => revisionOf(call) !== null) ??
      fitting.reduce((first, call) => (latestEffectOf(call) < latestEffectOf(first) ? call : first));
    begun.set(key, running.toSpliced(running.indexOf(chosen), 1));
    previous.set(key, entry);
  }
  return null;
}
