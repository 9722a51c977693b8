/** The register search and cut states, for any model or partition that behaves like a register. */

import type { Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import type { Relaxation, Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { canonical } from '../value.ts';
import { encodeRegister, type RegisterEncoder } from './history.ts';
import { registerSearch } from './search.ts';

export interface RegisterPath<I, O> {
  search(timeline: Timeline<I, O>, relaxation?: Relaxation<Value>): Search;
  /**
   * Implements `Model.cutStates`. Returns the values that were read, the initial value, and a placeholder for all
   * others.
   */
  cutStates(operations: readonly CheckOperation<I, O>[]): readonly Value[];
}

/** Placeholder for any value that no operation reads. */
const OTHER: Value = { 'a value that nothing finds': true };

/** @param encode describes an operation's effect on the register to the encoder */
export const registerPath = <I, O>(
  initial: Value,
  encode: (operation: CheckOperation<I, O>, encoder: RegisterEncoder) => void,
): RegisterPath<I, O> => {
  const cutStates = (operations: readonly CheckOperation<I, O>[]): readonly Value[] => {
    const found = new Map<string, Value>([['', OTHER]]);
    const find = (value: Value): void => {
      found.set(canonical(value), value);
    };
    find(initial);
    const encoder: RegisterEncoder = { read: find, write: () => {}, cas: find };
    for (const operation of operations) encode(operation, encoder);
    return [...found.values()];
  };
  return {
    cutStates,
    search: (timeline, relaxation = {}) => {
      const { initial: start = initial } = relaxation;
      return registerSearch(encodeRegister(timeline, start, encode, relaxation));
    },
  };
};
