/**
 * Compares each read with the initial count, with recent reads, and with the read that sets the highest floor. The adds
 * that must or may lie between two of them bound their difference. An add that returns the total counts as a read too.
 */

import type { Timeline } from '../timeline.ts';
import { amountOf, type CounterInput, type CounterOutput, plus } from './amounts.ts';

const EARLIER_READS = 8;

/** Separate sums of the positive and the negative amounts. */
type Sums = readonly [up: number, down: number];
const added = ([up, down]: Sums, amount: number): Sums =>
  amount > 0 ? [plus(up, amount), down] : [up, plus(down, amount)];

interface Known {
  /** The read, or -1 for the initial count. */
  readonly index: number;
  readonly count: number;
  /** The adds that were acknowledged before it began, and its own amount. */
  readonly before: Sums;
  /** The acknowledged adds that began after it; `next` is the first operation that did. */
  readonly after: Sums;
  readonly next: number;
  /** The part of its count that the adds called by then, of those that return, do not explain. */
  readonly surplus: number;
}

/**
 * Returns the position of a read that is out of bounds, after that of the earlier read, if it takes one. Null if there
 * is none.
 */
export const outOfBounds = (
  { operations, events }: Timeline<CounterInput, CounterOutput>,
  initial: number,
): number[] | null => {
  let called: Sums = [0, 0];
  let known: readonly Known[] = [
    { index: -1, count: initial, before: called, after: called, next: 0, surplus: initial },
  ];
  let next = 0;
  let returning = 0;
  const knownAtCall = new Map<number, readonly Known[]>();
  for (const event of events) {
    const index = event < 0 ? ~event : event;
    const { input, output: count } = operations[index]!;
    if (event >= 0) {
      next++;
      if (operations[index]!.return !== null) returning += amountOf(input);
      called = added(called, amountOf(input));
      if (!Number.isSafeInteger(Math.ceil(Math.abs(initial) + called[0] - called[1]))) return null;
      if (input.f !== 'add') knownAtCall.set(index, known);
      continue;
    }
    const own = amountOf(input);
    if (own !== 0) known = known.map((one) => (index < one.next ? one : { ...one, after: added(one.after, own) }));
    if (input.f !== 'add' && typeof count === 'number') {
      const earlier = knownAtCall.get(index)!;
      knownAtCall.delete(index);
      // A recent read gives a shorter proof than the initial count.
      const broken = [...earlier.slice(1), earlier[0]!].find(({ count: base, before, after }) => {
        const [up, down] = added(after, own);
        return (
          count < plus(plus(base, up), plus(called[1], -before[1])) ||
          count > plus(plus(base, down), plus(called[0], -before[0]))
        );
      });
      if (broken !== undefined) return broken.index < 0 ? [index] : [broken.index, index];
      const highest = known.reduce((best, one) => (one.surplus > best.surplus ? one : best));
      known = [
        known[0]!,
        { index, count, before: added(earlier[0]!.after, own), after: [0, 0], next, surplus: count - returning },
        ...new Set([...known.slice(1, EARLIER_READS), highest]),
      ];
    }
  }
  return null;
};

/** Completes the result of `outOfBounds` with the adds that surely lie between its reads, or before its only one. */
export const withSureAdds = (
  { operations }: Timeline<CounterInput, CounterOutput>,
  reads: readonly number[],
): number[] => {
  const from = reads.length > 1 ? operations[reads[0]!]!.return! : -Infinity;
  const until = operations[reads.at(-1)!]!.call;
  return operations.flatMap(({ input, call, return: end }, index) =>
    reads.includes(index) || (amountOf(input) !== 0 && call > from && (end ?? until) < until) ? index : [],
  );
};
