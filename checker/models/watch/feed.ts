/**
 * Reconstructs the feed of one range from the events of all watchers, and the revisions that writes returned. A change
 * that nobody has placed still has bounds, because revisions rise with real time.
 */

import { isInRange, type KeyRange } from '../../../history/declarations/keys-and-values.ts';
import { type FeedEvent, feedItemsOf, isFeedEvent, writtenRevisionOf } from '../../../history/declarations/watches.ts';
import { countLeading, groupByKey, pushToGroup } from '../../../history/lists.ts';
import { endTimeOf, isAfter, type Json, type Operation } from '../../../history/operation.ts';
import { toMapKey } from '../../explain/detection.ts';
import { createOperationError, shortJson } from '../history-model.ts';
import type { Finding } from '../user/user-model.ts';
import { buildWatchFinding, describeChange } from './findings.ts';

export interface FeedEntry {
  readonly revision: number;
  readonly key: string;
  readonly value: Json;
  /** Null for a delete, because deletes of one key cannot be told apart. */
  readonly write: Operation | null;
  /** The write, or the first to begin of the deletes that may have caused the event. */
  cause: Operation | null;
  /** The operation that was the first to end with this revision in its answer. */
  shownBy: Operation;
  isDelivered: boolean;
}

export interface Feed {
  /** By rising revision. */
  readonly entries: readonly FeedEntry[];
  /** The acknowledged writes that have no entry. */
  readonly unplacedWrites: readonly Operation[];
  /** The deletes that may have taken effect. */
  readonly deletes: readonly Operation[];
  /** For each rank, the entry from there on that was the first known to have taken effect. */
  readonly firstKnownFrom: readonly FeedEntry[];
  /** For each rank, a time by which some entry from there on had taken effect. */
  readonly firstDoneFrom: readonly number[];
  /** For each rank, when the last cause up to there began. */
  readonly lastBeginUpTo: readonly number[];
}

/** The first operation whose end proves that the entry's change had taken effect. */
export const witnessOf = ({ write, shownBy }: FeedEntry): Operation =>
  write?.outcome === 'ok' && endTimeOf(write) <= endTimeOf(shownBy) ? write : shownBy;

export const latestEffectOf = (change: Operation): number => (change.outcome === 'ok' ? endTimeOf(change) : Infinity);

export const knownSince = (entry: FeedEntry): number => endTimeOf(witnessOf(entry));

/** The highest entry that had taken effect before the change began. */
export const findEntryBefore = ({ entries, firstDoneFrom }: Feed, change: Operation): FeedEntry | undefined =>
  entries[countLeading(firstDoneFrom, (doneAt) => doneAt < change.invokedAt) - 1];

/** The lowest entry whose cause began after the change was acknowledged. */
export const findEntryAfter = ({ entries, lastBeginUpTo }: Feed, change: Operation): FeedEntry | undefined =>
  entries[countLeading(lastBeginUpTo, (beganAt) => beganAt <= endTimeOf(change))];

/** The rank of the first entry above this revision. */
export const rankAbove = (entries: readonly FeedEntry[], revision: number): number =>
  countLeading(entries, (entry) => entry.revision <= revision);

/** The latest entry of each write, in any range. Ranges that overlap must agree on its revision. */
export type PlacedWrites = Map<Operation, FeedEntry>;

/** Returns the first contradiction if the answers do not fit one feed. */
export function reconstructFeed(
  range: KeyRange,
  changes: readonly Operation[],
  watches: readonly Operation[],
  placedWrites: PlacedWrites,
): Feed | Finding {
  const writes = changes.filter(({ f }) => f === 'write');
  const builder = new FeedBuilder(range, writes, placedWrites);
  for (const write of writes) {
    const revision = write.outcome === 'ok' ? writtenRevisionOf(write.result) : null;
    const conflict = revision === null ? null : builder.add(write, [revision, write.key as string, write.value]);
    if (conflict !== null) return conflict;
  }
  for (const watch of watches)
    for (const item of feedItemsOf(watch.result)) {
      const conflict = isFeedEvent(item) ? builder.add(watch, item) : null;
      if (conflict !== null) return conflict;
    }
  const entries = [...builder.byRevision.values()].sort((a, b) => a.revision - b.revision);
  const deletes = changes.filter(({ f, outcome }) => f === 'delete' && outcome !== 'fail');
  return {
    entries,
    unplacedWrites: writes.filter((write) => write.outcome === 'ok' && !builder.byWrite.has(write)),
    deletes,
    firstKnownFrom: findEarliestFromEach(entries, knownSince),
    firstDoneFrom: findEarliestFromEach(listDoneTimes(entries, deletes), (doneAt) => doneAt),
    lastBeginUpTo: assignCauses(entries, deletes),
  };
}

/** For each position, the earliest item from there on. */
function findEarliestFromEach<Item>(items: readonly Item[], timeOf: (item: Item) => number): Item[] {
  let earliest = items.at(-1) as Item;
  return items
    .toReversed()
    .map((item) => {
      if (timeOf(item) < timeOf(earliest)) earliest = item;
      return earliest;
    })
    .reverse();
}

/** A delete event has also taken effect once every delete that may have caused it has ended. */
function listDoneTimes(entries: readonly FeedEntry[], deletes: readonly Operation[]): number[] {
  const ended = new Map<string | null, { readonly invokedAt: number; readonly allEndedAt: number }[]>();
  for (const call of deletes.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    const allEndedAt = Math.max(ended.get(call.key)?.at(-1)?.allEndedAt ?? -Infinity, latestEffectOf(call));
    pushToGroup(ended, call.key, { invokedAt: call.invokedAt, allEndedAt });
  }
  return entries.map((entry) => {
    const calls = entry.write === null ? (ended.get(entry.key) ?? []) : [];
    const last = calls[countLeading(calls, ({ invokedAt }) => invokedAt <= knownSince(entry)) - 1];
    return Math.min(knownSince(entry), last?.allEndedAt ?? Infinity);
  });
}

/** Sets the cause of each delete event. Returns `lastBeginUpTo`. */
function assignCauses(entries: readonly FeedEntry[], deletes: readonly Operation[]): number[] {
  const latestFirst = groupByKey(deletes.toSorted((a, b) => b.invokedAt - a.invokedAt));
  let lastBegin = -Infinity;
  return entries.map((entry) => {
    const candidates = entry.write === null ? (latestFirst.get(entry.key) ?? []) : [];
    while (candidates.length > 0 && latestEffectOf(candidates.at(-1) as Operation) < lastBegin) candidates.pop();
    entry.cause = entry.write ?? candidates.at(-1) ?? null;
    lastBegin = Math.max(lastBegin, entry.cause?.invokedAt ?? -Infinity);
    return lastBegin;
  });
}

class FeedBuilder {
  readonly byRevision = new Map<number, FeedEntry>();
  readonly byWrite = new Map<Operation, FeedEntry>();
  readonly #range: KeyRange;
  readonly #writesByKey = new Map<string | null, Map<Json, Operation>>();

  readonly #placedWrites: PlacedWrites;

  constructor(range: KeyRange, writes: readonly Operation[], placedWrites: PlacedWrites) {
    this.#placedWrites = placedWrites;
    this.#range = range;
    for (const write of writes) {
      const byValue = this.#writesByKey.get(write.key) ?? new Map<Json, Operation>();
      this.#writesByKey.set(write.key, byValue);
      const earlier = byValue.get(toMapKey(write.value));
      if (earlier === undefined || earlier.outcome === 'fail') byValue.set(toMapKey(write.value), write);
      else if (write.outcome !== 'fail')
        throw createOperationError(write, `repeats ${shortJson(write.value)}`, 'values that are unique per key');
    }
  }

  /** Records that the answer of `read` has this event. */
  add(read: Operation, [revision, key, value]: FeedEvent): Finding | null {
    const write = value === null ? null : this.#writesByKey.get(key)?.get(toMapKey(value));
    const why = this.#whyUnexplained(read, key, write);
    if (why !== null)
      return buildWatchFinding('unexplained-event', { read, other: write ?? read }, { key, value }, { revision, why });
    let entry = this.byRevision.get(revision);
    if (entry === undefined) {
      const twin = write && this.#placedWrites.get(write);
      if (twin && twin.revision !== revision) {
        const facts = { revision, otherRevision: twin.revision };
        return buildWatchFinding('duplicate-event', { read, other: twin.shownBy }, twin, facts);
      }
      entry = { revision, key, value, write: write ?? null, cause: null, shownBy: read, isDelivered: false };
      this.byRevision.set(revision, entry);
      if (write) for (const entries of [this.byWrite, this.#placedWrites]) entries.set(write, entry);
    }
    if (entry.key !== key || entry.write !== write) {
      const facts = { revision, rival: describeChange(entry) };
      return buildWatchFinding('revision-conflict', { read, other: entry.shownBy }, { key, value }, facts);
    }
    if (endTimeOf(read) < endTimeOf(entry.shownBy)) entry.shownBy = read;
    entry.isDelivered ||= read !== write;
    return null;
  }

  #whyUnexplained(read: Operation, key: string, write: Operation | null | undefined): string | null {
    if (!isInRange(key, this.#range)) return 'that key is outside its range';
    if (write === undefined) return 'nobody wrote that value to that key';
    if (write?.outcome === 'fail') return 'that write failed';
    return write !== null && isAfter(write, read) ? 'that write began only later' : null;
  }
}
