/**
 * Lets any model that behaves like a register (a key of a map, a mutex, an element of a set) use the fast register
 * search. The model only says which read, write or compare-and-set each of its operations amounts to.
 */

import type { Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import type { Relaxation, Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { toCanonicalJson } from '../value.ts';
import { encodeRegister, type RegisterEncoder } from './history.ts';
import { createRegisterSearch } from './search.ts';

export interface RegisterFastPath<I, O> {
  search(timeline: Timeline<I, O>, relaxation?: Relaxation<Value>): Search;
  /**
   * Implements `Model.cutStates`, the possible states in the middle of a history. Returns the values that were read,
   * the initial value, and a placeholder for all others.
   */
  cutStates(operations: readonly CheckOperation<I, O>[]): readonly Value[];
}

/** Placeholder for any value that no operation reads. */
const OTHER: Value = { 'a value that nothing finds': true };

/** @param encode describes an operation's effect on the register to the encoder */
export const createRegisterFastPath = <I, O>(
  initial: Value,
  encode: (operation: CheckOperation<I, O>, encoder: RegisterEncoder) => void,
): RegisterFastPath<I, O> => {
  const cutStates = (operations: readonly CheckOperation<I, O>[]): readonly Value[] => {
    const states = new Map<string, Value>([['', OTHER]]);
    const addState = (value: Value): void => {
      states.set(toCanonicalJson(value), value);
    };
    addState(initial);
    const encoder: RegisterEncoder = { read: addState, write: () => {}, cas: addState };
    for (const operation of operations) encode(operation, encoder);
    return [...states.values()];
  };
  return {
    cutStates,
    search: (timeline, relaxation = {}) => {
      const { initial: start = initial } = relaxation;
      return createRegisterSearch(encodeRegister(timeline, start, encode, relaxation));
    },
  };
};
