/**
 * A delete of a missing key has no event. But a value that was written before a delete is gone when that delete ends,
 * so an event is due: its own, or that of another delete in between.
 */

import { feedItemsOf, isFeedEvent } from '../../../history/declarations/watches.ts';
import { countLeading, groupByKey } from '../../../history/lists.ts';
import { endTimeOf, isAfter, type Operation } from '../../../history/operation.ts';
import type { Finding } from '../user/user-model.ts';
import { areOneTransaction, type Change, revisionOf } from './changes.ts';
import {
  buildConflict,
  type Feed,
  type FeedEntry,
  findEntryAfter,
  findEntryBefore,
  latestEffectOf,
  rankAbove,
} from './feed.ts';

/** The revisions above `from`, up to and including `to`. */
export interface RevisionSpan {
  readonly from: number;
  readonly to: number;
}

/** An acknowledged delete after `write`, with no known delete event in the span where one must lie. */
export interface DueDelete extends RevisionSpan {
  readonly call: Change;
  readonly write: Change;
  /** The write's entry, or else the highest one before it. */
  readonly lower: FeedEntry | undefined;
  /** The deletes of the key that may have taken effect. */
  readonly ofKey: readonly Change[];
}

export function* listDueDeletes(feed: Feed): Generator<DueDelete> {
  const entriesByKey = groupByKey(feed.entries);
  const unplacedByKey = groupByKey(feed.unplacedWrites);
  for (const [key, ofKey] of groupByKey(feed.deletes)) {
    const entries = entriesByKey.get(key) ?? [];
    const deleteEvents = entries.filter(({ write }) => write === null);
    const findUnplacedBefore = indexLatestBefore(unplacedByKey.get(key) ?? []);
    for (const call of ofKey.filter(({ outcome }) => outcome === 'ok')) {
      const { to } = spanOfDelete(feed, call);
      const placed = entries[rankAbove(entries, revisionOf(call) ?? findEntryBefore(feed, call)?.revision ?? 0) - 1];
      const unplaced = findUnplacedBefore(call);
      const earlier = [
        ...(placed?.write && !areOneTransaction(placed.write, call) ? [{ write: placed.write, lower: placed }] : []),
        ...(unplaced ? [{ write: unplaced, lower: findEntryBefore(feed, unplaced) }] : []),
      ];
      // The entry that ends the span of a delete without a revision is known to come later.
      const last = revisionOf(call) ?? to - 1;
      for (const { write, lower } of earlier) {
        const from = lower?.revision ?? 0;
        if (rankAbove(deleteEvents, last) <= rankAbove(deleteEvents, from))
          yield { call, write, lower, from, to, ofKey };
      }
    }
  }
}

/** Returns a function that finds, of the writes that ended before a call began, the one that began last. */
function indexLatestBefore(writes: readonly Change[]): (call: Change) => Change | undefined {
  const byEnd = writes.toSorted((a, b) => endTimeOf(a) - endTimeOf(b));
  let latest = byEnd[0] as Change;
  const latestUpTo = byEnd.map((write) => {
    if (write.invokedAt > latest.invokedAt) latest = write;
    return latest;
  });
  return (call) => latestUpTo[countLeading(byEnd, (write) => isAfter(call, write)) - 1];
}

/** Where the delete's own event lies, if it has one. */
export function spanOfDelete(feed: Feed, call: Change): RevisionSpan {
  const revision = revisionOf(call);
  if (revision !== null) return { from: revision - 1, to: revision };
  const after = call.outcome === 'ok' ? findEntryAfter(feed, call) : undefined;
  return { from: findEntryBefore(feed, call)?.revision ?? 0, to: after?.revision ?? Infinity };
}

/** The deletes that may have removed the written value, each with the span in which its event would lie. */
export function* listPossibleCauses(feed: Feed, due: DueDelete): Generator<RevisionSpan & { readonly cause: Change }> {
  for (const cause of due.ofKey) {
    if (latestEffectOf(cause) < due.write.invokedAt || isAfter(cause, due.call)) continue;
    const span = spanOfDelete(feed, cause);
    const from = Math.max(span.from, due.from);
    const to = Math.min(span.to, due.to);
    if (from < to) yield { cause, from, to };
  }
}

/** Finds two deletes of different transactions that both removed a value, and returned the same revision. */
export function findSharedRevision(feed: Feed, dueDeletes: readonly DueDelete[]): Finding | null {
  const numbered = dueDeletes.filter(({ call }) => revisionOf(call) !== null);
  for (const [revision, shared] of Map.groupBy(numbered, ({ to }) => to)) {
    const sure =
      shared.length < 2
        ? []
        : shared.filter((due) => [...listPossibleCauses(feed, due)].every(({ cause }) => cause === due.call));
    const [first] = sure;
    const second = first && sure.find(({ call }) => !areOneTransaction(call, first.call));
    if (first === undefined || second === undefined) continue;
    const describe = ({ call }: DueDelete) => ({ revision, key: String(call.key), value: null, shownBy: call });
    return buildConflict(describe(second), describe(first), [first.write, second.write]);
  }
  return null;
}

/**
 * The deletes of keys that nobody had written, with a revision that no event and no write has. Either a change outside
 * the history had that revision, or the key was loaded before the test and the delete's event is missing.
 */
export function listDoubtfulDeletes(changes: readonly Change[], watches: readonly Operation[]): Change[] {
  const numbered = changes.filter((change) => change.f === 'delete' && revisionOf(change) !== null);
  if (numbered.length === 0) return [];
  const writes = changes.filter(({ f, outcome }) => f === 'write' && outcome === 'ok');
  const explained = new Set(writes.map(revisionOf));
  for (const { result } of watches)
    for (const item of feedItemsOf(result)) if (isFeedEvent(item)) explained.add(item[0]);
  const firstWrites = new Map(
    writes.toSorted((a, b) => endTimeOf(b) - endTimeOf(a)).map((write) => [write.key, write]),
  );
  return numbered.filter((call) => {
    const write = firstWrites.get(call.key);
    return !explained.has(revisionOf(call)) && (write === undefined || !isAfter(call, write));
  });
}
