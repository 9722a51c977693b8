/** Checks that each watch delivers by rising revision, and that revisions agree with the times of the changes. */

import { feedItemsOf, isFeedEvent, startRevisionOf } from '../../../history/declarations/watches.ts';
import { groupByKey } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import type { Finding } from '../user/user-model.ts';
import { type Feed, type FeedEntry, knownSince, latestEffectOf, witnessOf } from './feed.ts';
import { buildWatchFinding } from './findings.ts';

/** An event that a progress notification of the same answer overtook is left to `findSkippedEvents`. */
export function findReorderedEvent(watch: Operation): Finding | null {
  let position = startRevisionOf(watch);
  for (const item of feedItemsOf(watch.result)) {
    if (!isFeedEvent(item)) continue;
    const [revision, key, value] = item;
    if (revision <= position)
      return buildWatchFinding('reordered-event', { read: watch }, { key, value }, { revision, position });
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
 * Each delete event needs a delete of its own that ran at the right time. The time windows of a key's events move only
 * forwards, so it is safe to give each event the fitting delete that ends first.
 */
export function findUnexplainedDelete({ entries, deletes, firstKnownFrom, lastBeginUpTo }: Feed): Finding | null {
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
    const fitting = candidates.filter((call) => latestEffectOf(call) >= earliest);
    if (fitting.length === 0) {
      const lower = entries.find((other) => other.cause?.invokedAt === earliest);
      const premises = [higher, lower, previous.get(key)].flatMap((other) => other?.shownBy ?? []);
      const why = 'no delete of that key can have caused it at that point';
      return buildWatchFinding('unexplained-event', { read: shownBy }, entry, { revision, why }, premises);
    }
    const chosen = fitting.reduce((first, call) => (latestEffectOf(call) < latestEffectOf(first) ? call : first));
    begun.set(key, fitting.toSpliced(fitting.indexOf(chosen), 1));
    previous.set(key, entry);
  }
  return null;
}
