/**
 * Confirms and shrinks the violation of a user's model. Most such models have no small core, and each operation that
 * shrinking makes optional multiplies their states. So the history is confirmed first, and then shrunk only briefly.
 *
 * With many timeouts, a core may be far quicker to confirm than the history. Both then take turns of growing length, in
 * which the history gets most of the time.
 */

import type { Model } from '../model.ts';
import type { Operations } from '../search/relaxed.ts';
import { type Core, findCore } from './core.ts';
import { type ConfirmedCore, confirmFromStart, startConfirmation } from './proof.ts';

const FIRST_TURN = { historySteps: 50_000, coreSteps: 15_000, coreMs: 400 };
/** A long history needs about so many steps for each operation, even if it is easy. */
const STEPS_PER_OPERATION = 50;
const TURN_GROWTH = 4;
/** The fraction of the remaining time that a core may take, while the history may yet be confirmed and afterwards. */
const CORE_SHARE = { meanwhile: 0.1, afterwards: 0.5 };
/** The fraction of a core's time for finding it. The rest is for confirming it. */
const FINDING_SHARE = 0.8;

interface Rejected<I, O> {
  readonly history: Operations<I, O>;
  readonly suspects: Operations<I, O> | null;
  /** The steps that the search took. */
  readonly steps: number;
}

/** @param timeLeft milliseconds */
export const confirmThenShrink = <S, I, O>(
  model: Model<S, I, O>,
  rejected: Rejected<I, O>,
  timeLeft: () => number,
): ConfirmedCore<S, I, O> => {
  const { history } = rejected;
  const confirmHistory = startConfirmation(model, history);
  for (let scale = 1; ; scale *= TURN_GROWTH) {
    let isPaused = false;
    const confirmation = confirmHistory((steps) => {
      isPaused = steps > STEPS_PER_OPERATION * history.length + scale * FIRST_TURN.historySteps || timeLeft() <= 0;
      return isPaused;
    });
    const whole = { core: { operations: history, start: null, minimal: false }, confirmation };
    if (confirmation.outcome === 'pass' || timeLeft() <= 0) return whole;
    const isConfirmed = confirmation.outcome === 'violation';
    const coreScale = isConfirmed ? 1 : scale;
    const share = isPaused ? CORE_SHARE.meanwhile : CORE_SHARE.afterwards;
    const coreMs = Math.min(coreScale * FIRST_TURN.coreMs, share * timeLeft());
    const coreEnd = performance.now() + coreMs;
    const coreTimeLeft = (): number => Math.min(timeLeft(), coreEnd - performance.now());
    const stepsMax = coreScale * FIRST_TURN.coreSteps + rejected.steps;
    const core = findCoreWithin(stepsMax, model, rejected, () => coreTimeLeft() <= (1 - FINDING_SHARE) * coreMs);
    const isSmaller = core.start !== null || core.operations.length < history.length;
    const shrunk = isSmaller ? confirmFromStart(model, core, coreTimeLeft) : { core, confirmation };
    if (shrunk.confirmation.outcome === 'violation') return shrunk;
    const isOutOfMemory = !isConfirmed && !isPaused;
    if (isConfirmed || (isOutOfMemory && ((core.minimal && !isSmaller) || coreMs < FIRST_TURN.coreMs))) return whole;
  }
};

/** Limits both the calls of `step` and the length of each search, which may run on cached steps alone. */
const findCoreWithin = <S, I, O>(
  stepsMax: number,
  model: Model<S, I, O>,
  { history, suspects }: Rejected<I, O>,
  isOver: () => boolean,
): Core<S, I, O> => {
  let steps = 0;
  const step: typeof model.step = (state, input, output) => {
    steps++;
    return model.step(state, input, output);
  };
  return findCore({ ...model, step }, history, suspects, () => steps > stepsMax || isOver(), stepsMax);
};
