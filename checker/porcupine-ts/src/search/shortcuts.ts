/**
 * Shortcuts, run alongside a search. On its own, the search must exhaust every possibility before the point where it
 * gets stuck, which is infeasible when many operations never returned. There are four:
 *
 * 1. Once, after as many steps as there are operations: ask the model for a non-linearizable projection (`focus`).
 * 2. While the search is stuck: check whether the operations called just before that point are a violation whatever
 *    came earlier (relaxed.ts).
 * 3. While the general search is stuck: look for an order with the textbook search, whose early choices differ. Its
 *    violations are ignored, so that it remains an independent second opinion.
 * 4. Likewise: guess from the answers which unreturned operations took effect (unreturned/mentions.ts).
 */

import type { Limits } from '../limits.ts';
import type { Model } from '../model.ts';
import { resumableTextbookSearch, type TextbookResult } from '../textbook-search.ts';
import type { Timeline } from '../timeline.ts';
import { GENERAL_METHOD } from './general.ts';
import { buildSuffixScope, listCalledBefore, searchScope } from './relaxed.ts';
import type { Search } from './search.ts';
import { orderByMentions } from './unreturned/mentions.ts';

const WINDOW_LENGTHS = [16, 64, 256];
/** A window's budget is WINDOW_STEPS or this share of the steps without progress, whichever is larger. */
const WINDOW_STEPS = 4000;
const WINDOW_SHARE = 1 / 8;
/**
 * Windows are tried after this many steps without progress. The wait grows after each failed try, which bounds the
 * wasted work.
 */
const FIRST_WAIT_STEPS = 3000;
const WAIT_GROWTH = 4;

export interface Shortcut {
  readonly method: string;
  /** Ids in order for a pass; null for a violation. */
  readonly linearization: readonly number[] | null;
}

/** @returns a function to call between slices of the search: it returns null unless a shortcut decided the history */
export const createShortcuts = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  search: Search,
  { interrupted, memoryMax }: Limits,
) => {
  const { operations, events } = timeline;
  let hasProjected = false;
  let stuckAt = -1;
  let stuckSince = 0;
  let waitSteps = FIRST_WAIT_STEPS;
  // Shortcuts 3 and 4 each get as many steps as the main search, and are dropped when all together need too much
  // memory.
  const bytesHeld = { textbook: 0, guess: 0 };
  const mustPause = (name: keyof typeof bytesHeld) => (steps: number, bytes: number) => {
    bytesHeld[name] = bytes;
    if (bytesHeld.textbook + bytesHeld.guess + search.memoryBytes > memoryMax) drop(name);
    return sideSearches[name] === undefined || steps > search.steps || interrupted();
  };
  const sideSearches: {
    textbook?: Iterator<TextbookResult, TextbookResult>;
    guess?: ReturnType<typeof orderByMentions>;
  } = {
    textbook: resumableTextbookSearch(model, operations, mustPause('textbook')),
    guess: orderByMentions(model, operations, mustPause('guess')),
  };
  const drop = (name: keyof typeof bytesHeld): void => {
    delete sideSearches[name];
    bytesHeld[name] = 0;
  };
  return (): Shortcut | null => {
    if (search.furthestEvent !== stuckAt) {
      stuckAt = search.furthestEvent;
      stuckSince = search.steps;
    }
    if (!hasProjected && search.steps >= operations.length) {
      hasProjected = true;
      const event = events[stuckAt] ?? 0;
      if (model.focus?.(operations, event < 0 ? ~event : event, interrupted, null))
        return { method: 'projection', linearization: null };
    }
    const stuckFor = search.steps - stuckSince;
    if (stuckFor >= waitSteps) {
      waitSteps *= WAIT_GROWTH;
      const steps = Math.max(WINDOW_STEPS, WINDOW_SHARE * stuckFor);
      if (WINDOW_LENGTHS.some((length) => isRefuted(model, timeline, stuckAt, length, interrupted, steps)))
        return { method: 'window of the last operations', linearization: null };
    }
    if (search.method !== GENERAL_METHOD || stuckFor < Math.max(FIRST_WAIT_STEPS, operations.length)) return null;
    const guess = sideSearches.guess?.next();
    if (guess?.value) return { method: 'order of mentions', linearization: guess.value };
    if (guess?.done) drop('guess');
    const { done, value } = sideSearches.textbook?.next() ?? {};
    if (done) drop('textbook');
    return value?.linearization ? { method: 'textbook search', linearization: value.linearization } : null;
  };
};

/**
 * Whether the last `length` operations called before `event` already form a violation at that event, whatever came
 * earlier.
 */
export const isRefuted = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  event: number,
  length: number,
  interrupted: () => boolean,
  stepsMax = WINDOW_STEPS,
): boolean => {
  const scope = buildSuffixScope(model, listCalledBefore(timeline, event, length), length);
  return scope !== null && searchScope(model, scope, interrupted, stepsMax) === 'violation';
};
