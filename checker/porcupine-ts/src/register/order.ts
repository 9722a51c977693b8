/**
 * Completes the order found by a register search. Operations that the search left out, because nothing had to observe
 * them, are inserted where they are harmless: just before a write that takes effect while they are open, or where they
 * change nothing (a write when the register already has its value, a cas with an unknown outcome when it would not
 * match).
 *
 * The trail is scanned backwards, and each operation gets the last such position before its return. If there is none
 * since its call, it goes at its call: it could be left out because the register had a suitable value then, and nothing
 * has changed that.
 */

import { type RegisterHistory, WRITE } from './history.ts';

/**
 * @param trail in order: i if operation i took effect, ~i if it was left out at its return
 * @param moments the event of each trail entry
 * @returns positions of operations, in order
 */
export const completeLinearization = (
  history: RegisterHistory,
  trail: Int32Array,
  moments: Int32Array,
  length: number,
): number[] => {
  const { kinds, to } = history;
  const order = new Array<number>(length);
  /** Left-out operations that are not placed yet; `lastCall` is the latest of their calls. */
  const waiting: number[] = [];
  let waitingCount = 0;
  let lastCall = -1;
  let next = length - 1;
  for (let at = length - 1; at >= 0; at--) {
    const index = trail[at]!;
    if (index < 0) {
      waiting[waitingCount++] = ~index;
      lastCall = Math.max(lastCall, findCallEvent(history, ~index));
      continue;
    }
    // The value that the operation wrote, or -1 if it wrote none.
    const written = to[index]!;
    if (waitingCount === 0 || (written < 0 && lastCall <= moments[at]!)) {
      order[next--] = index;
      continue;
    }
    let kept = 0;
    lastCall = -1;
    for (let i = 0; i < waitingCount; i++) {
      const other = waiting[i]!;
      const call = findCallEvent(history, other);
      if (call > moments[at]! || (written >= 0 && isNoOpAt(history, other, written))) order[next--] = other;
      else {
        waiting[kept++] = other;
        lastCall = Math.max(lastCall, call);
      }
    }
    order[next--] = index;
    waitingCount = kinds[index] === WRITE ? 0 : kept;
    if (waitingCount > 0) continue;
    for (let i = 0; i < kept; i++) order[next--] = waiting[i]!;
    lastCall = -1;
  }
  for (let i = 0; i < waitingCount; i++) order[next--] = waiting[i]!;
  return order;
};

/** Finds the call event of an operation that was left out. */
const findCallEvent = ({ kinds, from, timeline }: RegisterHistory, index: number): number => {
  // A write expects no value, so its `from` holds the complement of its call event instead.
  if (kinds[index] === WRITE) return ~from[index]!;
  let position = timeline.returns[index]! - 1;
  while (timeline.events[position] !== index) position--;
  return position;
};

/** Whether an operation that was left out can take effect while the register has this value, and change nothing. */
const isNoOpAt = ({ kinds, from, to }: RegisterHistory, index: number, state: number): boolean =>
  kinds[index] === WRITE ? to[index] === state : from[index] !== state;
