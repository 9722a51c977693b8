/**
 * Shortcuts to a violation, run alongside a search. On its own, the search must exhaust every possibility before the point where it gets
 * stuck, which is infeasible when many operations never returned. There are two shortcuts:
 *
 * 1. Once, after as many steps as there are operations: ask the model for a non-linearizable projection (`focus`).
 * 2. Periodically: check whether the operations called just before that point are a violation whatever came earlier (relaxed.ts).
 */

import type { Model } from '../model.ts';
import type { Timeline } from '../timeline.ts';
import { calledBefore, lastOperations, searchScope } from './relaxed.ts';
import type { Search, SearchStatus } from './search.ts';

const WINDOWS = [16, 64, 256];
/** A window's budget is WINDOW_STEPS or this share of the main search's steps, whichever is larger. */
const WINDOW_STEPS = 4000;
const WINDOW_SHARE = 1 / 8;
/** First check after this many steps. The next is at twice the step count, or four times if windows were tried without success. */
const FIRST_AFTER_STEPS = 3000;
const GROWTH = 4;

export const withRefuter = <S, I, O>(model: Model<S, I, O>, timeline: Timeline<I, O>, search: Search): Search =>
  new RefutingSearch(model, timeline, search);

class RefutingSearch<S, I, O> implements Search {
  private readonly model: Model<S, I, O>;
  private readonly timeline: Timeline<I, O>;
  private readonly search: Search;
  private refutedBy: string | null = null;
  private hasLooked = false;
  private nextWindowAt = FIRST_AFTER_STEPS;
  private furthestAtLast = -1;

  constructor(model: Model<S, I, O>, timeline: Timeline<I, O>, search: Search) {
    this.model = model;
    this.timeline = timeline;
    this.search = search;
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    const { search } = this;
    const lookAt = this.timeline.operations.length;
    for (let left = budget; left > 0 && this.refutedBy === null; ) {
      const next = this.hasLooked ? this.nextWindowAt : Math.min(this.nextWindowAt, lookAt);
      const slice = Math.min(left, Math.max(1, next - search.steps));
      const status = search.advance(slice, interrupted);
      if (status !== 'more' || interrupted()) return status;
      left -= slice;
      if (!this.hasLooked && search.steps >= lookAt) this.look(interrupted);
      if (this.refutedBy === null && search.steps >= this.nextWindowAt) this.tryWindows(interrupted);
    }
    return this.refutedBy === null ? 'more' : 'violation';
  }

  private look(interrupted: () => boolean): void {
    this.hasLooked = true;
    const { operations, events } = this.timeline;
    const stuck = events[this.search.furthestEvent] ?? 0;
    const focus = this.model.focus?.(operations, stuck < 0 ? ~stuck : stuck, interrupted, null);
    if (focus) this.refutedBy = 'a part of what it says';
  }

  private tryWindows(interrupted: () => boolean): void {
    const { search, timeline } = this;
    const stuck = search.furthestEvent;
    const isStuck = stuck === this.furthestAtLast;
    this.furthestAtLast = stuck;
    this.nextWindowAt = search.steps * (isStuck ? GROWTH : 2);
    // There is nothing to refute while the search is making progress.
    if (!isStuck) return;
    const steps = Math.max(WINDOW_STEPS, WINDOW_SHARE * search.steps);
    if (WINDOWS.some((length) => isRefuted(this.model, timeline, stuck, length, interrupted, steps)))
      this.refutedBy = 'its last operations alone';
  }

  linearization(): Int32Array | readonly number[] {
    return this.search.linearization();
  }

  witness(): readonly number[] | null {
    return this.refutedBy === null ? (this.search.witness?.() ?? null) : null;
  }

  get method(): string {
    return this.refutedBy ?? this.search.method;
  }

  get steps(): number {
    return this.search.steps;
  }

  get memoryBytes(): number {
    return this.search.memoryBytes;
  }

  get furthestEvent(): number {
    return this.search.furthestEvent;
  }
}

/** Whether the last `length` operations called before the return `event` cannot be linearized up to it, whatever came earlier. */
export const isRefuted = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  event: number,
  length: number,
  interrupted: () => boolean,
  stepsMax = WINDOW_STEPS,
): boolean => {
  const scope = lastOperations(model, calledBefore(timeline, event), length);
  return scope !== null && searchScope(model, scope, interrupted, stepsMax) === 'violation';
};
