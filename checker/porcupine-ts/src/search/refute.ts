/**
 * Shortcuts to a violation, run alongside a search. On its own, the search must exhaust every possibility before the point where it gets
 * stuck, which is infeasible when many operations never returned. There are two shortcuts:
 *
 * 1. Once, after as many steps as there are operations: ask the model for a non-linearizable projection (`focus`).
 * 2. While the search is stuck: check whether the operations called just before that point are a violation whatever came earlier (relaxed.ts).
 */

import type { Model } from '../model.ts';
import type { Timeline } from '../timeline.ts';
import { calledBefore, lastOperations, searchScope } from './relaxed.ts';
import type { Search } from './search.ts';

const WINDOWS = [16, 64, 256];
/** A window's budget is WINDOW_STEPS or this share of the steps without progress, whichever is larger. */
const WINDOW_STEPS = 4000;
const WINDOW_SHARE = 1 / 8;
/** Windows are tried after this many steps without progress. The wait grows after each failed try, which bounds the wasted work. */
const FIRST_WAIT_STEPS = 3000;
const WAIT_GROWTH = 4;

/** @returns a function to call between slices of the search: it names the shortcut that found a violation, or returns null */
export const refuterOf = <S, I, O>(model: Model<S, I, O>, timeline: Timeline<I, O>, search: Search) => {
  const { operations, events } = timeline;
  let hasProjected = false;
  let stuckAt = -1;
  let stuckSince = 0;
  let wait = FIRST_WAIT_STEPS;
  return (interrupted: () => boolean): string | null => {
    if (search.furthestEvent !== stuckAt) [stuckAt, stuckSince] = [search.furthestEvent, search.steps];
    if (!hasProjected && search.steps >= operations.length) {
      hasProjected = true;
      const event = events[stuckAt] ?? 0;
      if (model.focus?.(operations, event < 0 ? ~event : event, interrupted, null)) return 'a part of what it says';
    }
    if (search.steps - stuckSince < wait) return null;
    const steps = Math.max(WINDOW_STEPS, WINDOW_SHARE * wait);
    wait *= WAIT_GROWTH;
    const isViolation = WINDOWS.some((length) => isRefuted(model, timeline, stuckAt, length, interrupted, steps));
    return isViolation ? 'its last operations alone' : null;
  };
};

/** Whether the last `length` operations called before the return `event` cannot be linearized up to it, whatever came earlier. */
export const isRefuted = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  event: number,
  length: number,
  interrupted: () => boolean,
  stepsMax = WINDOW_STEPS,
): boolean => {
  const scope = lastOperations(model, calledBefore(timeline, event, length), length);
  return scope !== null && searchScope(model, scope, interrupted, stepsMax) === 'violation';
};
