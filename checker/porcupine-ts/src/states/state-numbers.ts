/**
 * Numbers the states of a model that has `equal` instead of `key`. A state is compared with those of the same hash,
 * which is guessed if the model has none. Only `equal` can make two states share a number. After a wrong guess, equal
 * states have different numbers, and a search merely repeats some work.
 */

import type { ModelByEquality } from '../model.ts';
import { ContentHash } from './content-hash.ts';

const NONE = -1;
/** If a guessed hash is the same for many states, only this many of the most recently used are compared. */
const COMPARISONS_MAX = 1000;
/** Each of the first states is compared with all before it, to test the guessed hash. */
const FULLY_COMPARED_STATES = 32;

export class StateNumbers<S> {
  private readonly model: Pick<ModelByEquality<S, unknown, unknown>, 'equal' | 'hash'>;
  private readonly guess = new ContentHash();
  private readonly states: S[] = [];
  /** Linked lists of states with the same hash, the most recently used first. */
  private readonly heads = new Map<string | number, number>();
  private readonly successors: number[] = [];

  constructor(model: StateNumbers<S>['model']) {
    this.model = model;
  }

  numberOf(state: S): number {
    const hash = this.model.hash?.(state) ?? this.guess.hash(state);
    const known = this.findByHash(state, hash) ?? this.findByComparing(state);
    if (known !== undefined) return known;
    const number = this.states.push(state) - 1;
    this.prepend(number, hash);
    return number;
  }

  private prepend(number: number, hash: string | number): void {
    this.successors[number] = this.heads.get(hash) ?? NONE;
    this.heads.set(hash, number);
  }

  private findByHash(state: S, hash: string | number): number | undefined {
    const { model, states, successors } = this;
    let left = model.hash === undefined ? COMPARISONS_MAX : states.length;
    let previous = NONE;
    for (let number = this.heads.get(hash) ?? NONE; number !== NONE && left-- > 0; number = successors[number]!) {
      if (model.equal(states[number]!, state)) {
        if (previous === NONE) return number;
        successors[previous] = successors[number]!;
        this.prepend(number, hash);
        return number;
      }
      previous = number;
    }
    return undefined;
  }

  /**
   * Compares a state that seems new with the latest others, and corrects the guessed hash if one is equal. Every second
   * state looks twice as far back, every fourth four times, and so on: n states take O(n log n) comparisons.
   */
  private findByComparing(state: S): number | undefined {
    const { model, states, guess } = this;
    if (model.hash !== undefined) return undefined;
    const count = states.length;
    const oldest = count < FULLY_COMPARED_STATES ? 0 : count - (count & -count);
    for (let number = count - 1; number >= oldest; number--) {
      if (!model.equal(states[number]!, state)) continue;
      if (guess.hash(states[number]) === guess.hash(state)) return undefined;
      guess.loosen(states[number], state);
      this.heads.clear();
      for (let other = 0; other < count; other++) this.prepend(other, guess.hash(states[other]));
      return number;
    }
    return undefined;
  }
}
