/**
 * Checks a subset of a history while every other operation is optional: it may take effect (within its interval, with
 * its recorded output) or not. This allows more than the real history does, so if there is still no order, the whole
 * history is a violation.
 */

import type { Model } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import { buildTimeline, type Timeline } from '../timeline.ts';
import { createGeneralSearch } from './general.ts';
import type { SearchStatus } from './search.ts';

export type Operations<I, O> = readonly CheckOperation<I, O>[];

/** A part of a history, in order of call. */
export interface Scope<S, I, O> {
  /** Operations that must take effect. */
  readonly required: Operations<I, O>;
  /** Operations that may take effect. */
  readonly optional: Operations<I, O>;
  /** The possible start states. */
  readonly states: readonly S[];
  /**
   * Lets unreturned operations take effect any number of times, for windows in the middle of a history. This only
   * allows more orders, and the search no longer has to count them.
   */
  readonly unlimited: boolean;
}

/** The memory limit for one search's tables. */
const MEMORY_MAX_BYTES = 2 ** 28;
const SLICE_STEPS = 1000;

/** @returns `more` if steps, time or memory ran out before a decision */
export const searchScope = <S, I, O>(
  model: Model<S, I, O>,
  { required, optional, states, unlimited }: Scope<S, I, O>,
  isOver: () => boolean,
  stepsMax = Number.POSITIVE_INFINITY,
): SearchStatus => {
  const requiredSet = new Set(required);
  const mutators = optional.filter((operation) => !model.observes?.(operation.input, operation.output));
  const operations = [...mutators, ...required].sort((a, b) => a.call - b.call);
  const timeline = buildTimeline(operations);
  const optionalFlags = new Uint8Array(operations.map((operation) => (requiredSet.has(operation) ? 0 : 1)));
  let steps = 0;
  for (const initial of states) {
    const relaxation = { optional: optionalFlags, initial, unlimited };
    const search = model.specialised?.(timeline, relaxation) ?? createGeneralSearch(model, timeline, relaxation);
    let status: SearchStatus = 'more';
    while (status === 'more') {
      if (steps + search.steps >= stepsMax || search.memoryBytes > MEMORY_MAX_BYTES) return 'more';
      status = search.advance(SLICE_STEPS, isOver);
      if (status === 'more' && isOver()) return 'more';
    }
    if (status === 'pass') return 'pass';
    steps += search.steps;
  }
  return 'violation';
};

/**
 * The operations called before an event that no order gets past; later calls can't help. An operation that returns
 * after the event need not have taken effect, but if it did, it must match its recorded output.
 * @param last keeps only this many of the latest calls, and the operations that overlap them
 */
export const listCalledBefore = <I, O>(timeline: Timeline<I, O>, event: number, last = Infinity): Operations<I, O> => {
  const { operations, events, returns } = timeline;
  let begin = event;
  let calledCount = 0;
  for (let calls = 0; begin > 0 && calls < last;) {
    // A call event is its operation's index, and a return is negative. So this counts the operations called so far.
    calledCount = Math.max(calledCount, events[--begin]! + 1);
    if (events[begin]! >= 0) calls++;
  }
  const called: CheckOperation<I, O>[] = [];
  for (let index = 0; index < calledCount; index++)
    if (returns[index]! > begin)
      called.push(returns[index]! <= event ? operations[index]! : { ...operations[index]!, return: null });
  return called;
};

/**
 * Builds a scope of the last `length` operations that allows any start state. Returns null if the model can't list
 * those states.
 */
export const buildSuffixScope = <S, I, O>(
  model: Pick<Model<S, I, O>, 'cutStates'>,
  operations: Operations<I, O>,
  length: number,
): Scope<S, I, O> | null => {
  const required = operations.slice(-length);
  const begin = required[0]?.call ?? 0;
  const optional = operations
    .slice(0, -length)
    .filter((operation) => operation.return === null || operation.return >= begin);
  const states = model.cutStates?.([...optional, ...required]);
  return states === undefined ? null : { required, optional, states, unlimited: true };
};
