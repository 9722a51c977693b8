/**
 * Stacks in which every value is put (pushed) once. Sound and complete, and returns an order on a pass. The idea of
 * removing values that can't matter is Lee and Mathur's (OOPSLA 2025); the choice of values is justified here.
 *
 * As in spans.ts, a gap is the instant between two consecutive events, and f and s are the first return and the last
 * call among a value's operations. A backward value (s < f) can be put, seen and taken within one gap without affecting
 * any other, so it is set aside and inserted last. Every other value is definitely present in the gaps f + 1 … s.
 * Overlapping ranges form a component.
 *
 * 1. Components are independent. Between two of them is a gap in which no value is definitely present. From any
 *    linearization, take first the values before the gap, with each operation no later than the gap, then the values
 *    after it, with each no earlier. This is also a linearization, because each value has either all its calls before
 *    the gap or all its returns after it.
 * 2. The stack is never empty during a component. So one value b stays at the bottom throughout, and all others are put
 *    after it and taken before it. This requires that b's put is called before the first return of all others, that b's
 *    take (if any) returns after the last call of all others, and that each peek of b has a gap in which no other value
 *    is definitely present.
 * 3. Any such b will do. If the component has an order with b, it has one without b. By 1, the parts between the gaps
 *    in which b was seen are independent, and b can be put before all of them and taken after all of them. So remove b
 *    and recurse on the components of the remaining values.
 * 4. Takes and peeks that found nothing act like peeks at an imaginary bottom below all values.
 *
 * One segment tree over gaps finds the components, and another over values finds the candidates for b. Each value is
 * removed once. This takes O(n log n) if the candidates whose times fit are few or have no peeks; otherwise more
 * candidates may have to be tested.
 */

import { findMinimalWitness } from '../search/quick-xplain.ts';
import { createCoverage } from './coverage.ts';
import type { OrderFinder } from './intervals.ts';
import { findCoveringValues, insertPlacements, NONE, operationsOf, type Spans } from './spans.ts';

export const findStackOrder: OrderFinder = (spans, ids, empties) => {
  const result = decompose(spans, ids, empties);
  if ('order' in result) return result;
  if ('empty' in result) {
    const { calls, timeline } = spans;
    const covering = findCoveringValues(spans, ids, calls[result.empty]! + 1, timeline.returns[result.empty]!);
    return { witness: [result.empty, ...covering.flatMap((id) => operationsOf(spans, id))] };
  }
  const values = findMinimalWitness(result.stuck, (part) => !('order' in decompose(spans, part, [])));
  return { witness: values.flatMap((id) => operationsOf(spans, id)) };
};

type Decomposition =
  | { readonly order: readonly number[] }
  /** An operation that found nothing, although the stack cannot have been empty. */
  | { readonly empty: number }
  /** Values that have no order. */
  | { readonly stuck: readonly number[] };

/** An operation that needs a gap in which nothing lies above the value that it saw. */
interface Peek {
  readonly index: number;
  readonly gap: number;
}

/** A bottom value that has been put, and the values still to be placed above it. */
interface Level {
  readonly bottom: number;
  /** In order of gap. */
  readonly peeks: readonly Peek[];
  nextPeek: number;
  /** The level's remaining values are `forward[next]` up to, not including, `forward[end]`. */
  next: number;
  readonly end: number;
}

const decompose = (spans: Spans, ids: readonly number[], empties: readonly number[]): Decomposition => {
  const { calls, put, take, firstReturn, lastCall, timeline } = spans;
  const { returns } = timeline;
  const gaps = timeline.events.length + 1;
  const forward = ids
    .filter((id) => firstReturn[id]! < lastCall[id]!)
    .sort((a, b) => firstReturn[a]! - firstReturn[b]!);
  const coverage = createCoverage(gaps);
  for (const id of forward) coverage.add(firstReturn[id]! + 1, lastCall[id]!, 1);
  const candidates = createCandidates(
    forward.map((id) => calls[put[id]!]!),
    forward.map((id) => (take[id] === NONE ? gaps : returns[take[id]!]!)),
  );

  /**
   * Gives each peek the first uncovered gap of its interval within `from … to`. Returns the index of a peek that has
   * none.
   */
  const placePeeks = (indexes: readonly number[], from: number, to: number): Peek[] | number => {
    const peeks: Peek[] = [];
    for (const index of indexes) {
      const gap = coverage.nextFree(Math.max(from, calls[index]! + 1));
      if (gap > Math.min(to, returns[index]!)) return index;
      peeks.push({ index, gap });
    }
    return peeks.sort((a, b) => a.gap - b.gap);
  };

  /**
   * Removes the bottom value of the component that covers gaps `from + 1 … to`. Returns its level, or null if no value
   * qualifies.
   */
  const removeBottom = (from: number, to: number, start: number, end: number): Level | null => {
    for (let at = candidates.find(start, end, from, to); at !== NONE; at = candidates.find(at + 1, end, from, to)) {
      const bottom = forward[at]!;
      coverage.add(firstReturn[bottom]! + 1, lastCall[bottom]!, -1);
      const found = placePeeks(spans.peeks[bottom]!, from, to + 1);
      if (typeof found !== 'number') {
        candidates.remove(at);
        return { bottom, peeks: found, nextPeek: 0, next: start, end };
      }
      coverage.add(firstReturn[bottom]! + 1, lastCall[bottom]!, 1);
    }
    return null;
  };

  const emptyPeeks = placePeeks(empties, 0, gaps);
  if (typeof emptyPeeks === 'number') return { empty: emptyPeeks };
  const order: number[] = [];
  const levels: Level[] = [{ bottom: NONE, peeks: emptyPeeks, nextPeek: 0, next: 0, end: forward.length }];
  for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
    const start = candidates.nextFrom(level.next);
    const from = start < level.end ? firstReturn[forward[start]!]! : gaps;
    for (; level.nextPeek < level.peeks.length && level.peeks[level.nextPeek]!.gap <= from; level.nextPeek++)
      order.push(level.peeks[level.nextPeek]!.index);
    if (start >= level.end) {
      if (level.bottom !== NONE && take[level.bottom] !== NONE) order.push(take[level.bottom]!);
      levels.pop();
      continue;
    }
    const to = coverage.nextFree(from + 1) - 1;
    let end = start;
    for (let high = level.end; end < high;) {
      const middle = (end + high) >>> 1;
      if (firstReturn[forward[middle]!]! <= to) end = middle + 1;
      else high = middle;
    }
    level.next = end;
    const above = removeBottom(from, to, start, end);
    if (above === null) return { stuck: forward.slice(start, end).filter((_, at) => candidates.isThere(start + at)) };
    order.push(put[above.bottom]!);
    levels.push(above);
  }
  // In the gap after its last call, a backward value can be put, seen and taken.
  const backward = ids.filter((id) => firstReturn[id]! > lastCall[id]!);
  const backwardPlacements = backward.flatMap((id) =>
    operationsOf(spans, id).map((index) => ({ index, gap: lastCall[id]! + 1 })),
  );
  return { order: insertPlacements(calls, order, backwardPlacements) };
};

/**
 * Candidates for the bottom value: a segment tree whose nodes hold the earliest put call and the latest take return.
 */
const createCandidates = (putCalls: readonly number[], takeReturns: readonly number[]) => {
  const n = putCalls.length;
  let leaves = 1;
  while (leaves < n) leaves *= 2;
  const earliest = new Int32Array(2 * leaves).fill(2 ** 31 - 1);
  const latest = new Int32Array(2 * leaves).fill(-1);
  const update = (node: number): void => {
    earliest[node] = Math.min(earliest[2 * node]!, earliest[2 * node + 1]!);
    latest[node] = Math.max(latest[2 * node]!, latest[2 * node + 1]!);
  };
  for (let at = 0; at < n; at++) {
    earliest[leaves + at] = putCalls[at]!;
    latest[leaves + at] = takeReturns[at]!;
  }
  for (let node = leaves - 1; node >= 1; node--) update(node);

  const isThere = (at: number): boolean => latest[leaves + at]! >= 0;
  /** The first matching index in [start, end) under this node, whose range starts at `begin`; NONE if there is none. */
  const descend = (
    node: number,
    begin: number,
    size: number,
    start: number,
    end: number,
    putBefore: number,
    takeAfter: number,
  ): number => {
    if (begin >= end || begin + size <= start) return NONE;
    if (earliest[node]! >= putBefore || latest[node]! <= takeAfter) return NONE;
    if (size === 1) return begin;
    const half = size / 2;
    const left = descend(2 * node, begin, half, start, end, putBefore, takeAfter);
    return left !== NONE ? left : descend(2 * node + 1, begin + half, half, start, end, putBefore, takeAfter);
  };
  return {
    isThere,
    /**
     * The first value in [start, end) whose put is called before `putBefore` and whose take returns after `takeAfter`.
     */
    find: (start: number, end: number, putBefore: number, takeAfter: number): number =>
      descend(1, 0, leaves, start, end, putBefore, takeAfter),
    /** The first remaining value at or after `start`; `n` if there is none. */
    nextFrom(start: number): number {
      const found = descend(1, 0, leaves, start, n, 2 ** 31 - 1, -1);
      return found === NONE ? n : found;
    },
    remove(at: number): void {
      earliest[leaves + at] = 2 ** 31 - 1;
      latest[leaves + at] = -1;
      for (let node = (leaves + at) >> 1; node >= 1; node >>= 1) update(node);
    },
  };
};
