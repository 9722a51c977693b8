/**
 * A history of a queue, stack or priority queue is unambiguous if every value is put once. This file computes the
 * per-value data needed to decide such histories (Lee and Mathur, "Efficient Decrease-and-Conquer Linearizability
 * Monitoring", OOPSLA 2025; Abdulla et al., "Efficient Linearizability Monitoring", PLDI 2025). Each data type's
 * algorithm has its own file.
 *
 * Time is counted in gaps: gap j lies immediately before event j of the timeline. An operation with its call at event c
 * and its return at event r takes effect in one of the gaps c + 1 … r.
 *
 * A value's operations are its put, the peeks that saw it and possibly its take, in that order. The put takes
 * effect before their first return f, and the value stays until their last call s. If f < s, the value is "forward": it
 * is definitely present in the gaps f + 1 … s. Otherwise it is "backward": all its operations can take effect at once,
 * in any of the gaps s + 1 … f. A value that is never taken stays until the end.
 *
 * A legal history stays legal when all operations of one value are removed, or when a take or peek that found nothing
 * is removed.
 */

import type { Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import { findCallPositions } from '../search/decide.ts';
import type { Timeline } from '../timeline.ts';
import { Interner } from '../value.ts';

export interface ContainerInput {
  readonly f: 'put' | 'take' | 'peek';
  readonly value?: Value;
}

export const NONE = -1;

/** Special value numbers: the operation found nothing, or its output is unknown. */
export const NOTHING = -1;
export const UNKNOWN = -2;

/**
 * Numbers the values in order of first appearance. Returns, for each operation, the number of the value that it put or
 * saw.
 */
export const numberValues = (operations: readonly CheckOperation<ContainerInput, Value>[]): Int32Array => {
  const interner = new Interner();
  return Int32Array.from(operations, ({ input, output }) => {
    const value = input.f === 'put' ? input.value : output;
    return value === undefined ? UNKNOWN : value === null ? NOTHING : interner.idOf(value);
  });
};

/** The values of a history by number. Operations are positions in its timeline. */
export interface Spans {
  readonly timeline: Timeline<unknown, unknown>;
  /** Position of each operation's call among the events. */
  readonly calls: Int32Array;
  readonly values: readonly Value[];
  readonly put: readonly number[];
  /** NONE for a value that is not taken. */
  readonly take: readonly number[];
  /** Peeks that saw the value, in order of call. */
  readonly peeks: readonly (readonly number[])[];
  /** The first return of any of the value's operations. */
  readonly firstReturn: Int32Array;
  /** The last call among the value's operations. If the value is never taken, this is the number of events. */
  readonly lastCall: Int32Array;
  /** Takes and peeks that found nothing. */
  readonly empties: readonly number[];
  /** Takes that returned with an unknown answer, and takes that never returned. */
  readonly unknownTakes: readonly number[];
  /** Peeks that returned with an unknown answer: they fit anywhere. */
  readonly unknownPeeks: readonly number[];
}

/** Operations that no order explains. */
export interface Contradiction {
  readonly witness: readonly number[];
}

/** Null if the history is ambiguous: a value is put twice, or an operation that never returned has an output. */
export const buildSpans = (timeline: Timeline<ContainerInput, Value>): Spans | Contradiction | null => {
  const { operations, returns, events } = timeline;
  const numbers = numberValues(operations);
  const values: Value[] = [];
  const put: number[] = [];
  const take: number[] = [];
  const peeks: number[][] = [];
  const empties: number[] = [];
  const unknownTakes: number[] = [];
  const unknownPeeks: number[] = [];
  for (const [index, { input, output }] of operations.entries()) {
    const id = numbers[index]!;
    const isUnreturned = returns[index] === events.length;
    if (id === values.length) {
      values.push((input.f === 'put' ? input.value : output)!);
      put.push(NONE);
      take.push(NONE);
      peeks.push([]);
    }
    if (input.f === 'put') {
      if (put[id] !== NONE) return null;
      put[id] = index;
    } else if (isUnreturned && output !== undefined) return null;
    else if (id === NOTHING) empties.push(index);
    else if (id === UNKNOWN && input.f === 'take') unknownTakes.push(index);
    else if (id === UNKNOWN && !isUnreturned) unknownPeeks.push(index);
  }
  for (const [index, { input }] of operations.entries()) {
    const id = numbers[index]!;
    if (id < 0 || input.f === 'put') continue;
    if (put[id] === NONE) return { witness: [index] };
    if (input.f === 'peek') peeks[id]!.push(index);
    else if (take[id] === NONE) take[id] = index;
    else return { witness: [put[id]!, take[id]!, index] };
  }
  return addPresenceIntervals({
    timeline,
    calls: findCallPositions(timeline),
    values,
    put,
    take,
    peeks,
    empties,
    unknownTakes,
    unknownPeeks,
  });
};

/**
 * Adds each value's first return and last call. Returns a contradiction if a value's operations are in an impossible
 * order.
 */
export const addPresenceIntervals = (spans: Omit<Spans, 'firstReturn' | 'lastCall'>): Spans | Contradiction => {
  const { timeline, calls, values, put, take } = spans;
  const { returns, events } = timeline;
  const firstReturn = new Int32Array(values.length);
  const lastCall = new Int32Array(values.length);
  for (let id = 0; id < values.length; id++) {
    const putIndex = put[id]!;
    const takeIndex = take[id]!;
    firstReturn[id] = returns[putIndex]!;
    lastCall[id] = calls[putIndex]!;
    for (const index of readersOf(spans, id)) {
      if (returns[index]! < calls[putIndex]!) return { witness: [putIndex, index] };
      if (takeIndex !== NONE && returns[takeIndex]! < calls[index]!) return { witness: [putIndex, index, takeIndex] };
      firstReturn[id] = Math.min(firstReturn[id]!, returns[index]!);
      lastCall[id] = Math.max(lastCall[id]!, calls[index]!);
    }
    if (takeIndex === NONE) lastCall[id] = events.length;
  }
  return { ...spans, firstReturn, lastCall };
};

/** Whether any operation saw the value. If none did and its put never returned, the put need not have happened. */
export const isSeen = ({ take, peeks }: Spans, id: number): boolean => take[id] !== NONE || peeks[id]!.length > 0;

/** Values that must have been put, in order of their puts' calls. */
export const listRequiredValues = (spans: Spans): number[] => {
  const { put, timeline, values } = spans;
  const ids: number[] = [];
  for (let id = 0; id < values.length; id++)
    if (timeline.returns[put[id]!]! < timeline.events.length || isSeen(spans, id)) ids.push(id);
  return ids;
};

/** All operations of a value: put, peeks, take. */
export const operationsOf = (spans: Spans, id: number): number[] => [spans.put[id]!, ...readersOf(spans, id)];

/** A value's peeks, then its take: the operations that take effect while it is next to be taken. */
export const readersOf = ({ take, peeks }: Pick<Spans, 'take' | 'peeks'>, id: number): readonly number[] =>
  take[id] === NONE ? peeks[id]! : [...peeks[id]!, take[id]!];

/**
 * Maps each gap to the first free gap from there on, or to the gap count. A gap is free if no value is definitely
 * present in it.
 */
export const findFreeGaps = (spans: Spans, ids: readonly number[]): Int32Array => {
  const { firstReturn, lastCall, timeline } = spans;
  const gaps = timeline.events.length + 1;
  const changes = new Int32Array(gaps + 1);
  for (const id of ids) {
    if (firstReturn[id]! >= lastCall[id]!) continue;
    changes[firstReturn[id]! + 1]!++;
    changes[lastCall[id]! + 1]!--;
  }
  const next = new Int32Array(gaps + 1);
  next[gaps] = gaps;
  for (let gap = 1; gap < gaps; gap++) changes[gap]! += changes[gap - 1]!;
  for (let gap = gaps - 1; gap >= 0; gap--) next[gap] = changes[gap] === 0 ? gap : next[gap + 1]!;
  return next;
};

/**
 * Picks a few of `ids` so that at least one is definitely present in every gap of the range. Such a cover must exist.
 */
export const findCoveringValues = (spans: Spans, ids: readonly number[], from: number, to: number): number[] => {
  const { firstReturn, lastCall } = spans;
  const ascending = ids.filter(
    (id) => firstReturn[id]! < lastCall[id]! && firstReturn[id]! < to && lastCall[id]! >= from,
  );
  ascending.sort((a, b) => firstReturn[a]! - firstReturn[b]!);
  const chosen: number[] = [];
  let next = 0;
  let best = NONE;
  for (let gap = from; gap <= to; gap = lastCall[best]! + 1) {
    for (; next < ascending.length && firstReturn[ascending[next]!]! < gap; next++)
      if (best === NONE || lastCall[ascending[next]!]! > lastCall[best]!) best = ascending[next]!;
    chosen.push(best);
  }
  return chosen;
};

/** An operation, and the gap in which it takes effect. */
export interface Placement {
  readonly index: number;
  readonly gap: number;
}

/**
 * Inserts the `extra` operations into an order.
 * @param order each operation must be able to take effect at the latest call among it and its predecessors
 */
export const insertPlacements = (
  calls: Int32Array,
  order: readonly number[],
  extra: Placement[],
): readonly number[] => {
  if (extra.length === 0) return order;
  let moment = 0;
  const placed = order.map((index) => {
    moment = Math.max(moment, calls[index]! + 1);
    return { index, gap: moment };
  });
  return mergeByGap(
    extra.sort((a, b) => a.gap - b.gap),
    placed,
  );
};

/** Merges two lists sorted by gap. On a tie, `first` goes first. */
export const mergeByGap = (first: readonly Placement[], second: readonly Placement[]): number[] => {
  const order: number[] = [];
  let next = 0;
  for (const { index, gap } of second) {
    while (next < first.length && first[next]!.gap <= gap) order.push(first[next++]!.index);
    order.push(index);
  }
  while (next < first.length) order.push(first[next++]!.index);
  return order;
};
