/**
 * Finds the first return that no order gets past. An explanation starts there, and gets slow and vague if it starts
 * much later. A search with a lookahead knows only a late bound, because it also rejects wrong orders for reads that
 * return long after the real violation. So this searches shorter prefixes of the history, by bisection.
 */

import { listCalledBefore } from '../search/relaxed.ts';
import type { Search, SearchStatus } from '../search/search.ts';
import { buildTimeline, type Timeline } from '../timeline.ts';

/** A prefix gets this many steps, and twice those of the whole history. One that needs more is skipped. */
const PREFIX_STEPS_MIN = 10_000;

export interface LookaheadSearch {
  readonly search: Search;
  /** The furthest event at which the search has made a choice. */
  reachedEvent(): number;
}

/** A search of the whole timeline whose `furthestEvent`, after a violation, is the first return that fails. */
export const withFirstFailure = <I, O>(
  timeline: Timeline<I, O>,
  createSearch: (timeline: Timeline<I, O>) => LookaheadSearch,
): Search => {
  const { search, reachedEvent } = createSearch(timeline);
  let firstFailure: number | undefined;
  const bisect = (interrupted: () => boolean): number => {
    const returns: number[] = [];
    for (let at = reachedEvent(); at < search.furthestEvent; at++) if (timeline.events[at]! < 0) returns.push(at);
    let low = 0;
    let high = returns.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const prefix = createSearch(buildTimeline(listCalledBefore(timeline, returns[middle]!))).search;
      const status = prefix.advance(PREFIX_STEPS_MIN + 2 * search.steps, interrupted);
      if (status === 'violation') high = middle;
      else low = middle + 1;
      if (interrupted()) break;
    }
    return returns[high] ?? search.furthestEvent;
  };
  return {
    method: search.method,
    advance(steps, interrupted): SearchStatus {
      const status = search.advance(steps, interrupted);
      if (status === 'violation') firstFailure ??= bisect(interrupted);
      return status;
    },
    linearization: () => search.linearization(),
    get steps() {
      return search.steps;
    },
    get memoryBytes() {
      return search.memoryBytes;
    },
    get furthestEvent() {
      return firstFailure ?? search.furthestEvent;
    },
  };
};
