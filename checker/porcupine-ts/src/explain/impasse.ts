/**
 * Explains a violation whose core is too large to read: the first return that no order gets past, and states in which
 * that operation could have taken effect. Each state comes from a legal order of the real history, not of the core.
 */

import { describeOperation, type Model, USER_DEFINED, VETTED } from '../model.ts';
import { describeEachState } from '../nondeterministic.ts';
import type { CheckOperation } from '../operation.ts';
import type { Impasse } from '../outcome.ts';
import { createGeneralSearch } from '../search/general.ts';
import { listCalledBefore, type Operations } from '../search/relaxed.ts';
import { Portfolio } from '../search/user-models/portfolio.ts';
import { textbookSearch } from '../textbook-search.ts';
import { buildTimeline, type Timeline } from '../timeline.ts';

const STATES_MAX = 8;
const MEMORY_MAX_BYTES = 2 ** 28;
const SEARCH_STEPS_MIN = 10_000;
/** Other orders are tried for the operations concurrent with the stuck one, and for this many before them. */
const REORDERED_OPERATIONS = 8;
const REORDER_STEPS = 2000;

/** Null if no order up to the stuck operation is found with about the effort of the search itself. */
export const findImpasse = <S, I, O>(
  model: Model<S, I, O>,
  rejection: { readonly timeline: Timeline<I, O>; readonly furthestEvent: number; readonly steps: number },
  isOver: () => boolean,
): Impasse | null => {
  let { timeline, furthestEvent } = rejection;
  let stepsLeft = SEARCH_STEPS_MIN + 2 * rejection.steps;
  // A search may know only a late bound for the first return that fails. Each round moves to an earlier one.
  while (stepsLeft > 0) {
    const stuck = timeline.operations[~timeline.events[furthestEvent]!];
    if (stuck === undefined) return null;
    const history = listCalledBefore(timeline, furthestEvent);
    timeline = buildTimeline(history.map((one) => (one.id === stuck.id ? { ...one, return: null } : one)));
    const search =
      model.specialised?.(timeline) ??
      (model[USER_DEFINED] ? new Portfolio(model, timeline, MEMORY_MAX_BYTES) : createGeneralSearch(model, timeline));
    const status = search.advance(stepsLeft, isOver);
    if (status === 'more') return null;
    if (status === 'pass') {
      const order = search.linearization().map((index) => timeline.operations[index]!);
      // A shortcut may have rejected the history while the search was still at an innocent operation.
      if (order.some(({ id }) => id === stuck.id)) return null;
      const states = listStatesDuring(model, history, order, stuck);
      return states && { id: stuck.id, operation: describeOperation(model, stuck.input, stuck.output), states };
    }
    furthestEvent = search.furthestEvent;
    stepsLeft -= search.steps + history.length;
  }
  return null;
};

/**
 * Null if some order includes the stuck operation after all.
 * @param order a legal order of `history` without the stuck operation
 */
const listStatesDuring = <S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  order: Operations<I, O>,
  stuck: CheckOperation<I, O>,
): string[] | null => {
  const texts = new Set<string>();
  const note = (state: S): void => {
    if (texts.size >= STATES_MAX || model.step(state, stuck.input, stuck.output) !== undefined) return;
    for (const text of describeEachState(model, state, STATES_MAX)) texts.add(text);
  };
  const apply = (state: S, { input, output }: CheckOperation<I, O>): S => model.step(state, input, output)!;
  const earliest = 1 + order.map((operation) => (operation.return ?? stuck.call) < stuck.call).lastIndexOf(true);
  const cut = Math.max(0, earliest - REORDERED_OPERATIONS);
  const stateAtCut = order.slice(0, cut).reduce(apply, model.init());
  let state = order.slice(cut, earliest).reduce(apply, stateAtCut);
  note(state);
  for (const operation of order.slice(earliest)) {
    state = apply(state, operation);
    note(state);
  }
  const step = (from: S, { id, input, output }: CheckOperation<I, O>): S | undefined => {
    if (id === stuck.id) note(from);
    return model.step(from, input, output);
  };
  const fixedIds = new Set(order.slice(0, cut).map(({ id }) => id));
  // Each operation is its own input, so that `step` can recognise the stuck one.
  const { outcome } = textbookSearch(
    { name: model.name, [VETTED]: true, init: () => stateAtCut, step, key: model.key },
    history.filter(({ id }) => !fixedIds.has(id)).map((operation) => ({ ...operation, input: operation })),
    { stepsMax: REORDER_STEPS },
  );
  return outcome === 'pass' ? null : [...texts].slice(0, STATES_MAX);
};
