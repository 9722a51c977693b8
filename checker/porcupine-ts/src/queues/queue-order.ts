/**
 * FIFO queues in which every value is put once. Sound and complete, O(n log n), and returns an order on a pass. The
 * argument follows Lee and Mathur (OOPSLA 2025), who remove one value at a time, and Abdulla et al. (PLDI 2025). As in
 * spans.ts, f(v) is the first return among the operations on value v, and a gap is the instant between two consecutive
 * events.
 *
 * Values must be seen in the order in which they were put. Value a must precede b if a's put must have taken effect
 * before b's (first return f(a) < call of b's put), or if an operation that saw a returned before the last call of
 * those that saw b. A value that is never taken counts as seen last. To find an order, repeatedly remove a value that
 * no remaining value must precede. This test needs only the minimum f and the earliest return of an operation that saw
 * another value. Both only increase, so each value becomes eligible once. If no value is eligible, each is blocked by
 * the holder of one of these minima, which must precede it. Following the blockers leads to a cycle of at most three
 * values, which is a violation on its own.
 *
 * Given a value order without such contradictions, let each put take effect as early as possible: at the latest call
 * among it and the earlier puts. Let each operation that sees a value v take effect at the latest call among it, the
 * earlier such operations, and the puts up to v's. This is never after its return: if one of those puts were called
 * after an operation that saw v returned, that call would also be later than f(v).
 *
 * A take or peek that found nothing needs a gap in which no value is definitely present (overlapping values keep the
 * queue non-empty). Choose such a gap x for each, and cut the history there. If all of a value's operations can take
 * effect in x, place them there. Every other value lies on one side, and no value on a later side has to precede one on
 * an earlier side. So if the history without the empty results has an order, each side has one, and the queue is empty
 * between the sides.
 */

import type { OrderFinder } from './intervals.ts';
import {
  findCoveringValues,
  findFreeGaps,
  mergeByGap,
  NONE,
  operationsOf,
  type Placement,
  readersOf,
  type Spans,
} from './spans.ts';

export const findQueueOrder: OrderFinder = (spans, ids, empties) => {
  const { calls, firstReturn, lastCall, timeline } = spans;
  const nextFreeGap = findFreeGaps(spans, ids);
  const byGap = new Map<number, number[]>();
  for (const index of empties) {
    const gap = nextFreeGap[calls[index]! + 1]!;
    if (gap > timeline.returns[index]!) {
      const covering = findCoveringValues(spans, ids, calls[index]! + 1, timeline.returns[index]!);
      return { witness: [index, ...covering.flatMap((id) => operationsOf(spans, id))] };
    }
    byGap.getOrInsert(gap, []).push(index);
  }
  const cuts = Int32Array.from(byGap.keys()).sort();
  // Side k lies between the cuts k - 1 and k.
  const sides: number[][] = Array.from({ length: cuts.length + 1 }, () => []);
  for (const id of ids) {
    const side = countBelow(cuts, Math.min(firstReturn[id]!, lastCall[id]!) + 1);
    const cut = cuts[side];
    if (cut !== undefined && cut > lastCall[id]! && cut <= firstReturn[id]!)
      byGap.get(cut)!.push(...operationsOf(spans, id));
    else sides[side]!.push(id);
  }
  const order: number[] = [];
  for (const [side, members] of sides.entries()) {
    const values = sortValues(spans, members);
    if ('cycle' in values) return { witness: values.cycle.flatMap((id) => operationsOf(spans, id)) };
    for (const index of placeOperations(spans, values.order, cuts[side - 1] ?? 0)) order.push(index);
    if (side < cuts.length) order.push(...byGap.get(cuts[side]!)!);
  }
  return { order };
};

/** How many of the ascending numbers are below the limit. */
const countBelow = (ascending: Int32Array, limit: number): number => {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ascending[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
};

type ValueOrder = { readonly order: readonly number[] } | { readonly cycle: readonly number[] };

const sortValues = (spans: Spans, ids: readonly number[]): ValueOrder => {
  const { calls, put, firstReturn, lastCall, timeline } = spans;
  const end = timeline.events.length;
  // From here on, values are identified by their index in `ids`.
  const putCall = ids.map((id) => calls[put[id]!]!);
  const putDeadline = ids.map((id) => firstReturn[id]!);
  /** The first return and last call of the operations that saw the value. */
  const seenReturn = ids.map((id) =>
    readersOf(spans, id).reduce((min, at) => Math.min(min, timeline.returns[at]!), end),
  );
  const seenCall = ids.map((id) => lastCall[id]!);

  const byPutCall = sortIndicesByKey(putCall);
  const bySeenCall = sortIndicesByKey(seenCall);
  const leastReturn = createMinTracker(putDeadline);
  const leastSeen = createMinTracker(seenReturn);
  const putEligible = new Uint8Array(ids.length);
  const seenEligible = new Uint8Array(ids.length);
  const ready: number[] = [];
  let nextPut = 0;
  let nextSeen = 0;
  const order: number[] = [];
  /** Used when no value is eligible: steps from each value to one that must precede it, until a value repeats. */
  const findCycleFrom = (start: number): number[] => {
    const path: number[] = [];
    let at = start;
    while (!path.includes(at)) {
      path.push(at);
      if (putEligible[at] === 0) at = leastReturn.smallest();
      else at = leastSeen.smallest() === at ? leastSeen.secondSmallest() : leastSeen.smallest();
    }
    return path.slice(path.indexOf(at)).map((position) => ids[position]!);
  };
  while (order.length < ids.length) {
    const leastPutReturn = putDeadline[leastReturn.smallest()]!;
    for (; nextPut < ids.length && putCall[byPutCall[nextPut]!]! <= leastPutReturn; nextPut++) {
      const at = byPutCall[nextPut]!;
      putEligible[at] = 1;
      if (seenEligible[at] === 1) ready.push(at);
    }
    const firstSeen = leastSeen.smallest();
    for (; nextSeen < ids.length && seenCall[bySeenCall[nextSeen]!]! <= seenReturn[firstSeen]!; nextSeen++) {
      const at = bySeenCall[nextSeen]!;
      if (seenEligible[at] === 1) continue;
      seenEligible[at] = 1;
      if (putEligible[at] === 1) ready.push(at);
    }
    // The value with the earliest return does not block itself, so compare it with the second earliest.
    if (seenEligible[firstSeen] === 0 && seenCall[firstSeen]! <= (seenReturn[leastSeen.secondSmallest()] ?? end)) {
      seenEligible[firstSeen] = 1;
      if (putEligible[firstSeen] === 1) ready.push(firstSeen);
    }
    const at = ready.pop();
    if (at === undefined) return { cycle: findCycleFrom(firstSeen) };
    order.push(ids[at]!);
    leastReturn.remove(at);
    leastSeen.remove(at);
  }
  return { order };
};

const sortIndicesByKey = (keys: readonly number[]): number[] =>
  keys.map((_, at) => at).sort((a, b) => keys[a]! - keys[b]!);

/** Tracks the smallest and second smallest key as keys are removed. */
const createMinTracker = (keys: readonly number[]) => {
  const sorted = sortIndicesByKey(keys);
  const rank = new Int32Array(keys.length);
  for (let at = 0; at < sorted.length; at++) rank[sorted[at]!] = at;
  // A linked list over ranks, with a head at the end.
  const head = keys.length;
  const next = Int32Array.from(keys, (_, at) => at + 1);
  const previous = Int32Array.from(keys, (_, at) => (at === 0 ? head : at - 1));
  let least = 0;
  return {
    /** Index of the smallest remaining key. */
    smallest: (): number => sorted[least] ?? NONE,
    /** Index of the second smallest; NONE if only one remains. */
    secondSmallest: (): number => sorted[next[least]!] ?? NONE,
    remove(at: number): void {
      const removedRank = rank[at]!;
      if (removedRank === least) least = next[removedRank]!;
      else next[previous[removedRank]!] = next[removedRank]!;
      if (next[removedRank]! < head) previous[next[removedRank]!] = previous[removedRank]!;
    },
  };
};

/** Places each operation as early as possible. Within a gap, puts precede takes and peeks. */
const placeOperations = (spans: Spans, values: readonly number[], start: number): readonly number[] => {
  const { calls, put } = spans;
  const puts: Placement[] = [];
  const readers: Placement[] = [];
  let putGap = start;
  let seenGap = start;
  for (const id of values) {
    putGap = Math.max(putGap, calls[put[id]!]! + 1);
    puts.push({ index: put[id]!, gap: putGap });
    for (const index of readersOf(spans, id)) {
      seenGap = Math.max(seenGap, putGap, calls[index]! + 1);
      readers.push({ index, gap: seenGap });
    }
  }
  return mergeByGap(puts, readers);
};
