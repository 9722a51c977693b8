/**
 * Maelstrom's log workload. Each client polls a key from 0, and then from just past the last message that it received,
 * and commits that message's offset. Finally, each log is read through each node, followed by its committed offset.
 */

import type { Json } from '../history/operation.ts';
import { COMMIT, LIST_COMMITTED } from '../history/operation-names.ts';
import { highestOffsetIn, log } from './log.ts';
import type { BuiltInWorkload } from './traits.ts';
import type { Step, Turn } from './workload.ts';

/** How many commits a client makes, on average, for each listing of committed offsets. */
const LIST_EVERY = 16;

type ByClient = { readonly [client: string]: number };

/** What is known of one key. */
type KeyProgress = {
  /** The highest offset that any client has seen; -1 before the first. */
  readonly highest: number;
  /** Where each client polls next. */
  readonly positions: ByClient;
  /**
   * The lowest commit that was acknowledged since each client's last poll. It may overwrite the commit that follows
   * that poll.
   */
  readonly racingCommits: ByClient;
  /** The lowest committed offset that a node may list in the end; null before the first commit. */
  readonly committed: number | null;
};

const readProgress = (seen: Json): KeyProgress =>
  (seen as KeyProgress | null) ?? { highest: -1, positions: {}, racingCommits: {}, committed: null };

/** The commit after a poll that returned messages, or the listing after a commit. */
function chooseFollowUp({ previous, supports, draw }: Turn): Step | null {
  if (previous?.answer.outcome !== 'ok' || !supports(COMMIT) || !supports(LIST_COMMITTED)) return null;
  const { f } = previous.operation;
  const key = previous.operation.key as string;
  const offset = highestOffsetIn(previous.answer.result);
  if (f === 'poll' && offset >= 0) return { f: COMMIT, key, value: offset };
  return f === COMMIT && draw(LIST_EVERY) === 0 ? { f: LIST_COMMITTED, key } : null;
}

export const kafka = {
  ...log,
  name: 'kafka',
  summary: 'log as in Maelstrom: clients send messages, and each polls on from its own position and commits it',
  // A client must have these. Commits and listings are optional, and are drawn only if it has both.
  needs: ['send', 'poll'],
  traits: { ...log.traits, variantOf: log.name },
  next(turn) {
    const { client, draw, key: drawKey, unique, seen } = turn;
    const followUp = chooseFollowUp(turn);
    if (followUp !== null) return followUp;
    const key = drawKey();
    // Unique across keys too, so that a message served under the wrong key is noticed.
    if (draw(2) === 0) return { f: 'send', key, value: unique('') };
    return { f: 'poll', key, value: readProgress(seen(key)).positions[client] ?? 0 };
  },
  /** Updates the key's progress after a successful operation. `turn.seen(key)` returns the result. */
  sees({ f, value }, result, before, client) {
    const progress = readProgress(before);
    const { highest, positions, racingCommits } = progress;
    if (f === LIST_COMMITTED) return progress;
    if (f === COMMIT) {
      const lowered = Object.entries(racingCommits).map(
        ([other, offset]) => [other, Math.min(offset, Number(value))] as const,
      );
      const committed = Math.min(Number(value), racingCommits[client] ?? 0);
      return { ...progress, racingCommits: Object.fromEntries(lowered), committed };
    }
    const lastOffset = highestOffsetIn(result);
    const afterPoll = {
      positions: { ...positions, [client]: lastOffset + 1 },
      racingCommits: { ...racingCommits, [client]: lastOffset },
    };
    return { ...progress, highest: Math.max(highest, lastOffset), ...(f === 'poll' && lastOffset >= 0 && afterPoll) };
  },
  /**
   * Chooses the next final read: more polls, then the listing, then null. 'behind' repeats the operation, because the
   * node lags.
   */
  readOn(operation, result, seen) {
    const { highest, committed } = readProgress(seen);
    if (operation.f === LIST_COMMITTED) return Math.max(0, Number(result)) < Number(committed) ? 'behind' : null;
    const listing = committed === null ? null : { f: LIST_COMMITTED, key: operation.key as string };
    return log.readOn(operation, result, highest) ?? listing;
  },
} satisfies BuiltInWorkload;
