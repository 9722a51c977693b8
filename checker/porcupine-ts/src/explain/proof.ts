/**
 * Confirms a core (the few operations to which a violation was shrunk) with a method that shares no code with the fast
 * searches. It also reports the longest legal prefixes, and why each cannot go on.
 */

import { ENUMERATION_MAX, enumerate } from '../enumerate.ts';
import { describeOperation, describeState, type Model, VETTED } from '../model.ts';
import type { LegalPrefix, Violation } from '../outcome.ts';
import type { Operations } from '../search/relaxed.ts';
import { type TextbookResult, textbookSearch } from '../textbook-search.ts';

/** Memory limit for the textbook search, whose cache grows quickly on a core that could not be shrunk. */
const MEMORY_MAX_BYTES = 2 ** 28;

/** @param timeLeft milliseconds */
export const confirmCore = <S, I, O>(
  model: Model<S, I, O>,
  core: Operations<I, O>,
  timeLeft: () => number,
): Pick<Violation, 'confirmedBy' | 'longest'> => {
  if (core.length <= ENUMERATION_MAX) {
    const { outcome, longest } = enumerate(model, core, () => timeLeft() <= 0);
    return {
      confirmedBy: outcome === 'violation' ? 'enumeration' : null,
      longest: longest.map(({ ids, state }) => buildLegalPrefix(model, core, ids, state)),
    };
  }
  const { outcome, longest } = searchCore(model, core, timeLeft());
  return {
    confirmedBy: outcome === 'violation' ? 'textbook search' : null,
    longest: [buildLegalPrefix(model, core, longest, replayOrder(model, core, longest))],
  };
};

/** The textbook search, except that an operation that never returned is not tried where it changes nothing. */
const searchCore = <S, I, O>(model: Model<S, I, O>, core: Operations<I, O>, timeMs: number): TextbookResult => {
  // `keyAmong` gives one key to all states that the core's operations cannot distinguish, which shrinks the search.
  const key = model.keyAmong?.(core) ?? model.key;
  const step = (state: S, { input, output, return: end }: Operations<I, O>[number]): S | undefined => {
    const next = model.step(state, input, output);
    return next !== undefined && end === null && key(next) === key(state) ? undefined : next;
  };
  // Each operation is its own input, so that `step` sees whether it returned. VETTED skips the checks of user models.
  return textbookSearch(
    { name: model.name, [VETTED]: true, init: model.init, step, key },
    core.map((operation) => ({ ...operation, input: operation })),
    { timeMs, memoryBytes: MEMORY_MAX_BYTES },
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
