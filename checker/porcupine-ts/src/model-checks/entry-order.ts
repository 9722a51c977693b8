/**
 * Finds out whether a model may read the order of a state's entries, after a search that ignored that order has
 * rejected a history. It may if any step of that search lists a Map, a Set or an object that had more than one order.
 * That holds even if the step then sorts or adds up what it has listed.
 *
 * A `for…in` loop calls no function that could be watched, but it asks the object's prototype for its fields. So each
 * step is also taken on a copy of the state whose prototypes report that. The copy has its fields reversed, which shows
 * a loop over a further copy that the step has made.
 */

import { ListingWatch } from '../states/listings.ts';
import { createFieldReverser } from '../states/reverse-fields.ts';
import type { SuppliedFunctions } from '../states/supplied-functions.ts';
import type { UnorderedKey } from '../states/unordered-key.ts';

export class EntryOrderCheck<S, I, O> {
  readonly #model: SuppliedFunctions<S, I, O>;
  readonly #unorderedKey: UnorderedKey;
  readonly #listings = new ListingWatch();
  readonly #reverse: (state: S) => S;
  #hasReadOrder = false;

  constructor(model: SuppliedFunctions<S, I, O>, unorderedKey: UnorderedKey) {
    this.#model = model;
    this.#unorderedKey = unorderedKey;
    const ownKeys = (prototype: object) => {
      this.#hasReadOrder = true;
      return Reflect.ownKeys(prototype);
    };
    this.#reverse = createFieldReverser(
      (names) => names.some((name) => unorderedKey.isMoved(name)),
      (prototype) => new Proxy(prototype ?? Object.create(null), { ownKeys }),
    );
  }

  /** Runs a search that takes its steps through `step`. */
  watch<Result>(search: () => Result): Result {
    return this.#listings.during(search);
  }

  step(state: S, input: I, output: O | undefined): S | undefined {
    this.#listings.isOn = true;
    let next: S | undefined;
    try {
      next = this.#model.step(state, input, output);
    } finally {
      this.#listings.isOn = false;
    }
    if (!this.#hasReadOrder && this.#differsWhenReversed(state, input, output, next)) this.#hasReadOrder = true;
    return next;
  }

  mayReadOrder(): boolean {
    const { names, isComplete } = this.#listings;
    return this.#hasReadOrder || !isComplete || [...names].some((name) => this.#unorderedKey.isMoved(name));
  }

  #differsWhenReversed(state: S, input: I, output: O | undefined, next: S | undefined): boolean {
    const reversed = this.#reverse(state);
    if (reversed === state) return false;
    try {
      const reached = this.#model.step(reversed, input, output);
      return reached !== (next === state ? reversed : next) && this.#identify(reached) !== this.#identify(next);
    } catch {
      return true;
    }
  }

  #identify(next: S | undefined): string {
    const states = next === undefined ? [] : this.#model.isNondeterministic && Array.isArray(next) ? next : [next];
    return [...new Set(states.map((state) => this.#unorderedKey.serialize(state)))].sort().join();
  }
}
