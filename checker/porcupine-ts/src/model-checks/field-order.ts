/**
 * Finds out whether a model reads the order of a state's fields, after a search that ignored that order has rejected a
 * history. Each step of that search is taken again with the order reversed. Most models that read it then accept
 * another answer, or reach another state.
 *
 * An answer that the search never accepted may be right in only one order, which reversing would miss. It is also tried
 * in the order in which it mentions the names, and in random ones. If its function was never accepted either and it
 * mentions no name, as with a checksum, then nothing is known, and the order must count.
 */

import { createReorderer, type Entry } from '../states/reorder.ts';
import type { SuppliedFunctions } from '../states/supplied-functions.ts';
import type { UnorderedKey } from '../states/unordered-key.ts';
import { kindOf } from './try-step.ts';

const REJECTING_STATES_KEPT = 4;
const SHUFFLES = 24;

type Arrange = (entries: readonly Entry[]) => readonly Entry[];

export class FieldOrderCheck<S, I, O> {
  readonly #model: SuppliedFunctions<S, I, O>;
  readonly #unorderedKey: UnorderedKey;
  readonly #reverse: (state: S) => S;
  readonly #acceptedInputs = new Set<I>();
  /** Those accepted in a state that has another order. */
  readonly #acceptedKinds = new Set<unknown>();
  readonly #rejections = new Map<I, { readonly output: O; readonly states: S[] }>();
  #hasDiffered = false;

  constructor(model: SuppliedFunctions<S, I, O>, unorderedKey: UnorderedKey) {
    this.#model = model;
    this.#unorderedKey = unorderedKey;
    this.#reverse = this.#createReorderer((entries) => [...entries].reverse());
  }

  observe(state: S, input: I, output: O | undefined, next: S | undefined): void {
    if (this.#hasDiffered) return;
    const isAccepted = this.#listStates(next).length > 0;
    if (isAccepted) {
      this.#acceptedInputs.add(input);
      this.#rejections.delete(input);
    }
    const reversed = this.#reverse(state);
    if (reversed === state) return;
    this.#hasDiffered = !this.#stepsAlike(reversed, input, output, next === state ? reversed : next);
    if (isAccepted && output !== undefined) this.#acceptedKinds.add(kindOf(input));
    if (output === undefined || this.#acceptedInputs.has(input)) return;
    const { states = [] } = this.#rejections.get(input) ?? {};
    this.#rejections.set(input, { output, states: [state, ...states].slice(0, REJECTING_STATES_KEPT) });
  }

  mayReadOrder(): boolean {
    if (this.#hasDiffered) return true;
    for (const [input, { output, states }] of this.#rejections) {
      if (!this.#acceptedKinds.has(kindOf(input)) && this.#isOpaque(output)) return true;
      const byMention = createMentionSorter(listLeaves([output, input]));
      const shuffles = Array.from({ length: SHUFFLES }, (_, seed) => createShuffler(seed));
      for (const arrange of [
        byMention,
        (entries: readonly Entry[]) => [...byMention(entries)].reverse(),
        ...shuffles,
      ]) {
        const reorder = this.#createReorderer(arrange);
        if (states.some((state) => !this.#stepsAlike(reorder(state), input, output, undefined))) return true;
      }
    }
    return false;
  }

  /** Leaves alone the containers that the search saw in only one order, such as a record with fixed fields. */
  #createReorderer(arrange: Arrange): (state: S) => S {
    return createReorderer((entries) =>
      entries.some(([name]) => this.#unorderedKey.isMoved(name)) ? arrange(entries) : null,
    );
  }

  #stepsAlike(reordered: S, input: I, output: O | undefined, expected: S | undefined): boolean {
    try {
      const next = this.#model.step(reordered, input, output);
      return next === expected || this.#identify(next) === this.#identify(expected);
    } catch {
      return false;
    }
  }

  #identify(next: S | undefined): string {
    const keys = this.#listStates(next).map((state) => this.#unorderedKey.serialize(state));
    return [...new Set(keys)].sort().join();
  }

  #listStates(next: S | undefined): readonly unknown[] {
    return next === undefined ? [] : this.#model.isNondeterministic && Array.isArray(next) ? next : [next];
  }

  #isOpaque(output: O): boolean {
    const values = listLeaves(output).filter((leaf) => leaf !== null && leaf !== '' && typeof leaf !== 'boolean');
    return values.length > 0 && !values.some((value) => this.#unorderedKey.isMoved(value));
  }
}

/** The field names and values inside, in order. */
const listLeaves = (value: unknown): unknown[] => {
  if (typeof value !== 'object' || value === null) return [value];
  if (Array.isArray(value)) return value.flatMap(listLeaves);
  return Object.entries(value).flatMap(([name, field]) => [name, ...listLeaves(field)]);
};

/** Entries whose names are not mentioned go last. */
const createMentionSorter = (leaves: readonly unknown[]): Arrange => {
  const places = new Map(leaves.map((leaf, at): [unknown, number] => [leaf, at]).reverse());
  const placeOf = ([name]: Entry): number => places.get(name) ?? leaves.length;
  return (entries) => [...entries].sort((a, b) => placeOf(a) - placeOf(b));
};

const createShuffler = (seed: number): Arrange => {
  let draw = seed;
  return (entries) => {
    const shuffled = [...entries];
    for (let last = shuffled.length - 1; last > 0; last--) {
      draw = (Math.imul(draw, 1103515245) + 12345) >>> 0;
      const other = (draw >>> 8) % (last + 1);
      [shuffled[last], shuffled[other]] = [shuffled[other]!, shuffled[last]!];
    }
    return shuffled;
  };
};
