/**
 * Finds an order for a counter with many adds that never returned. The general search tries every sum of them. This one
 * takes such adds only to reach a count that was read, picks one subset for that, and prefers orders that need fewer.
 * It never goes far back, so its time is linear. It may miss an order, so it cannot prove a violation.
 */

import type { Timeline } from '../timeline.ts';
import { amountOf, type CounterInput, type CounterOutput, plus } from './amounts.ts';

/** Before relying on an add that never returned, try all other orders of this many events. */
const PENALTY_EVENTS = 24;
/** Configurations that rank this far behind the best one are forgotten. */
const MEMORY_EVENTS = 500;
/** The search gives up after this many configurations without progress. */
const STUCK_MAX = 200_000;
/** How many sums are tried to close one gap. */
const SUMS_MAX = 2000;

interface Order {
  readonly last: number;
  readonly before: Order | null;
}

interface Configuration {
  readonly event: number;
  readonly count: number;
  /** The open operations that will return and have not taken effect. */
  readonly owed: readonly number[];
  /** The called adds that never return and have not taken effect, by amount. */
  readonly spare: ReadonlyMap<number, Order>;
  readonly penalty: number;
  readonly order: Order | null;
}

/** Returns a resumable search. Its result is an order, or null if it gave up. */
export const likelyOrder = (
  { operations, events, returns }: Timeline<CounterInput, CounterOutput>,
  initial: number,
) => {
  const amounts = operations.map(({ input }) => amountOf(input));
  /** The count that each operation must find, or undefined if any will do. */
  const needs = operations.map(({ input, output }, at) =>
    input.f === 'add' || typeof output !== 'number' ? undefined : plus(output, -amounts[at]!),
  );
  const onlyGrows = amounts.every((amount) => amount >= 0);
  const waiting = new Map<number, (Configuration | (() => void))[]>();
  const seen = new Map<number, Set<string>>();
  let rank = 0;
  let bestRank = 0;
  let furthest = 0;
  let stuck = 0;
  let finished: Configuration | undefined;

  const wait = (at: number, task: Configuration | (() => void)): void => {
    if (waiting.has(at)) waiting.get(at)!.push(task);
    else waiting.set(at, [task]);
    rank = Math.max(rank, at);
  };

  /** Lets matching reads take effect, advances to the first return of an owed operation, and queues the result. */
  const reach = (from: Configuration): void => {
    let { event, spare, order } = from;
    const { count, penalty } = from;
    const owed: number[] = [];
    const open = (index: number): void => {
      if (amounts[index] === 0 && (needs[index] ?? count) === count) order = { last: index, before: order };
      else owed.push(index);
    };
    from.owed.forEach(open);
    for (; event < events.length && !owed.includes(~events[event]!); event++) {
      const index = events[event]!;
      if (index < 0) continue;
      if (returns[index]! < events.length) open(index);
      else if (amounts[index] !== 0 && needs[index] === undefined)
        spare = new Map(spare).set(amounts[index]!, { last: index, before: spare.get(amounts[index]!) ?? null });
    }
    if (onlyGrows && owed.some((index) => (needs[index] ?? count) < count)) return;
    const next = { event, count, owed, spare, penalty, order };
    if (event === events.length) finished = next;
    const here = seen.get(event) ?? new Set<string>();
    const name = `${count} ${owed}`;
    if (here.has(name)) return;
    seen.set(event, here.add(name));
    if (event > furthest) [stuck, bestRank] = [0, event - penalty];
    for (; furthest < event; furthest++) seen.delete(furthest - MEMORY_EVENTS);
    wait(event - penalty, next);
  };

  const closeGap = (from: Configuration, count: number): void => {
    const filled = withSum(from, plus(count, -from.count), onlyGrows);
    if (filled !== null) reach({ ...from, ...filled, count, penalty: from.penalty + PENALTY_EVENTS });
  };

  const expand = (from: Configuration): void => {
    const { event, count, owed, order, penalty } = from;
    const moves: number[] = [];
    const wanted = new Set<number>();
    for (const index of [...owed].sort((a, b) => returns[a]! - returns[b]!)) {
      if ((needs[index] ?? count) !== count) wanted.add(needs[index]!);
      // Of two equal operations, the one that returns first can go first.
      else if (!moves.some((other) => amounts[other] === amounts[index] && needs[other] === needs[index]))
        moves.push(index);
    }
    for (const index of moves.reverse())
      reach({
        ...from,
        count: plus(count, amounts[index]!),
        owed: owed.filter((other) => other !== index),
        order: { last: index, before: order },
      });
    if (from.spare.size > 0)
      for (const other of wanted) wait(event - penalty - PENALTY_EVENTS, () => closeGap(from, other));
  };

  reach({ event: 0, count: initial, owed: [], spare: new Map(), penalty: 0, order: null });
  return (interrupted: () => boolean): number[] | null | 'more' => {
    while (finished === undefined) {
      if (rank < bestRank - MEMORY_EVENTS || stuck++ > STUCK_MAX) return null;
      if (interrupted()) return 'more';
      if (waiting.size > 2 * MEMORY_EVENTS)
        for (const old of waiting.keys()) if (old < bestRank - MEMORY_EVENTS) waiting.delete(old);
      const task = waiting.get(rank)?.pop();
      if (task === undefined) waiting.delete(rank--);
      else if (typeof task === 'function') task();
      else expand(task);
    }
    const order: number[] = [];
    for (let step = finished.order; step !== null; step = step.before) order.push(step.last);
    return order.reverse();
  };
};

type Taken = Pick<Configuration, 'spare' | 'order'>;

/** Lets as few spare adds as possible take effect that add up to `gap`; null if none were found. */
const withSum = (from: Taken, gap: number, onlyGrows: boolean): Taken | null => {
  const sums = new Map<number, Taken>([[0, from]]);
  const take = ({ spare, order }: Taken, amount: number): Taken => {
    const { last, before } = spare.get(amount)!;
    const left = new Map(spare);
    if (before === null) left.delete(amount);
    else left.set(amount, before);
    return { spare: left, order: { last, before: order } };
  };
  for (const [sum, taken] of sums) {
    if (taken.spare.has(plus(gap, -sum))) return take(taken, plus(gap, -sum));
    for (const amount of taken.spare.keys()) {
      if (sums.size >= SUMS_MAX) break;
      const next = plus(sum, amount);
      if (!sums.has(next) && !(onlyGrows && next > gap)) sums.set(next, take(taken, amount));
    }
  }
  return null;
};
