/** Explains a violation with a small core, an independent confirmation, and the longest legal prefixes. */

import { describeState, type Focus, type Model } from '../model.ts';
import type { Violation } from '../outcome.ts';
import { calledBefore, type Operations } from '../search/relaxed.ts';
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
export interface Found {
  /** The return that no order gets past. */
  readonly furthestEvent: number;
  /** A few operations that no order explains, whatever the others did; null if unknown. */
  readonly witness: readonly number[] | null;
}

export interface ExplainLimits {
  readonly timeMs?: number;
  readonly signal?: AbortSignal;
}

export const explainViolation = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  found: Found,
  limits: ExplainLimits,
): Violation => {
  const started = performance.now();
  const timeMs = limits.timeMs ?? EXPLAIN_MS;
  const timeLeft = (share = 1): number =>
    limits.signal?.aborted === true ? 0 : Math.max(0, started + share * timeMs - performance.now());
  const isOver = (): boolean => timeLeft(CORE_BY) <= 0;
  const { operations, events } = timeline;
  const stuck = ~events[found.furthestEvent]!;
  const blamed = found.witness?.map((index) => operations[index]!) ?? null;
  const focus = model.focus?.(operations, stuck, isOver, blamed) ?? null;
  const { history, suspects } =
    focus === null ? narrowed(timeline, found) : narrowed(...searched(model, focus, isOver));
  const core = findCore(model, history, suspects, isOver);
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

/** Lays out a projected history and runs the model's specialised search on it. */
const searched = <S, I, O>(
  model: Model<S, I, O>,
  focus: Focus<I, O>,
  isOver: () => boolean,
): [Timeline<I, O>, Found | null] => {
  const timeline = layOut(focus.operations);
  const search = model.specialised?.(timeline) ?? null;
  if (search?.advance(WITNESS_STEPS, isOver) !== 'violation') return [timeline, null];
  return [timeline, { furthestEvent: search.furthestEvent, witness: search.witness?.() ?? null }];
};

/** The operations called before the event that no order gets past, and the witness operations among them. */
const narrowed = <I, O>(
  timeline: Timeline<I, O>,
  found: Found | null,
): { readonly history: Operations<I, O>; readonly suspects: Operations<I, O> | null } => {
  if (found === null) return { history: timeline.operations, suspects: null };
  const witness = found.witness && new Set(found.witness.map((index) => timeline.operations[index]!));
  const history = calledBefore(timeline, found.furthestEvent);
  return { history, suspects: witness && history.filter((one) => witness.has(one)) };
};
