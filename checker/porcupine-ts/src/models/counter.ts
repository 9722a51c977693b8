/** The counter model supports add, read and an atomic add-and-get. Adding a negative number subtracts. */

import { addExact, type CounterInput, type CounterOutput } from '../counters/amounts.ts';
import { buildBoundsWitness, findOutOfBoundsRead } from '../counters/bounds.ts';
import { createCeilingCheck } from '../counters/ceiling.ts';
import { createHeuristicSearch } from '../counters/heuristic-search.ts';
import { type Model, VETTED } from '../model.ts';
import { type Decision, decideFirst } from '../search/decide.ts';
import { createGeneralSearch } from '../search/general.ts';
import type { Timeline } from '../timeline.ts';
import { createValidator, NUMBER, throwUnknownOperation } from '../validate-operation.ts';

export type { CounterInput, CounterOutput };

export interface CounterOptions {
  readonly initial?: number;
}

/** With fewer adds that never returned, the general search is quick enough. */
const UNRETURNED_MIN = 3;

export const counter = (options: CounterOptions = {}): Model<number, CounterInput, CounterOutput> => ({
  name: 'counter',
  [VETTED]: true,
  init: () => options.initial ?? 0,
  step(state, input, output) {
    if (input.f === 'add') return addExact(state, input.amount);
    if (input.f !== 'read' && input.f !== 'add-and-get') return throwUnknownOperation(input);
    const next = input.f === 'read' ? state : addExact(state, input.amount);
    return output === undefined || output === next ? next : undefined;
  },
  key: (state) => state,
  misfit: createValidator({
    add: { input: { amount: NUMBER } },
    read: { output: NUMBER },
    'add-and-get': { input: { amount: NUMBER }, output: NUMBER },
  }),
  observes: (input) => input.f === 'read' || input.amount === 0,
  effect(input, output) {
    if (input.f === 'read') return undefined;
    return input.f === 'add' ? `add ${input.amount}` : `add-and-get ${input.amount} ${output ?? '?'}`;
  },
  specialised(timeline, relaxation) {
    const search = () =>
      createGeneralSearch(counter(options), timeline, relaxation, createCeilingCheck(timeline, relaxation?.optional));
    // The cheap methods (two tests of bounds, then a heuristic order) do not support a relaxation, which makes
    // operations optional or changes the initial count. `decide` returns null to fall back on the general search.
    if (relaxation !== undefined) return search();
    let heuristic: ReturnType<typeof createHeuristicSearch> | undefined;
    const decide = (interrupted: () => boolean): Decision | null | 'more' => {
      if (heuristic === undefined) {
        const index = findImpossibleCount(timeline, options.initial);
        if (index >= 0) return { outcome: 'violation', witness: [index] };
        if (timeline.operations.length - timeline.completed < UNRETURNED_MIN) return null;
        const reads = findOutOfBoundsRead(timeline, options.initial ?? 0);
        if (reads !== null) return { outcome: 'violation', witness: buildBoundsWitness(timeline, reads) };
        heuristic = createHeuristicSearch(timeline, options.initial ?? 0);
      }
      const order = heuristic(interrupted);
      return order === null || order === 'more' ? order : { outcome: 'pass', order };
    };
    return decideFirst('sums of all amounts', timeline, decide, search);
  },
  stateAfter: (input, output) => (input.f !== 'add' && typeof output === 'number' ? output : undefined),
  describe: (input, output) =>
    input.f === 'read'
      ? `read → ${output ?? '?'}`
      : `${input.f} ${input.amount}${input.f === 'add' ? '' : ` → ${output ?? '?'}`}`,
});

/**
 * Finds the first operation whose count is too high or too low for the additions called so far, or returns -1. A search
 * could not prove this in time when many additions never returned.
 */
export const findImpossibleCount = (
  { operations, events }: Timeline<CounterInput, CounterOutput>,
  initial = 0,
): number => {
  let least = initial;
  let most = initial;
  for (const event of events) {
    // Event i is the call of operation i, and ~i is its return.
    const { input, output } = operations[event < 0 ? ~event : event]!;
    if (event >= 0 && input.f !== 'read') {
      least += Math.min(0, input.amount);
      most += Math.max(0, input.amount);
      // Outside the safe integers, sums are inexact and depend on the order of addition.
      if (![input.amount, least, most].every(Number.isSafeInteger)) return -1;
    }
    if (event < 0 && input.f !== 'add' && typeof output === 'number' && (output < least || output > most))
      return ~event;
  }
  return -1;
};
