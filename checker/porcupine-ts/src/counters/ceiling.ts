/** A counter that only grows must not pass a count that is still to be returned. */

import { type DeadEndCheck, FINE } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { amountOf, type CounterInput, type CounterOutput, plus } from './amounts.ts';

/** Compares a count with the open operations and with the next answer called. Null if the counter can shrink. */
export const ceilingCheck = (
  { operations, events, returns }: Timeline<CounterInput, CounterOutput>,
  optional?: Uint8Array,
): DeadEndCheck<number> | null => {
  if (operations.some(({ input }) => amountOf(input) < 0)) return null;
  const answers = operations.map(({ input, output, return: end }, index) =>
    input.f === 'add' || typeof output !== 'number' || end === null || optional?.[index] === 1 ? null : output,
  );
  const nextAnswer = new Int32Array(events.length + 1).fill(-1);
  for (let at = events.length - 1; at >= 0; at--)
    nextAnswer[at] = events[at]! >= 0 && answers[events[at]!] !== null ? events[at]! : nextAnswer[at + 1]!;
  const isPassed = (index: number, count: number): boolean =>
    index >= 0 && answers[index] !== null && plus(count, amountOf(operations[index]!.input)) > answers[index]!;
  return {
    of(count, position, open) {
      const { occupants } = open;
      let first = isPassed(nextAnswer[position]!, count) ? returns[nextAnswer[position]!]! : events.length;
      for (let slot = 0; slot < occupants.length; slot++)
        if (open.isOwed(slot) && isPassed(occupants[slot]!, count)) first = Math.min(first, returns[occupants[slot]!]!);
      return first < events.length ? first : FINE;
    },
  };
};
