/** A partition laid out for a search: operations in order of call, events in order of time, a slot for each open one. */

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
  /** Event at which that many were open. */
  readonly concurrencyMaxAt: number;
}

/** O(n log c), for c operations open at once; O(n log n) if they are not in order of call. */
export const layOut = <Input, Output>(given: readonly CheckOperation<Input, Output>[]): Timeline<Input, Output> => {
  const operations = inOrderOfCall(given);
  const n = operations.length;
  const events = new Int32Array(2 * n);
  const slots = new Int32Array(n);
  const returns = new Int32Array(n);
  const open = new OpenReturns(operations);
  let length = 0;
  let completed = 0;
  const freeSlots: number[] = [];
  let slotCount = 0;
  let concurrencyMax = 0;
  let concurrencyMaxAt = 0;
  const returnFirst = (): void => {
    const returning = open.takeFirst();
    returns[returning] = length;
    events[length++] = ~returning;
    freeSlots.push(slots[returning]!);
  };
  for (let index = 0; index < n; index++) {
    const { call, return: end } = operations[index]!;
    while (open.due < call) returnFirst();
    events[length++] = index;
    if (end === null) slots[index] = -1;
    else {
      completed++;
      slots[index] = freeSlots.pop() ?? slotCount++;
      open.add(index);
    }
    const openNow = open.size + index + 1 - completed;
    if (openNow > concurrencyMax) {
      concurrencyMax = openNow;
      concurrencyMaxAt = length - 1;
    }
  }
  while (open.size > 0) returnFirst();
  const returningSlots = slotCount;
  for (let index = 0; index < n && completed < n; index++) {
    if (slots[index]! >= 0) continue;
    returns[index] = length;
    slots[index] = slotCount++;
  }
  return {
    operations,
    events: events.subarray(0, length),
    slots,
    slotCount,
    returningSlots,
    returns,
    completed,
    concurrencyMax,
    concurrencyMaxAt,
  };
};

/** A binary heap of open operations that will return, ordered by return time and then by call order. */
class OpenReturns {
  /** When the first of them returns. */
  due = Number.POSITIVE_INFINITY;
  private readonly heap: number[] = [];
  private readonly operations: readonly CheckOperation<unknown, unknown>[];

  constructor(operations: readonly CheckOperation<unknown, unknown>[]) {
    this.operations = operations;
  }

  get size(): number {
    return this.heap.length;
  }

  add(index: number): void {
    const { heap } = this;
    let at = heap.length;
    for (let parent = (at - 1) >> 1; at > 0 && this.isBefore(index, heap[parent]!); parent = (at - 1) >> 1) {
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = index;
    this.due = this.operations[heap[0]!]!.return!;
  }

  /** The heap must not be empty. */
  takeFirst(): number {
    const { heap } = this;
    const first = heap[0]!;
    const moved = heap.pop()!;
    const { length } = heap;
    if (length > 0) {
      let at = 0;
      for (let child = 1; child < length; child = 2 * at + 1) {
        if (child + 1 < length && this.isBefore(heap[child + 1]!, heap[child]!)) child++;
        if (!this.isBefore(heap[child]!, moved)) break;
        heap[at] = heap[child]!;
        at = child;
      }
      heap[at] = moved;
    }
    this.due = length > 0 ? this.operations[heap[0]!]!.return! : Number.POSITIVE_INFINITY;
    return first;
  }

  private isBefore(a: number, b: number): boolean {
    const difference = this.operations[a]!.return! - this.operations[b]!.return!;
    return difference < 0 || (difference === 0 && a < b);
  }
}

const inOrderOfCall = <I, O>(operations: readonly CheckOperation<I, O>[]): readonly CheckOperation<I, O>[] => {
  for (let at = 1; at < operations.length; at++)
    if (operations[at]!.call < operations[at - 1]!.call) return [...operations].sort((a, b) => a.call - b.call);
  return operations;
};
