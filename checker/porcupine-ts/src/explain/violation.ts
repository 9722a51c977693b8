/**
 * Explains a violation that a search found. It projects the history onto a few values if the model can (`focus`),
 * shrinks it to a core (a few operations that no order explains), and has an independent method confirm the core.
 */

import { describeState, type Focus, type Model, USER_DEFINED } from '../model.ts';
import type { Violation } from '../outcome.ts';
import { listCalledBefore, type Operations } from '../search/relaxed.ts';
import type { Search } from '../search/search.ts';
import { buildTimeline, type Timeline } from '../timeline.ts';
import { findCore, SMALL_CORE_OPERATIONS } from './core.ts';
import { findImpasse } from './impasse.ts';
import { confirmFromStart } from './proof.ts';
import { confirmThenShrink } from './user-models.ts';

/** Default time limit. */
const EXPLAIN_MS = 15_000;
/** Fraction of the time for finding the core; the rest is for confirming it. */
const CORE_TIME_SHARE = 0.8;
/** Step budget for finding a witness in a projected history. */
const WITNESS_STEPS = 20_000;

/** A search's findings about a violation. */
export interface Rejection<I, O> {
  readonly timeline: Timeline<I, O>;
  /** The return event at which the search got stuck: no legal order extends beyond it. */
  readonly furthestEvent: number;
  /** The steps that the search took. */
  readonly steps: number;
  /** A few operations that no order explains, whatever the others did; null if unknown. */
  readonly witness: Operations<I, O> | null;
}

export const buildRejection = <I, O>(search: Search, timeline: Timeline<I, O>): Rejection<I, O> => ({
  timeline,
  furthestEvent: search.furthestEvent,
  steps: search.steps,
  witness: search.witness?.()?.map((index) => timeline.operations[index]!) ?? null,
});

export const explainViolation = <S, I, O>(
  model: Model<S, I, O>,
  rejection: Rejection<I, O>,
  timeMs = EXPLAIN_MS,
  signal?: AbortSignal,
): Violation => {
  const started = performance.now();
  const timeLeft = (share = 1): number =>
    signal?.aborted === true ? 0 : Math.max(0, started + share * timeMs - performance.now());
  const isOver = (): boolean => timeLeft(CORE_TIME_SHARE) <= 0;
  const { operations, events } = rejection.timeline;
  // The return of operation i is the event ~i.
  const stuckIndex = ~events[rejection.furthestEvent]!;
  const projection = model.focus?.(operations, stuckIndex, isOver, rejection.witness) ?? null;
  const { timeline, furthestEvent, witness } =
    projection === null ? rejection : searchProjection(model, projection, isOver);
  const history = listCalledBefore(timeline, furthestEvent);
  const witnessed = new Set(witness);
  const suspects = witness && history.filter((operation) => witnessed.has(operation));
  const { core, confirmation } = model[USER_DEFINED]
    ? confirmThenShrink(model, { history, suspects, steps: rejection.steps }, timeLeft)
    : confirmFromStart(model, findCore(model, history, suspects, isOver), timeLeft);
  const { start, minimal } = core;
  const ids = core.operations.map(({ id }) => id);
  const violation: Violation = {
    core: start === null ? ids : [start.operation.id, ...ids],
    about: projection?.about ?? null,
    startsFrom: start === null ? null : { operation: start.operation.id, state: describeState(model, start.state) },
    confirmedBy: confirmation.confirmedBy,
    longest: confirmation.longest,
    minimal,
    stuckAt: operations[stuckIndex]!.id,
  };
  if (violation.core.length <= SMALL_CORE_OPERATIONS || projection !== null) return violation;
  const impasse = findImpasse(model, rejection, () => timeLeft() <= 0);
  return impasse === null ? violation : { ...violation, stuckAt: impasse.id, impasse };
};

/**
 * Runs the model's specialised search on a projected history. If it finds no violation in time, the whole projection is
 * suspect.
 */
const searchProjection = <S, I, O>(
  model: Model<S, I, O>,
  projection: Focus<I, O>,
  isOver: () => boolean,
): Rejection<I, O> => {
  const timeline = buildTimeline(projection.operations);
  const search = model.specialised?.(timeline) ?? null;
  if (search?.advance(WITNESS_STEPS, isOver) === 'violation') return buildRejection(search, timeline);
  return { timeline, furthestEvent: timeline.events.length, steps: 0, witness: null };
};
