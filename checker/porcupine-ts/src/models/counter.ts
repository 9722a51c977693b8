/** The counter model supports add, read and an atomic add-and-get. Adding a negative number subtracts. */

import { type Model, VETTED } from '../model.ts';
import { type Decision, decideFirst } from '../search/decide.ts';
import { generalSearch } from '../search/general.ts';
import type { Timeline } from '../timeline.ts';
import { NUMBER, refuseInput, validatorOf } from '../validate-operation.ts';

export type CounterInput =
  | { readonly f: 'add'; readonly amount: number }
  | { readonly f: 'read' }
  | { readonly f: 'add-and-get'; readonly amount: number };

/** read: the count. add-and-get: the new count. add: ignored. */
export type CounterOutput = number | null;

export interface CounterOptions {
  readonly initial?: number;
}

export const counter = (options: CounterOptions = {}): Model<number, CounterInput, CounterOutput> => ({
  name: 'counter',
  [VETTED]: true,
  init: () => options.initial ?? 0,
  step(state, input, output) {
    if (input.f === 'add') return state + input.amount;
    if (input.f !== 'read' && input.f !== 'add-and-get') return refuseInput(input);
    const next = input.f === 'read' ? state : state + input.amount;
    return output === undefined || output === next ? next : undefined;
  },
  key: (state) => state,
  misfit: validatorOf({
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
    if (relaxation !== undefined) return null;
    const decide = (): Decision | null => {
      const index = impossibleCount(timeline, options.initial);
      return index < 0 ? null : { outcome: 'violation', witness: [index] };
    };
    return decideFirst('sums of all amounts', timeline, decide, () => generalSearch(counter(options), timeline));
  },
  stateAfter: (input, output) => (input.f !== 'add' && typeof output === 'number' ? output : undefined),
  describe: (input, output) =>
    input.f === 'read'
      ? `read → ${output ?? '?'}`
      : `${input.f} ${input.amount}${input.f === 'add' ? '' : ` → ${output ?? '?'}`}`,
});

/**
 * Finds the first operation whose count is too high or too low for the additions called so far, or returns -1. A search could not prove
 * this in time when many additions never returned.
 */
export const impossibleCount = ({ operations, events }: Timeline<CounterInput, CounterOutput>, initial = 0): number => {
  let [least, most] = [initial, initial];
  for (const event of events) {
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
