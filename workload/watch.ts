/**
 * Clients write and delete neighbouring keys, such as k3-a to k3-d, and each follows the feed of one such range. A
 * watch that starts where the client's previous one ended continues its stream. Now and then a client starts elsewhere:
 * where another client stands (and so on another node), a little back, in the future, or at the oldest revision that
 * the store still has. trial/phases/final-watches.ts ends the trial.
 */

import {
  compactedRevisionOf,
  continueWatch,
  feedItemsOf,
  isFeedEvent,
  isWatchAnswer,
  startRevisionOf,
  writtenRevisionOf,
} from '../history/declarations/watches.ts';
import type { Json } from '../history/operation.ts';
import { groupOfKey } from './rotating-keys.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';
import type { Step, Turn } from './workload.ts';

const LETTERS = 'abcd';
const WATCH_PERCENT = 40;
/** How many watches a stream lasts, on average. Every third client keeps its stream through long faults. */
const STREAM_LENGTH = { usual: 8, steady: 500 };
/** One client in this many asks for progress notifications. If those are wrong, most trials can still show the rest. */
const PROGRESS_ONE_IN = 50;
/** How many of a range's latest revisions a client may go back to. */
const RECENT_MAX = 12;
/** On average, going back to the oldest revision replays at most this many events. */
const REPLAY_MAX = 40;
/** A range that got none of this many changes has been retired, so its watchers move on. */
const IDLE_CHANGES = 100;
/** A start in the future is up to 2 to this power ahead. */
const FUTURE_BITS = 14;

type RangeProgress = {
  readonly recent: readonly number[];
  /** The revision up to which events are known to be gone. */
  readonly compacted: number;
  /** How many changes the range has had since that became known. */
  readonly backlog: number;
  /** `changes` at its latest change. */
  readonly changedAt: number;
};

type Stream = { readonly group: string; readonly after: number; readonly wantsProgress: boolean };

/** What `seen` returns, for every key. */
type FeedProgress = {
  /** How many changes were acknowledged. */
  readonly changes: number;
  /** Only those that are not idle. */
  readonly ranges: { readonly [group: string]: RangeProgress };
  readonly streams: { readonly [client: string]: Stream };
};

const NEW_RANGE: RangeProgress = { recent: [], compacted: 0, backlog: 0, changedAt: 0 };

const readProgress = (seen: Json): FeedProgress =>
  (seen as FeedProgress | null) ?? { changes: 0, ranges: {}, streams: {} };

const buildWatch = (group: string, after: number, wantsProgress = false): Step => ({
  f: 'watch',
  key: `${group}-a`,
  value: [`${group}-z`, after, ...(wantsProgress ? [true] : [])],
});

function drawStart({ draw }: Turn, { ranges, streams }: FeedProgress, group: string): number {
  const { recent, compacted, backlog } = ranges[group] ?? NEW_RANGE;
  const latest = recent.at(-1) ?? compacted;
  const way = draw(8);
  if (way === 0) return latest + 1 + draw(2 ** draw(FUTURE_BITS));
  if (way <= 3 && draw(backlog + 1) < REPLAY_MAX) return compacted;
  const others = Object.values(streams).filter((stream) => stream.group === group);
  if (way <= 5) return others[draw(Math.max(1, others.length))]?.after ?? latest;
  return recent[draw(Math.max(1, recent.length))] ?? latest;
}

function drawWatch(turn: Turn, drawnGroup: string): Step {
  const { client, draw, seen } = turn;
  const progress = readProgress(seen(drawnGroup));
  const stream = progress.streams[client];
  if (stream === undefined || progress.ranges[stream.group] === undefined)
    return buildWatch(drawnGroup, drawStart(turn, progress, drawnGroup), draw(PROGRESS_ONE_IN) === 0);
  const { group, after, wantsProgress } = stream;
  const reopens = draw(client % 3 === 1 ? STREAM_LENGTH.steady : STREAM_LENGTH.usual) === 0;
  return reopens
    ? buildWatch(drawnGroup, drawStart(turn, progress, drawnGroup), wantsProgress)
    : buildWatch(group, after, wantsProgress);
}

function addRevisions(range: RangeProgress, revisions: readonly number[]): RangeProgress {
  const newer = revisions.filter((revision) => revision > (range.recent.at(-1) ?? 0));
  return newer.length === 0 ? range : { ...range, recent: [...range.recent, ...newer].slice(-RECENT_MAX) };
}

export const watch = {
  name: 'watch',
  summary: 'unique writes and deletes, and watchers that follow them and resume at other revisions and nodes',
  model: 'watch',
  needs: ['write', 'watch'],
  keys: 2,
  // A feed is quick to check however long it is, and a stream ends with its range.
  operationsPerKey: 20_000,
  traits: { ...DEFAULT_TRAITS, followsFeed: true, isOptional: true, allowsManyClients: true, deletePercent: 35 },
  next(turn) {
    const { draw, key, unique } = turn;
    const group = groupOfKey(key());
    if (draw(100) < WATCH_PERCENT) return drawWatch(turn, group);
    return { f: 'write', key: `${group}-${LETTERS[draw(LETTERS.length)]}`, value: unique(group) };
  },
  sees(operation, result, before, client) {
    const progress = readProgress(before);
    const { ranges, streams } = progress;
    const group = groupOfKey(operation.key as string);
    const range = ranges[group];
    if (operation.f !== 'watch') {
      const changes = progress.changes + 1;
      const revision = operation.f === 'write' ? writtenRevisionOf(result) : null;
      const known = addRevisions(range ?? NEW_RANGE, revision === null ? [] : [revision]);
      const active = Object.entries(ranges).filter(([, { changedAt }]) => changes - changedAt < IDLE_CHANGES);
      const changed = { ...known, backlog: known.backlog + 1, changedAt: changes };
      return { changes, streams, ranges: { ...Object.fromEntries(active), [group]: changed } };
    }
    if (range === undefined || !isWatchAnswer(result)) return progress;
    const compacted = compactedRevisionOf(result) ?? 0;
    const events = feedItemsOf(result).filter(isFeedEvent);
    const known = addRevisions(
      compacted > range.compacted ? { ...range, compacted, backlog: 0 } : range,
      events.map(([revision]) => revision),
    );
    const after = startRevisionOf(continueWatch(operation, result));
    const stream = { group, after, wantsProgress: (operation.value as readonly Json[])[2] === true };
    return { ...progress, ranges: { ...ranges, [group]: known }, streams: { ...streams, [client]: stream } };
  },
  last: (keys) => [...new Set(keys.map(groupOfKey))].map((group) => buildWatch(group, 0)),
} satisfies BuiltInWorkload;
