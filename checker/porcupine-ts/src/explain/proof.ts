/**
 * Confirms a core (the few operations to which a violation was shrunk) with a method that shares no code with the fast
 * searches. It also reports the longest legal prefixes, and why each cannot go on.
 */

import { ENUMERATION_MAX, enumerate } from '../enumerate.ts';
import { describeOperation, describeState, type Model } from '../model.ts';
import type { LegalPrefix, Outcome, Violation } from '../outcome.ts';
import type { Operations } from '../search/relaxed.ts';
import { resumableTextbookSearch, type TextbookResult } from '../textbook-search.ts';
import type { Core } from './core.ts';

/** Memory limit for the textbook search, whose cache grows quickly on a core that could not be shrunk. */
const MEMORY_MAX_BYTES = 2 ** 28;

export interface Confirmation extends Pick<Violation, 'confirmedBy' | 'longest'> {
  readonly outcome: Outcome;
}

/** @param timeLeft milliseconds */
export const confirmCore = <S, I, O>(
  model: Model<S, I, O>,
  core: Operations<I, O>,
  timeLeft: () => number,
): Confirmation => startConfirmation(model, core)(() => timeLeft() <= 0);

export interface ConfirmedCore<S, I, O> {
  readonly core: Core<S, I, O>;
  readonly confirmation: Confirmation;
}

/** Begins in the state that the core starts from, if it has one. */
export const confirmFromStart = <S, I, O>(
  model: Model<S, I, O>,
  core: Core<S, I, O>,
  timeLeft: () => number,
): ConfirmedCore<S, I, O> => {
  const { start, operations } = core;
  const modelFromStart = start === null ? model : { ...model, init: () => start.state };
  return { core, confirmation: confirmCore(modelFromStart, operations, timeLeft) };
};

/** Each call of the returned function goes on from where `mustPause` ended the one before. */
export const startConfirmation = <S, I, O>(
  model: Model<S, I, O>,
  core: Operations<I, O>,
): ((mustPause: (steps: number) => boolean) => Confirmation) => {
  if (core.length <= ENUMERATION_MAX)
    return (mustPause) => {
      const { outcome, longest } = enumerate(model, core, () => mustPause(0));
      return {
        outcome,
        confirmedBy: outcome === 'violation' ? 'enumeration' : null,
        longest: longest.map(({ ids, state }) => buildLegalPrefix(model, core, ids, state)),
      };
    };
  let mustPauseNow: (steps: number) => boolean;
  let result: TextbookResult | undefined;
  const search = searchCore(model, core, (steps, bytes) => bytes >= MEMORY_MAX_BYTES || mustPauseNow(steps));
  return (mustPause) => {
    mustPauseNow = mustPause;
    if (result === undefined || result.outcome === 'unknown') result = search.next().value;
    const { outcome, longest } = result;
    return {
      outcome,
      confirmedBy: outcome === 'violation' ? 'textbook search' : null,
      longest: [buildLegalPrefix(model, core, longest, replayOrder(model, core, longest))],
    };
  };
};

/** The textbook search, except that an operation that never returned is not tried where it changes nothing. */
const searchCore = <S, I, O>(
  model: Model<S, I, O>,
  core: Operations<I, O>,
  mustPause: (steps: number, bytes: number) => boolean,
): Generator<TextbookResult, TextbookResult> => {
  // `keyAmong` gives one key to all states that the core's operations cannot distinguish, which shrinks the search.
  const key = model.keyAmong?.(core) ?? model.key;
  const step = (state: S, { input, output, return: end }: Operations<I, O>[number]): S | undefined => {
    const next = model.step(state, input, output);
    return next !== undefined && end === null && key(next) === key(state) ? undefined : next;
  };
  // Each operation is its own input, so that `step` sees whether it returned.
  return resumableTextbookSearch(
    { name: model.name, init: model.init, step, key },
    core.map((operation) => ({ ...operation, input: operation })),
    mustPause,
  );
};

const replayOrder = <S, I, O>(model: Model<S, I, O>, operations: Operations<I, O>, ids: readonly number[]): S => {
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  return ids.reduce((state, id) => {
    const { input, output } = byId.get(id)!;
    return model.step(state, input, output)!;
  }, model.init());
};

const buildLegalPrefix = <S, I, O>(
  model: Model<S, I, O>,
  core: Operations<I, O>,
  ids: readonly number[],
  state: S,
): LegalPrefix => {
  const placed = new Set(ids);
  const rest = core.filter((operation) => !placed.has(operation.id));
  const firstReturn = rest.reduce((first, { return: end }) => Math.min(first, end ?? first), Number.POSITIVE_INFINITY);
  const stateText = describeState(model, state);
  const blocked = rest
    .filter(({ input, output, call }) => call <= firstReturn && model.step(state, input, output) === undefined)
    .map(({ id, input, output }) => {
      const operation = describeOperation(model, input, output);
      return { id, operation, why: `${operation} is not possible when the state is ${stateText}` };
    });
  return { ids, state: stateText, blocked };
};
