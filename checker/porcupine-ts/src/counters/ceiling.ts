/**
 * Lookahead for the general search on a counter that only grows. Once the count exceeds the output of a read that is
 * not linearized yet, that read can never be placed, so the search can backtrack at once.
 */

import { type DeadEndCheck, NO_DEAD_END } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { addExact, amountOf, type CounterInput, type CounterOutput } from './amounts.ts';

/**
 * The check compares a count with the outputs of the next read to be called, and of the open operations that are "owed"
 * (not linearized yet). It returns the first return event that the search cannot pass. Null if the counter can shrink.
 * @param optional 1 for each operation that need not take effect, and so sets no ceiling
 */
export const createCeilingCheck = (
  { operations, events, returns }: Timeline<CounterInput, CounterOutput>,
  optional?: Uint8Array,
): DeadEndCheck<number> | null => {
  if (operations.some(({ input }) => amountOf(input) < 0)) return null;
  const ceilings = operations.map(({ input, output, return: end }, index) =>
    input.f === 'add' || typeof output !== 'number' || end === null || optional?.[index] === 1 ? null : output,
  );
  // For each event, the next operation with a ceiling to be called, or -1. Event i is a call, and ~i a return.
  const nextRead = new Int32Array(events.length + 1).fill(-1);
  for (let at = events.length - 1; at >= 0; at--)
    nextRead[at] = events[at]! >= 0 && ceilings[events[at]!] !== null ? events[at]! : nextRead[at + 1]!;
  const isExceeded = (index: number, count: number): boolean =>
    index >= 0 && ceilings[index] !== null && addExact(count, amountOf(operations[index]!.input)) > ceilings[index]!;
  return {
    lookAhead(count, position, open) {
      const { occupants } = open;
      let blockedAt = isExceeded(nextRead[position]!, count) ? returns[nextRead[position]!]! : events.length;
      for (let slot = 0; slot < occupants.length; slot++)
        if (open.isOwed(slot) && isExceeded(occupants[slot]!, count))
          blockedAt = Math.min(blockedAt, returns[occupants[slot]!]!);
      return blockedAt < events.length ? blockedAt : NO_DEAD_END;
    },
  };
};
