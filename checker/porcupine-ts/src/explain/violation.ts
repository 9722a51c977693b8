/** Explains a violation with a small core, an independent confirmation, and the longest legal prefixes. */

import { describeState, type Focus, type Model } from '../model.ts';
import type { Violation } from '../outcome.ts';
import { calledBefore, type Operations } from '../search/relaxed.ts';
import type { Search } from '../search/search.ts';
import { layOut, type Timeline } from '../timeline.ts';
import { findCore } from './core.ts';
import { confirm } from './proof.ts';

/** Default time limit. */
const EXPLAIN_MS = 15_000;
/** Fraction of the time for finding the core; the rest is for confirming it. */
const CORE_BY = 0.8;
/** Step budget for finding a witness in a projected history. */
const WITNESS_STEPS = 20_000;

/** A search's findings about a violation. */
export interface Rejection<I, O> {
  readonly timeline: Timeline<I, O>;
  /** The return event at which the search got stuck: no legal order extends beyond it. */
  readonly furthestEvent: number;
  /** A few operations that no order explains, whatever the others did; null if unknown. */
  readonly witness: Operations<I, O> | null;
}

export const rejectionBy = <I, O>(search: Search, timeline: Timeline<I, O>): Rejection<I, O> => ({
  timeline,
  furthestEvent: search.furthestEvent,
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
  const isOver = (): boolean => timeLeft(CORE_BY) <= 0;
  const { operations, events } = rejection.timeline;
  const stuck = ~events[rejection.furthestEvent]!;
  const focus = model.focus?.(operations, stuck, isOver, rejection.witness) ?? null;
  const { timeline, furthestEvent, witness } = focus === null ? rejection : searched(model, focus, isOver);
  const history = calledBefore(timeline, furthestEvent);
  const suspects = new Set(witness);
  const core = findCore(model, history, witness && history.filter((one) => suspects.has(one)), isOver);
  const { start } = core;
  const from = start === null ? model : { ...model, init: () => start.state };
  const ids = core.operations.map(({ id }) => id);
  return {
    core: start === null ? ids : [start.operation.id, ...ids],
    about: focus?.about ?? null,
    startsFrom: start === null ? null : { operation: start.operation.id, state: describeState(model, start.state) },
    ...confirm(from, core.operations, timeLeft),
    minimal: core.minimal,
    stuckAt: operations[stuck]!.id,
  };
};

/**
 * Runs the model's specialised search on a projected history. If it finds no violation in time, the whole projection is
 * suspect.
 */
const searched = <S, I, O>(model: Model<S, I, O>, focus: Focus<I, O>, isOver: () => boolean): Rejection<I, O> => {
  const timeline = layOut(focus.operations);
  const search = model.specialised?.(timeline) ?? null;
  if (search?.advance(WITNESS_STEPS, isOver) === 'violation') return rejectionBy(search, timeline);
  return { timeline, furthestEvent: timeline.events.length, witness: null };
};
