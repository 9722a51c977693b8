/**
 * Finds a counter violation without a search. The adds that must lie between two reads, and those that may, bound the
 * difference between their counts. One sweep compares each read with a few baselines: the initial count, recent reads,
 * and the read that sets the highest floor. An add that returns the total counts as a read too.
 *
 * A read out of bounds proves a violation, but finding none proves nothing.
 */

import type { Timeline } from '../timeline.ts';
import { addExact, amountOf, type CounterInput, type CounterOutput } from './amounts.ts';

const EARLIER_READS = 8;

/** Separate sums of the positive and the negative amounts. */
interface Sums {
  readonly up: number;
  readonly down: number;
}

const NO_ADDS: Sums = { up: 0, down: 0 };

const addToSums = ({ up, down }: Sums, amount: number): Sums =>
  amount > 0 ? { up: addExact(up, amount), down } : { up, down: addExact(down, amount) };

interface Baseline {
  /** The read, or -1 for the initial count. */
  readonly index: number;
  readonly count: number;
  /** The adds that were acknowledged before it began, and its own amount. */
  readonly before: Sums;
  /** The acknowledged adds that began after it; `next` is the first operation that did. */
  readonly after: Sums;
  readonly next: number;
  /**
   * Its count minus all adds called by then that return. The rest must come from the initial count and from unreturned
   * adds.
   */
  readonly surplus: number;
}

/**
 * Returns the indices of the baseline read (unless that is the initial count) and of the read that is out of bounds.
 * Null if all reads are within their bounds.
 */
export const findOutOfBoundsRead = (
  { operations, events }: Timeline<CounterInput, CounterOutput>,
  initial: number,
): number[] | null => {
  let calledSums = NO_ADDS;
  let baselines: readonly Baseline[] = [
    { index: -1, count: initial, before: calledSums, after: calledSums, next: 0, surplus: initial },
  ];
  let next = 0;
  let returningTotal = 0;
  const baselinesAtCall = new Map<number, readonly Baseline[]>();
  for (const event of events) {
    // Event i is the call of operation i, and ~i is its return.
    const index = event < 0 ? ~event : event;
    const { input, output: count } = operations[index]!;
    if (event >= 0) {
      next++;
      if (operations[index]!.return !== null) returningTotal += amountOf(input);
      calledSums = addToSums(calledSums, amountOf(input));
      // Beyond the safe integers, sums are inexact and prove nothing.
      if (!Number.isSafeInteger(Math.ceil(Math.abs(initial) + calledSums.up - calledSums.down))) return null;
      if (input.f !== 'add') baselinesAtCall.set(index, baselines);
      continue;
    }
    const amount = amountOf(input);
    if (amount !== 0)
      baselines = baselines.map((baseline) =>
        index < baseline.next ? baseline : { ...baseline, after: addToSums(baseline.after, amount) },
      );
    if (input.f !== 'add' && typeof count === 'number') {
      const earlier = baselinesAtCall.get(index)!;
      baselinesAtCall.delete(index);
      // A recent read gives a shorter proof than the initial count.
      const contradicted = [...earlier.slice(1), earlier[0]!].find(({ count: base, before, after }) => {
        const { up, down } = addToSums(after, amount);
        const lowerBound = addExact(addExact(base, up), addExact(calledSums.down, -before.down));
        const upperBound = addExact(addExact(base, down), addExact(calledSums.up, -before.up));
        return count < lowerBound || count > upperBound;
      });
      if (contradicted !== undefined) return contradicted.index < 0 ? [index] : [contradicted.index, index];
      const highest = baselines.reduce((best, baseline) => (baseline.surplus > best.surplus ? baseline : best));
      baselines = [
        baselines[0]!,
        {
          index,
          count,
          before: addToSums(earlier[0]!.after, amount),
          after: NO_ADDS,
          next,
          surplus: count - returningTotal,
        },
        ...new Set([...baselines.slice(1, EARLIER_READS), highest]),
      ];
    }
  }
  return null;
};

/**
 * Completes the result of `findOutOfBoundsRead` with the adds that surely lie between its reads, or before its only
 * one.
 */
export const buildBoundsWitness = (
  { operations }: Timeline<CounterInput, CounterOutput>,
  reads: readonly number[],
): number[] => {
  const from = reads.length > 1 ? operations[reads[0]!]!.return! : -Infinity;
  const until = operations[reads.at(-1)!]!.call;
  return operations.flatMap(({ input, call, return: end }, index) =>
    reads.includes(index) || (amountOf(input) !== 0 && call > from && (end ?? until) < until) ? index : [],
  );
};
