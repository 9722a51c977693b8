/**
 * Reconstructs the feed of one range from the events of all watchers, and the revisions that writes returned. A change
 * that nobody has placed still has bounds, because revisions rise with real time.
 */

import { type FeedEvent, feedItemsOf, isFeedEvent } from '../../../history/declarations/watches.ts';
import { countLeading, groupByKey } from '../../../history/lists.ts';
import { endTimeOf, isAfter, type Json, type Operation } from '../../../history/operation.ts';
import { toMapKey } from '../../explain/detection.ts';
import { createOperationError, shortJson } from '../history-model.ts';
import { isInitialWrite } from '../initial-values.ts';
import type { Finding } from '../user/user-model.ts';
import { areOneTransaction, type Change, revisionOf } from './changes.ts';
import type { DeliveredEvent } from './events.ts';
import { buildWatchFinding, describeChange } from './findings.ts';

export interface FeedEntry {
  readonly revision: number;
  readonly key: string;
  readonly value: Json;
  /** Null for a delete, because deletes of one key cannot be told apart. */
  readonly write: Change | null;
  /** The write, or the first to begin of the deletes that may have caused the event. */
  cause: Operation | null;
  /** The operation that was the first to end with this revision in its answer. */
  shownBy: Operation;
  /** Whether a watch of this range delivered it. */
  isDelivered: boolean;
}

export interface Feed {
  /** By rising revision. Only the changes of one transaction share one. */
  readonly entries: readonly FeedEntry[];
  /** The acknowledged writes that have no entry, also those of the initial values. */
  readonly unplacedWrites: readonly Change[];
  /** The deletes that may have taken effect. */
  readonly deletes: readonly Change[];
  /** Whether this delete of the entry's key fits its revision, and the other changes that have it. */
  mayCause(call: Change, entry: FeedEntry): boolean;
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

/**
 * Returns the first contradiction if the answers do not fit one feed.
 * @param deliveredAnywhere the events of the range's keys, also from the watches of other ranges
 */
export function reconstructFeed(
  isInRange: (key: string) => boolean,
  changes: readonly Change[],
  watches: readonly Operation[],
  deliveredAnywhere: readonly DeliveredEvent[] = [],
): Feed | Finding {
  const writes = changes.filter(({ f }) => f === 'write');
  const builder = new FeedBuilder(isInRange, writes);
  for (const write of writes) {
    const revision = revisionOf(write);
    const conflict = revision === null ? null : builder.add(write, [revision, write.key as string, write.value]);
    if (conflict !== null) return conflict;
  }
  for (const watch of watches)
    for (const item of feedItemsOf(watch.result)) {
      const conflict = isFeedEvent(item) ? builder.add(watch, item, true) : null;
      if (conflict !== null) return conflict;
    }
  for (const { watch, event } of deliveredAnywhere) {
    const conflict = builder.add(watch, event);
    if (conflict !== null) return conflict;
  }
  const entries = builder.entries.sort((a, b) => a.revision - b.revision);
  const deletes = changes.filter(({ f, outcome }) => f === 'delete' && outcome !== 'fail');
  const deletesByKey = groupByKey(deletes);
  const mayCause = (call: Change, { revision }: FeedEntry): boolean => {
    const shared = builder.byRevision.get(revision) ?? [];
    return (
      (revisionOf(call) ?? revision) === revision && (shared.length === 1 || explainsAll(call, shared, deletesByKey))
    );
  };
  for (const [first, ...others] of [...builder.byRevision.values()].filter(({ length }) => length > 1)) {
    const deletion = [first, ...others].find((entry) => entry?.write === null);
    if (deletion && !deletesByKey.get(deletion.key)?.some((call) => mayCause(call, deletion)))
      return buildConflict(deletion === first ? (others[0] as FeedEntry) : deletion, first as FeedEntry);
  }
  return {
    entries,
    unplacedWrites: writes.filter((write) => write.outcome === 'ok' && !builder.byWrite.has(write)),
    deletes,
    mayCause,
    firstKnownFrom: findEarliestFromEach(entries, knownSince),
    firstDoneFrom: findEarliestFromEach(listDoneTimes(entries, deletes), (doneAt) => doneAt),
    lastBeginUpTo: assignCauses(entries, deletes, mayCause),
  };
}

export type ShownChange = Pick<FeedEntry, 'revision' | 'key' | 'value' | 'shownBy'>;

export function buildConflict(change: ShownChange, rival: ShownChange, premises: readonly Operation[] = []): Finding {
  const facts = { revision: rival.revision, rival: describeChange(rival) };
  return buildWatchFinding(
    'revision-conflict',
    { read: change.shownBy, other: rival.shownBy },
    change,
    facts,
    premises,
  );
}

/** Whether the delete's transaction has a step for each of the entries. */
function explainsAll(
  call: Change,
  shared: readonly FeedEntry[],
  deletesByKey: ReadonlyMap<string | null, readonly Change[]>,
): boolean {
  const isSibling = (other: Change): boolean => areOneTransaction(other, call);
  return shared.every(({ key, write }) => (write === null ? deletesByKey.get(key)?.some(isSibling) : isSibling(write)));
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
    ended.getOrInsert(call.key, []).push({ invokedAt: call.invokedAt, allEndedAt });
  }
  return entries.map((entry) => {
    const calls = entry.write === null ? (ended.get(entry.key) ?? []) : [];
    const last = calls[countLeading(calls, ({ invokedAt }) => invokedAt <= knownSince(entry)) - 1];
    return Math.min(knownSince(entry), last?.allEndedAt ?? Infinity);
  });
}

/** Sets the cause of each delete event. Returns `lastBeginUpTo`. */
function assignCauses(entries: readonly FeedEntry[], deletes: readonly Change[], mayCause: Feed['mayCause']): number[] {
  const latestFirst = groupByKey(deletes.toSorted((a, b) => b.invokedAt - a.invokedAt));
  let lastBegin = -Infinity;
  return entries.map((entry) => {
    const candidates = entry.write === null ? (latestFirst.get(entry.key) ?? []) : [];
    while (candidates.length > 0 && latestEffectOf(candidates.at(-1) as Operation) < lastBegin) candidates.pop();
    entry.cause =
      entry.write ?? candidates.findLast((call) => mayCause(call, entry) && latestEffectOf(call) >= lastBegin) ?? null;
    lastBegin = Math.max(lastBegin, entry.cause?.invokedAt ?? -Infinity);
    return lastBegin;
  });
}

function createRepeatedValueError(write: Operation, earlier: Operation): Error {
  const problem = `repeats ${shortJson(write.value)}`;
  const expected = 'values that are unique per key';
  return isInitialWrite(earlier)
    ? createOperationError(
        write,
        `${problem}, which --initial gives to ${write.key}`,
        `${expected}: give --initial a value that nobody writes`,
      )
    : createOperationError(write, problem, expected);
}

const NO_ENTRIES: readonly FeedEntry[] = [];

class FeedBuilder {
  readonly entries: FeedEntry[] = [];
  readonly byRevision = new Map<number, FeedEntry[]>();
  readonly byWrite = new Map<Operation, FeedEntry>();
  readonly #isInRange: (key: string) => boolean;
  readonly #writesByKey = new Map<string | null, Map<Json, Operation>>();

  constructor(isInRange: (key: string) => boolean, writes: readonly Operation[]) {
    this.#isInRange = isInRange;
    for (const write of writes) {
      const byValue = this.#writesByKey.getOrInsertComputed(write.key, () => new Map());
      const earlier = byValue.get(toMapKey(write.value));
      if (earlier === undefined || earlier.outcome === 'fail') byValue.set(toMapKey(write.value), write);
      else if (write.outcome !== 'fail') throw createRepeatedValueError(write, earlier);
    }
  }

  /** Records that the answer of `read` has this event. */
  add(read: Operation, [revision, recordedKey, value]: FeedEvent, isDelivered = false): Finding | null {
    const key = String(recordedKey);
    const write = value === null ? null : this.#writesByKey.get(key)?.get(toMapKey(value));
    const why = this.#whyUnexplained(read, key, write);
    if (why !== null)
      return buildWatchFinding('unexplained-event', { read, other: write ?? read }, { key, value }, { revision, why });
    let entry: FeedEntry | undefined;
    for (const other of this.byRevision.get(revision) ?? NO_ENTRIES) {
      if (other.key === key) entry = other;
      const isRival =
        other.key === key ? other.write !== write : write && other.write && !areOneTransaction(write, other.write);
      if (isRival) return buildConflict({ revision, key, value, shownBy: read }, other);
    }
    if (entry === undefined) {
      const twin = write && this.byWrite.get(write);
      if (twin && twin.revision !== revision) {
        const facts = { revision, otherRevision: twin.revision };
        return buildWatchFinding('duplicate-event', { read, other: twin.shownBy }, twin, facts);
      }
      entry = { revision, key, value, write: write ?? null, cause: null, shownBy: read, isDelivered: false };
      this.entries.push(entry);
      this.byRevision.getOrInsert(revision, []).push(entry);
      if (write) this.byWrite.set(write, entry);
    }
    if (endTimeOf(read) < endTimeOf(entry.shownBy)) entry.shownBy = read;
    entry.isDelivered ||= isDelivered;
    return null;
  }

  #whyUnexplained(read: Operation, key: string, write: Operation | null | undefined): string | null {
    if (!this.#isInRange(key)) return 'that key is outside its range';
    if (write === undefined) return 'nobody wrote that value to that key';
    if (write?.outcome === 'fail') return 'that write failed';
    return write !== null && isAfter(write, read) ? 'that write began only later' : null;
  }
}
