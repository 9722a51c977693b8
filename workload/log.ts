/**
 * Clients append unique messages to logs and poll near their ends. Finally, each log is read whole through each node.
 */

import { CONVERGENCE_WAIT_MS } from '../checker/models/whole/convergence.ts';
import { isOffset, isPollResult } from '../checker/models/whole/log.ts';
import type { Json } from '../history/operation.ts';
import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

/** How far before the highest known offset a poll may start. */
const LOOK_BACK = 8;

/** The highest offset in the result of an append (an offset) or a poll ([offset, message] pairs); -1 if it has none. */
export function highestOffsetIn(result: Json): number {
  return isOffset(result) ? result : isPollResult(result) ? (result.at(-1)?.[0] ?? -1) : -1;
}

export const log = {
  name: 'log',
  summary: 'appends of unique messages to logs, and polls from an offset',
  model: 'log',
  needs: ['append', 'poll'],
  // How long the final polls wait for a node that lags, at least.
  agreesInMs: CONVERGENCE_WAIT_MS,
  // The final polls go past the last known offset, where a store may refuse them.
  traits: { ...DEFAULT_TRAITS, pollsPastEnd: true },
  next({ draw, key: drawKey, unique, seen }) {
    const key = drawKey();
    if (draw(2) === 0) return { f: 'append', key, value: unique(key) };
    return { f: 'poll', key, value: Math.max(0, highestOffsetIn(seen(key)) - draw(LOOK_BACK)) };
  },
  /** Tracks each key's highest known offset, which `seen` returns. */
  sees: (_operation, result, before) => Math.max(highestOffsetIn(result), highestOffsetIn(before)),
  // The first of each log's final polls, after all faults are healed.
  last: (keys) => keys.map((key) => ({ f: 'poll', key, value: 0 })),
  /**
   * Chooses the next final poll, or null at the end of the log. 'behind' repeats the poll, because the node lacks a
   * known offset.
   */
  readOn({ key, value }, result, seen) {
    const from = Number(value);
    if (highestOffsetIn(result) >= from) return { f: 'poll', key: key as string, value: highestOffsetIn(result) + 1 };
    return from <= highestOffsetIn(seen) ? 'behind' : null;
  },
} satisfies BuiltInWorkload;
