/**
 * A heuristic that finds a linearization for a counter with many adds that never returned. The general search tries
 * every sum of them. This one takes such adds only to reach a count that was read, and picks one subset for that.
 *
 * It is a best-first search: a configuration's rank is the event that it has reached, minus a penalty for each time it
 * used unreturned adds. It never goes far back, so its time is linear. It may miss an order, so it cannot prove a
 * violation.
 */

import type { Timeline } from '../timeline.ts';
import { addExact, amountOf, type CounterInput, type CounterOutput } from './amounts.ts';

/** Before relying on an add that never returned, try all other orders of this many events. */
const PENALTY_EVENTS = 24;
/** Configurations that rank this far behind the best one are forgotten. */
const MEMORY_EVENTS = 500;
/** The search gives up after this many configurations without progress. */
const STUCK_MAX = 200_000;
/** How many sums are tried to close one gap. */
const SUMS_MAX = 2000;

/** An immutable linked list of operation indices, newest first. */
interface OperationList {
  readonly last: number;
  readonly before: OperationList | null;
}

interface Configuration {
  readonly event: number;
  readonly count: number;
  /** The open operations that will return and have not taken effect. */
  readonly owed: readonly number[];
  /** The called adds that never return and have not taken effect, by amount. */
  readonly spare: ReadonlyMap<number, OperationList>;
  readonly penalty: number;
  readonly order: OperationList | null;
}

/**
 * Returns a resumable search. Its result is an order, null if it gave up, or 'more' if it was interrupted. In `events`,
 * i is the call of operation i and ~i its return; `returns[i]` is `events.length` if it never returned.
 */
export const createHeuristicSearch = (
  { operations, events, returns }: Timeline<CounterInput, CounterOutput>,
  initial: number,
) => {
  const amounts = operations.map(({ input }) => amountOf(input));
  /** The count that each operation must find, or undefined if any will do. */
  const requiredCounts = operations.map(({ input, output }, at) =>
    input.f === 'add' || typeof output !== 'number' ? undefined : addExact(output, -amounts[at]!),
  );
  const onlyGrows = amounts.every((amount) => amount >= 0);
  /**
   * The priority queue, by rank: configurations to expand, and deferred attempts to close a gap with unreturned adds.
   */
  const queue = new Map<number, (Configuration | (() => void))[]>();
  const seen = new Map<number, Set<string>>();
  let rank = 0;
  let bestRank = 0;
  let furthest = 0;
  let stepsWithoutProgress = 0;
  let finished: Configuration | undefined;

  const enqueue = (at: number, task: Configuration | (() => void)): void => {
    if (queue.has(at)) queue.get(at)!.push(task);
    else queue.set(at, [task]);
    rank = Math.max(rank, at);
  };

  /** Lets matching reads take effect, advances to the first return of an owed operation, and queues the result. */
  const advanceAndEnqueue = (from: Configuration): void => {
    let { event, spare, order } = from;
    const { count, penalty } = from;
    const owed: number[] = [];
    const open = (index: number): void => {
      if (amounts[index] === 0 && (requiredCounts[index] ?? count) === count) order = { last: index, before: order };
      else owed.push(index);
    };
    from.owed.forEach(open);
    for (; event < events.length && !owed.includes(~events[event]!); event++) {
      const index = events[event]!;
      if (index < 0) continue;
      if (returns[index]! < events.length) open(index);
      else if (amounts[index] !== 0 && requiredCounts[index] === undefined)
        spare = new Map(spare).set(amounts[index]!, { last: index, before: spare.get(amounts[index]!) ?? null });
    }
    if (onlyGrows && owed.some((index) => (requiredCounts[index] ?? count) < count)) return;
    const next = { event, count, owed, spare, penalty, order };
    if (event === events.length) finished = next;
    const seenAtEvent = seen.get(event) ?? new Set<string>();
    const key = `${count} ${owed}`;
    if (seenAtEvent.has(key)) return;
    seen.set(event, seenAtEvent.add(key));
    if (event > furthest) {
      stepsWithoutProgress = 0;
      bestRank = event - penalty;
    }
    for (; furthest < event; furthest++) seen.delete(furthest - MEMORY_EVENTS);
    enqueue(event - penalty, next);
  };

  const closeGap = (from: Configuration, count: number): void => {
    const applied = applySubsetWithSum(from, addExact(count, -from.count), onlyGrows);
    if (applied !== null) advanceAndEnqueue({ ...from, ...applied, count, penalty: from.penalty + PENALTY_EVENTS });
  };

  const expand = (from: Configuration): void => {
    const { event, count, owed, order, penalty } = from;
    const moves: number[] = [];
    const wanted = new Set<number>();
    for (const index of [...owed].sort((a, b) => returns[a]! - returns[b]!)) {
      if ((requiredCounts[index] ?? count) !== count) wanted.add(requiredCounts[index]!);
      // Of two equal operations, the one that returns first can go first.
      else if (
        !moves.some((other) => amounts[other] === amounts[index] && requiredCounts[other] === requiredCounts[index])
      )
        moves.push(index);
    }
    for (const index of moves.reverse())
      advanceAndEnqueue({
        ...from,
        count: addExact(count, amounts[index]!),
        owed: owed.filter((other) => other !== index),
        order: { last: index, before: order },
      });
    if (from.spare.size > 0)
      for (const other of wanted) enqueue(event - penalty - PENALTY_EVENTS, () => closeGap(from, other));
  };

  advanceAndEnqueue({ event: 0, count: initial, owed: [], spare: new Map(), penalty: 0, order: null });
  return (interrupted: () => boolean): number[] | null | 'more' => {
    while (finished === undefined) {
      if (rank < bestRank - MEMORY_EVENTS || stepsWithoutProgress++ > STUCK_MAX) return null;
      if (interrupted()) return 'more';
      if (queue.size > 2 * MEMORY_EVENTS)
        for (const old of queue.keys()) if (old < bestRank - MEMORY_EVENTS) queue.delete(old);
      const task = queue.get(rank)?.pop();
      if (task === undefined) queue.delete(rank--);
      else if (typeof task === 'function') task();
      else expand(task);
    }
    const order: number[] = [];
    for (let step = finished.order; step !== null; step = step.before) order.push(step.last);
    return order.reverse();
  };
};

type AppliedAdds = Pick<Configuration, 'spare' | 'order'>;

/** Lets as few spare adds as possible take effect that add up to `gap`; null if none were found. */
const applySubsetWithSum = (from: AppliedAdds, gap: number, onlyGrows: boolean): AppliedAdds | null => {
  const sums = new Map<number, AppliedAdds>([[0, from]]);
  const take = ({ spare, order }: AppliedAdds, amount: number): AppliedAdds => {
    const { last, before } = spare.get(amount)!;
    const remaining = new Map(spare);
    if (before === null) remaining.delete(amount);
    else remaining.set(amount, before);
    return { spare: remaining, order: { last, before: order } };
  };
  for (const [sum, taken] of sums) {
    if (taken.spare.has(addExact(gap, -sum))) return take(taken, addExact(gap, -sum));
    for (const amount of taken.spare.keys()) {
      if (sums.size >= SUMS_MAX) break;
      const next = addExact(sum, amount);
      if (!sums.has(next) && !(onlyGrows && next > gap)) sums.set(next, take(taken, amount));
    }
  }
  return null;
};
