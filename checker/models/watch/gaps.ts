/** Finds the changes that watches should have delivered, and did not. */

import { feedItemsOf, isFeedEvent, positionAfter, startRevisionOf } from '../../../history/declarations/watches.ts';
import { countLeading, groupByKey } from '../../../history/lists.ts';
import { endTimeOf, isAfter, type Operation } from '../../../history/operation.ts';
import type { Finding } from '../user/user-model.ts';
import { type Feed, type FeedEntry, findEntryAfter, findEntryBefore, rankAbove, witnessOf } from './feed.ts';
import { buildWatchFinding } from './findings.ts';

/** For each watch, the first known entry that it passed over. Its events must have rising revisions. */
export function findSkippedEvents({ entries }: Feed, watches: readonly Operation[]): Finding[] {
  return watches.flatMap((read) => {
    let rank = rankAbove(entries, startRevisionOf(read));
    for (const item of feedItemsOf(read.result)) {
      const due = entries[rank];
      const [next] = item;
      if (isFeedEvent(item) && due?.revision === next) rank++;
      else if (due !== undefined && due.revision <= next) {
        const kind = isFeedEvent(item) ? 'skipped-event' : 'early-progress';
        return buildWatchFinding(kind, { read, other: due.shownBy }, due, { revision: due.revision, next });
      }
    }
    return [];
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
    for (let position = from; position < to; ) {
      const claim = this.#claims[rankAt(position)] as Claim;
      cover.push(claim.watch);
      position = claim.to;
    }
    return cover;
  }
}

/** Finds an acknowledged change that has no event, although watchers received all revisions that it could have. */
export function findMissingEvent(feed: Feed, watches: readonly Operation[]): Finding | null {
  const claims = new Claims(watches);
  /** The event must lie between `lower` and `upper`. `before` shows that `lower` came before the change. */
  const check = (change: Operation, lower?: FeedEntry, upper?: FeedEntry, before = lower): Finding | null => {
    const cover = upper === undefined ? [] : claims.findCover(lower?.revision ?? 0, upper.revision);
    const read = cover.at(-1);
    if (upper === undefined || read === undefined) return null;
    const roles = { read, other: change, later: upper.cause as Operation };
    const premises = [...cover, upper.shownBy, ...listWitnesses(lower), ...listWitnesses(before)];
    const { key, f, value } = change;
    const event = { key, value: f === 'write' ? value : null };
    return buildWatchFinding('missing-event', roles, event, { revision: upper.revision }, premises);
  };
  for (const write of feed.unplacedWrites) {
    const finding = check(write, findEntryBefore(feed, write), findEntryAfter(feed, write));
    if (finding !== null) return finding;
  }
  // A delete of a missing key has no event. But the key's last value must have been deleted by the time that it ended.
  const entriesByKey = groupByKey(feed.entries);
  for (const call of feed.deletes.filter(({ outcome }) => outcome === 'ok')) {
    const upper = findEntryAfter(feed, call);
    const ofKey = entriesByKey.get(call.key) ?? [];
    const below = upper === undefined ? 0 : rankAbove(ofKey, upper.revision - 1);
    const before = findEntryBefore(feed, call);
    const lower = findUndeletedWrite(ofKey, below, before?.revision ?? 0);
    const finding = lower === undefined ? null : check(call, lower, upper, before);
    if (finding !== null) return finding;
  }
  return null;
}

const listWitnesses = (entry: FeedEntry | undefined): Operation[] => (entry ? [witnessOf(entry), entry.shownBy] : []);

/** Among a key's first `count` entries, the last one up to `revision`, if neither it nor a later one is a delete. */
function findUndeletedWrite(ofKey: readonly FeedEntry[], count: number, revision: number): FeedEntry | undefined {
  for (let rank = count - 1; ofKey[rank]?.write; rank--)
    if ((ofKey[rank] as FeedEntry).revision <= revision) return ofKey[rank];
  return undefined;
}

/** Finds a client whose last watch, after all changes, got no event although one must lie ahead of it. */
export function findStalledWatch(feed: Feed, watches: readonly Operation[], quiescentAt: number): Finding | null {
  for (const read of new Map(watches.map((watch) => [watch.process, watch])).values()) {
    const { outcome, result, invokedAt } = read;
    if (outcome !== 'ok' || invokedAt < quiescentAt || !Array.isArray(result ?? [])) continue;
    if (feedItemsOf(result).some(isFeedEvent)) continue;
    const position = positionAfter(read, result);
    const ahead = feed.entries.slice(rankAbove(feed.entries, position));
    const entry = ahead.find((candidate) => isAfter(read, witnessOf(candidate)));
    const unplaced = feed.unplacedWrites.find((write) => (findEntryBefore(feed, write)?.revision ?? 0) >= position);
    const change = entry ?? unplaced;
    if (change === undefined) continue;
    const other = entry === undefined ? (unplaced as Operation) : witnessOf(entry);
    return { ...buildWatchFinding('stalled-watch', { read, other }, change, {}), isAbsence: true };
  }
  return null;
}

/** Whether each acknowledged write was delivered, or must lie below an event that was. */
export function hasDeliveredLastWrite({ entries, unplacedWrites, lastBeginUpTo }: Feed): boolean {
  const rank = entries.findLastIndex(({ isDelivered }) => isDelivered);
  const beganAt = lastBeginUpTo[rank] ?? -Infinity;
  return rank === entries.length - 1 && unplacedWrites.every((write) => endTimeOf(write) < beganAt);
}
