/**
 * Prepares a partition for a search: sorts operations by call and events by time. Each operation gets a slot, a small
 * number that is reused after it returns, so that searches can keep sets of open operations in short bit sets.
 */

import type { CheckOperation } from './operation.ts';

export interface Timeline<Input, Output> {
  /** In call order; searches identify operations by their index here. */
  readonly operations: readonly CheckOperation<Input, Output>[];
  /** The events in order: i is the call of operation i, ~i its return. Open operations have a call only. */
  readonly events: Int32Array;
  /** The slot of each operation: no two operations that are open at once share one. */
  readonly slots: Int32Array;
  readonly slotCount: number;
  /** Operations that return use the slots below this; operations that never return use the rest. */
  readonly returningSlots: number;
  /** Position in `events` of each operation's return; `events.length` for those that never returned. */
  readonly returns: Int32Array;
  /** How many operations have a return. */
  readonly completed: number;
  /** Largest number of operations open at once, those that never returned included. */
  readonly concurrencyMax: number;
  /** The event at which concurrency peaked. */
  readonly concurrencyMaxAt: number;
}

/** Linear if the operations are in call order and few are open at once; otherwise O(n log n). */
export const buildTimeline = <Input, Output>(
  given: readonly CheckOperation<Input, Output>[],
): Timeline<Input, Output> => {
  const operations = sortByCall(given);
  const returning = sortByReturn(operations);
  const n = operations.length;
  const completed = returning.length;
  const events = new Int32Array(n + completed);
  const slots = new Int32Array(n);
  const returns = new Int32Array(n).fill(events.length);
  const freeSlots: number[] = [];
  let slotCount = 0;
  let concurrencyMax = 0;
  let concurrencyMaxAt = 0;
  for (let at = 0, called = 0, returned = 0; at < events.length; at++) {
    // On a tie the call comes first, so that the two operations count as concurrent.
    const isReturnNext =
      called === n || (returned < completed && operations[returning[returned]!]!.return! < operations[called]!.call);
    if (isReturnNext) {
      const index = returning[returned++]!;
      events[at] = ~index;
      returns[index] = at;
      freeSlots.push(slots[index]!);
      continue;
    }
    events[at] = called;
    if (operations[called]!.return !== null) slots[called] = freeSlots.pop() ?? slotCount++;
    if (++called - returned > concurrencyMax) {
      concurrencyMax = called - returned;
      concurrencyMaxAt = at;
    }
  }
  const returningSlots = slotCount;
  for (let index = 0; index < n && completed < n; index++)
    if (returns[index] === events.length) slots[index] = slotCount++;
  return { operations, events, slots, slotCount, returningSlots, returns, completed, concurrencyMax, concurrencyMaxAt };
};

const MOVES_PER_OPERATION = 32;

/**
 * Sorts the completed operations by return time. They are usually almost sorted, so a bounded insertion sort is tried
 * first.
 */
const sortByReturn = (operations: readonly CheckOperation<unknown, unknown>[]): Int32Array => {
  const order = new Int32Array(operations.length);
  let count = 0;
  let movesLeft = MOVES_PER_OPERATION * operations.length;
  for (let index = 0; index < operations.length; index++) {
    const end = operations[index]!.return;
    if (end === null) continue;
    let at = count++;
    for (; at > 0 && operations[order[at - 1]!]!.return! > end && movesLeft-- > 0; at--) order[at] = order[at - 1]!;
    order[at] = index;
  }
  const used = order.subarray(0, count);
  return movesLeft >= 0 ? used : used.sort((a, b) => operations[a]!.return! - operations[b]!.return! || a - b);
};

const sortByCall = <I, O>(operations: readonly CheckOperation<I, O>[]): readonly CheckOperation<I, O>[] => {
  for (let at = 1; at < operations.length; at++)
    if (operations[at]!.call < operations[at - 1]!.call) return [...operations].sort((a, b) => a.call - b.call);
  return operations;
};
