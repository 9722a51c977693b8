/**
 * FIFO queues in which every value is put once. Sound and complete, O(n log n), and returns an order on a pass. The
 * argument follows Lee and Mathur (OOPSLA 2025), who remove one value at a time, and Abdulla et al. (PLDI 2025).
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

import type { OrderOf } from './intervals.ts';
import { coveringValues, freeGaps, merged, NONE, operationsOf, type Placed, type Spans, seersOf } from './spans.ts';

export const queueOrder: OrderOf = (spans, ids, empties) => {
  const { calls, first, last, timeline } = spans;
  const free = freeGaps(spans, ids);
  const byGap = new Map<number, number[]>();
  for (const index of empties) {
    const gap = free[calls[index]! + 1]!;
    if (gap > timeline.returns[index]!) {
      const covering = coveringValues(spans, ids, calls[index]! + 1, timeline.returns[index]!);
      return { witness: [index, ...covering.flatMap((id) => operationsOf(spans, id))] };
    }
    byGap.set(gap, [...(byGap.get(gap) ?? []), index]);
  }
  const cuts = Int32Array.from(byGap.keys()).sort();
  // Side k lies between the cuts k - 1 and k.
  const sides: number[][] = Array.from({ length: cuts.length + 1 }, () => []);
  for (const id of ids) {
    const side = countBelow(cuts, Math.min(first[id]!, last[id]!) + 1);
    const cut = cuts[side];
    if (cut !== undefined && cut > last[id]! && cut <= first[id]!) byGap.get(cut)!.push(...operationsOf(spans, id));
    else sides[side]!.push(id);
  }
  const order: number[] = [];
  for (const [side, members] of sides.entries()) {
    const values = orderOfValues(spans, members);
    if ('cycle' in values) return { witness: values.cycle.flatMap((id) => operationsOf(spans, id)) };
    for (const index of orderOfSide(spans, values.order, cuts[side - 1] ?? 0)) order.push(index);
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

const orderOfValues = (spans: Spans, ids: readonly number[]): ValueOrder => {
  const { calls, put, first, last, timeline } = spans;
  const end = timeline.events.length;
  // From here on, values are identified by their index in `ids`.
  const putCall = ids.map((id) => calls[put[id]!]!);
  const firstReturn = ids.map((id) => first[id]!);
  /** The first return and last call of the operations that saw the value. */
  const seenReturn = ids.map((id) => seersOf(spans, id).reduce((min, at) => Math.min(min, timeline.returns[at]!), end));
  const seenCall = ids.map((id) => last[id]!);

  const byPutCall = ascending(putCall);
  const bySeenCall = ascending(seenCall);
  const leastReturn = createMinimum(firstReturn);
  const leastSeen = createMinimum(seenReturn);
  const putEligible = new Uint8Array(ids.length);
  const seenEligible = new Uint8Array(ids.length);
  const ready: number[] = [];
  let nextPut = 0;
  let nextSeen = 0;
  const order: number[] = [];
  /** Used when no value is eligible: steps from each value to one that must precede it, until a value repeats. */
  const cycleFrom = (start: number): number[] => {
    const path: number[] = [];
    let at = start;
    while (!path.includes(at)) {
      path.push(at);
      if (putEligible[at] === 0) at = leastReturn.holder();
      else at = leastSeen.holder() === at ? leastSeen.other() : leastSeen.holder();
    }
    return path.slice(path.indexOf(at)).map((position) => ids[position]!);
  };
  while (order.length < ids.length) {
    const leastPutReturn = firstReturn[leastReturn.holder()]!;
    for (; nextPut < ids.length && putCall[byPutCall[nextPut]!]! <= leastPutReturn; nextPut++) {
      const at = byPutCall[nextPut]!;
      putEligible[at] = 1;
      if (seenEligible[at] === 1) ready.push(at);
    }
    const holder = leastSeen.holder();
    for (; nextSeen < ids.length && seenCall[bySeenCall[nextSeen]!]! <= seenReturn[holder]!; nextSeen++) {
      const at = bySeenCall[nextSeen]!;
      if (seenEligible[at] === 1) continue;
      seenEligible[at] = 1;
      if (putEligible[at] === 1) ready.push(at);
    }
    // The value with the earliest return does not block itself, so compare it with the second earliest.
    if (seenEligible[holder] === 0 && seenCall[holder]! <= (seenReturn[leastSeen.other()] ?? end)) {
      seenEligible[holder] = 1;
      if (putEligible[holder] === 1) ready.push(holder);
    }
    const at = ready.pop();
    if (at === undefined) return { cycle: cycleFrom(holder) };
    order.push(ids[at]!);
    leastReturn.remove(at);
    leastSeen.remove(at);
  }
  return { order };
};

const ascending = (keys: readonly number[]): number[] => keys.map((_, at) => at).sort((a, b) => keys[a]! - keys[b]!);

/** Tracks the smallest and second smallest key as keys are removed. */
const createMinimum = (keys: readonly number[]) => {
  const sorted = ascending(keys);
  const rank = new Int32Array(keys.length);
  for (let at = 0; at < sorted.length; at++) rank[sorted[at]!] = at;
  // A linked list over ranks, with a head at the end.
  const head = keys.length;
  const next = Int32Array.from(keys, (_, at) => at + 1);
  const previous = Int32Array.from(keys, (_, at) => (at === 0 ? head : at - 1));
  let least = 0;
  return {
    /** Index of the smallest remaining key. */
    holder: (): number => sorted[least] ?? NONE,
    /** Index of the second smallest; NONE if only one remains. */
    other: (): number => sorted[next[least]!] ?? NONE,
    remove(at: number): void {
      const place = rank[at]!;
      if (place === least) least = next[place]!;
      else next[previous[place]!] = next[place]!;
      if (next[place]! < head) previous[next[place]!] = previous[place]!;
    },
  };
};

/** Places each operation as early as possible. Within a gap, puts precede takes and peeks. */
const orderOfSide = (spans: Spans, values: readonly number[], start: number): readonly number[] => {
  const { calls, put } = spans;
  const puts: Placed[] = [];
  const seers: Placed[] = [];
  let putGap = start;
  let seenGap = start;
  for (const id of values) {
    putGap = Math.max(putGap, calls[put[id]!]! + 1);
    puts.push({ index: put[id]!, gap: putGap });
    for (const index of seersOf(spans, id)) {
      seenGap = Math.max(seenGap, putGap, calls[index]! + 1);
      seers.push({ index, gap: seenGap });
    }
  }
  return merged(puts, seers);
};
