/**
 * Shortcuts, run alongside a search. On its own, the search must exhaust every possibility before the point where it gets stuck, which is
 * infeasible when many operations never returned. There are three:
 *
 * 1. Once, after as many steps as there are operations: ask the model for a non-linearizable projection (`focus`).
 * 2. While the search is stuck: check whether the operations called just before that point are a violation whatever came earlier (relaxed.ts).
 * 3. While the general search is stuck: look for an order with the textbook search, whose early choices differ. Its violations are ignored,
 *    so that it remains an independent second opinion.
 */

import type { Limits } from '../limits.ts';
import type { Model } from '../model.ts';
import { textbookSearch } from '../textbook-search.ts';
import type { Timeline } from '../timeline.ts';
import { GENERAL_METHOD } from './general.ts';
import { calledBefore, lastOperations, searchScope } from './relaxed.ts';
import type { Search } from './search.ts';

const WINDOWS = [16, 64, 256];
/** A window's budget is WINDOW_STEPS or this share of the steps without progress, whichever is larger. */
const WINDOW_STEPS = 4000;
const WINDOW_SHARE = 1 / 8;
/** Windows are tried after this many steps without progress. The wait grows after each failed try, which bounds the wasted work. */
const FIRST_WAIT_STEPS = 3000;
const WAIT_GROWTH = 4;
/** Most steps of the textbook search are illegal, and so cheaper than those of the general search. */
const TEXTBOOK_STEPS_PER_STEP = 2;

export interface Shortcut {
  readonly method: string;
  /** Ids in order for a pass; null for a violation. */
  readonly linearization: readonly number[] | null;
}

/** @returns a function to call between slices of the search: it returns null unless a shortcut decided the history */
export const shortcutsOf = <S, I, O>(model: Model<S, I, O>, timeline: Timeline<I, O>, search: Search) => {
  const { operations, events } = timeline;
  let hasProjected = false;
  let stuckAt = -1;
  let stuckSince = 0;
  let wait = FIRST_WAIT_STEPS;
  return ({ interrupted, memoryMax }: Limits): Shortcut | null => {
    if (search.furthestEvent !== stuckAt) [stuckAt, stuckSince] = [search.furthestEvent, search.steps];
    if (!hasProjected && search.steps >= operations.length) {
      hasProjected = true;
      const event = events[stuckAt] ?? 0;
      if (model.focus?.(operations, event < 0 ? ~event : event, interrupted, null))
        return { method: 'projection', linearization: null };
    }
    const stuckFor = search.steps - stuckSince;
    if (stuckFor < wait) return null;
    wait *= WAIT_GROWTH;
    const steps = Math.max(WINDOW_STEPS, WINDOW_SHARE * stuckFor);
    if (WINDOWS.some((length) => isRefuted(model, timeline, stuckAt, length, interrupted, steps)))
      return { method: 'window of the last operations', linearization: null };
    const stepsMax = TEXTBOOK_STEPS_PER_STEP * stuckFor;
    if (search.method !== GENERAL_METHOD || stepsMax < operations.length) return null;
    const memoryBytes = memoryMax - search.memoryBytes;
    const { linearization } = textbookSearch(model, operations, { stepsMax, memoryBytes, interrupted });
    return linearization && { method: 'textbook search', linearization };
  };
};

/** Whether the last `length` operations called before `event` already form a violation at that event, whatever came earlier. */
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
