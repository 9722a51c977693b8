/** Finds the changes that watches should have delivered, and did not. */

import {
  type FeedItem,
  feedItemsOf,
  isFeedEvent,
  positionAfter,
  startRevisionOf,
} from '../../../history/declarations/watches.ts';
import { countLeading } from '../../../history/lists.ts';
import { isAfter, type Operation } from '../../../history/operation.ts';
import { isInitialWrite } from '../initial-values.ts';
import type { Finding } from '../user/user-model.ts';
import { areOneTransaction, type Change, revisionOf } from './changes.ts';
import { type DueDelete, findSharedRevision, listPossibleCauses, spanOfDelete } from './deletes.ts';
import {
  buildConflict,
  type Feed,
  type FeedEntry,
  findEntryAfter,
  findEntryBefore,
  latestEffectOf,
  rankAbove,
  type ShownChange,
  witnessOf,
} from './feed.ts';
import { buildWatchFinding } from './findings.ts';

/**
 * For each watch, the first known entry that it passed over. Its events must have rising revisions. An answer has all
 * events of a revision or none, because the next call goes on behind that revision.
 */
export function findSkippedEvents({ entries }: Feed, watches: readonly Operation[]): Finding[] {
  return watches.flatMap((read) => {
    const items = feedItemsOf(read.result);
    const report = (revision: number, item: FeedItem): Finding => {
      const keys = items.flatMap((other) => (isFeedEvent(other) && other[0] === revision ? String(other[1]) : []));
      const shared = entries.slice(rankAbove(entries, revision - 1), rankAbove(entries, revision));
      const due = (shared.find(({ key }) => !keys.includes(key)) ?? shared.at(-1)) as FeedEntry;
      const kind = isFeedEvent(item) ? 'skipped-event' : 'early-progress';
      return buildWatchFinding(kind, { read, other: due.shownBy }, due, { revision, next: item[0] });
    };
    let rank = rankAbove(entries, startRevisionOf(read));
    for (const item of items) {
      const due = entries[rank]?.revision ?? Infinity;
      if (isFeedEvent(item) && due === item[0]) rank++;
      else if (due <= item[0]) return report(due, item);
    }
    const last = items.findLast(isFeedEvent);
    return last !== undefined && entries[rank]?.revision === last[0] ? report(last[0], last) : [];
  });
}

/** A watch claims to have delivered all events above `from`, up to and including `to`. */
interface Claim {
  readonly from: number;
  readonly to: number;
  readonly watch: Operation;
}

/** Answers whether the watches together leave no room for an unknown event between two revisions. */
class Claims {
  /** Sorted by both ends: none lies within another. */
  readonly #claims: Claim[] = [];
  /** For each claim, how far the unbroken chain that it belongs to reaches. */
  readonly #reach: number[] = [];

  constructor(watches: readonly Operation[]) {
    const all = watches.map((watch) => ({
      from: startRevisionOf(watch),
      to: positionAfter(watch, watch.result),
      watch,
    }));
    for (const claim of all.filter(({ from, to }) => from < to).sort((a, b) => a.from - b.from || b.to - a.to))
      if (claim.to > (this.#claims.at(-1)?.to ?? 0)) this.#claims.push(claim);
    for (let at = this.#claims.length - 1, reach = 0; at >= 0; at--) {
      const { to } = this.#claims[at] as Claim;
      if ((this.#claims[at + 1]?.from ?? Infinity) > to) reach = to;
      this.#reach.push(reach);
    }
    this.#reach.reverse();
  }

  /** The fewest watches that cover the revisions above `from` up to `to`. None if a part is not covered. */
  findCover(from: number, to: number): Operation[] {
    const rankAt = (revision: number): number => countLeading(this.#claims, (claim) => claim.from <= revision) - 1;
    if ((this.#reach[rankAt(from)] ?? -1) < to) return [];
    const cover: Operation[] = [];
    for (let position = from; position < to;) {
      const claim = this.#claims[rankAt(position)] as Claim;
      cover.push(claim.watch);
      position = claim.to;
    }
    return cover;
  }
}

/** Finds an acknowledged change that has no event, although watchers received all revisions that it could have. */
export function findMissingEvent(
  feed: Feed,
  dueDeletes: readonly DueDelete[],
  watches: readonly Operation[],
  checkTime: () => void,
): Finding | null {
  const claims = new Claims(watches);
  for (const write of feed.unplacedWrites.filter((unplaced) => !isInitialWrite(unplaced))) {
    const lower = findEntryBefore(feed, write);
    const upper = findEntryAfter(feed, write);
    const cover = upper === undefined ? [] : claims.findCover(lower?.revision ?? 0, upper.revision);
    if (upper !== undefined && cover.length > 0) return buildMissingEvent(write, upper, cover, listWitnesses(lower));
  }
  for (const due of dueDeletes) {
    checkTime();
    const finding = findMissingDelete(feed, claims, due);
    if (finding !== null) return finding;
  }
  return findSharedRevision(feed, dueDeletes);
}

function buildMissingEvent(
  change: Change,
  upper: FeedEntry,
  cover: readonly Operation[],
  premises: readonly Operation[],
): Finding {
  const roles = { read: cover.at(-1) as Operation, other: change, later: upper.cause as Operation };
  const event = { key: change.key, value: change.f === 'write' ? change.value : null };
  return buildWatchFinding('missing-event', roles, event, { revision: upper.revision }, [
    ...cover,
    upper.shownBy,
    ...premises,
  ]);
}

function findMissingDelete(feed: Feed, claims: Claims, due: DueDelete): Finding | null {
  const { call, write, lower, to } = due;
  if (to === Infinity) return null;
  const premises = [write, ...listWitnesses(lower), ...listWitnesses(findEntryBefore(feed, call))];
  for (const { cause, ...span } of listPossibleCauses(feed, due)) {
    const rival = findRival(feed, cause);
    const cover = rival === undefined ? claims.findCover(span.from, span.to) : [rival.shownBy];
    if (cover.length === 0) return null;
    premises.push(...cover, ...listWitnesses(findEntryBefore(feed, cause)));
  }
  const event = { key: String(call.key), value: null };
  const rival = findRival(feed, call);
  if (rival !== undefined) return buildConflict({ ...event, revision: to, shownBy: call }, rival, premises);
  const cover = claims.findCover(Math.max(spanOfDelete(feed, call).from, due.from), to);
  const read = cover.at(-1);
  if (read === undefined) return null;
  if (revisionOf(call) === null)
    return buildMissingEvent(call, findEntryAfter(feed, call) as FeedEntry, cover, premises);
  const item = feedItemsOf(read.result).find(([revision]) => revision >= to) as FeedItem;
  const kind = isFeedEvent(item) ? 'skipped-event' : 'early-progress';
  return buildWatchFinding(kind, { read, other: call }, event, { revision: to, next: item[0] }, premises);
}

/** Another change that has the revision which this delete returned, so that the delete can have no event. */
function findRival({ entries, deletes }: Feed, call: Change): ShownChange | undefined {
  const revision = revisionOf(call);
  if (revision === null) return undefined;
  const entry = entries[rankAbove(entries, revision - 1)];
  if (entry?.revision === revision && entry.cause && !areOneTransaction(entry.cause, call)) return entry;
  const earlier = deletes.find((other) => isAfter(call, other) && revisionOf(other) === revision);
  return earlier && { revision, key: String(earlier.key), value: null, shownBy: earlier };
}

const listWitnesses = (entry: FeedEntry | undefined): Operation[] => (entry ? [witnessOf(entry), entry.shownBy] : []);

/** Finds a client whose last watch, after all changes, got no event although one must lie ahead of it. */
export function findStalledWatch(feed: Feed, watches: readonly Operation[], quiescentAt: number): Finding | null {
  for (const read of new Map(watches.map((watch) => [watch.process, watch])).values()) {
    const { outcome, result, invokedAt } = read;
    if (outcome !== 'ok' || invokedAt < quiescentAt || !Array.isArray(result ?? [])) continue;
    if (feedItemsOf(result).some(isFeedEvent)) continue;
    const position = positionAfter(read, result);
    const ahead = feed.entries.slice(rankAbove(feed.entries, position));
    const entry = ahead.find((candidate) => isAfter(read, witnessOf(candidate)));
    const unplaced = feed.unplacedWrites.find(
      (write) => !isInitialWrite(write) && (findEntryBefore(feed, write)?.revision ?? 0) >= position,
    );
    const change = entry ?? unplaced;
    if (change === undefined) continue;
    const other = entry === undefined ? (unplaced as Operation) : witnessOf(entry);
    return { ...buildWatchFinding('stalled-watch', { read, other }, change, {}), isAbsence: true };
  }
  return null;
}

/** A known change that no watch of the range delivered, and that need not lie below an event that one did. */
export function findUndeliveredChange(feed: Feed, dueDeletes: readonly DueDelete[]): Change | undefined {
  const { entries, unplacedWrites, lastBeginUpTo } = feed;
  const rank = entries.findLastIndex(({ isDelivered }) => isDelivered);
  const isBelow = (change: Change): boolean =>
    latestEffectOf(change) < (lastBeginUpTo[rank] ?? -Infinity) ||
    (revisionOf(change) ?? Infinity) <= (entries[rank]?.revision ?? 0);
  const write =
    entries[rank + 1]?.cause ?? unplacedWrites.find((change) => !isInitialWrite(change) && !isBelow(change));
  if (write !== undefined) return write;
  const settled = new Set(dueDeletes.filter(({ call }) => isBelow(call)).map((due) => due.write));
  return dueDeletes.find((due) => !settled.has(due.write))?.call;
}
