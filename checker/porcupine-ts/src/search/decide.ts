/**
 * Wraps a method that decides a special kind of history directly, without trying orders, as a resumable `Search`. The
 * method returns an order, a small witness, or null if it can't decide.
 */

import type { Value } from '../model.ts';
import type { Timeline } from '../timeline.ts';
import type { Search, SearchStatus } from './search.ts';

/** Operations are positions in the timeline. */
export type Decision =
  | { readonly outcome: 'pass'; readonly order: readonly number[] }
  | {
      readonly outcome: 'violation';
      /**
       * Operations that no order explains, whatever the others did, plus the writers of the values they read. Null if
       * unknown.
       */
      readonly witness: readonly number[] | null;
      /** Of the values that the witness read, these are enough to prove the violation. */
      readonly about?: readonly Value[];
    };

/**
 * A search that tries a direct method first and calls `createFallback` if the method can't decide.
 * @param decide returns null if it can't decide, or `more` to be called again. Each call is charged one step per
 * operation.
 */
export const decideFirst = (
  method: string,
  timeline: Timeline<unknown, unknown>,
  decide: (interrupted: () => boolean) => Decision | null | 'more',
  createFallback: () => Search,
): Search => {
  const { operations, returns, events } = timeline;
  const stepsPerAttempt = operations.length;
  let decision: Decision | null = null;
  let search: Search | null = null;
  let attempts = 0;
  const advance = (budget: number, interrupted: () => boolean): SearchStatus => {
    if (search !== null) return search.advance(budget, interrupted);
    for (let spent = 0; decision === null; spent += stepsPerAttempt) {
      if (interrupted() || spent >= budget) return 'more';
      attempts++;
      const answer = decide(interrupted);
      if (answer === 'more') continue;
      if (answer === null) {
        search = createFallback();
        return search.advance(budget, interrupted);
      }
      decision = answer;
    }
    return decision.outcome;
  };
  /** No order of the witness gets past the last return in it. */
  const lastReturn = (witness: readonly number[]): number =>
    witness.reduce((last, index) => (returns[index]! < events.length ? Math.max(last, returns[index]!) : last), 0);
  return {
    get method() {
      return search?.method ?? method;
    },
    advance,
    linearization: () => (decision?.outcome === 'pass' ? decision.order : search!.linearization()),
    witness: () => (decision?.outcome === 'violation' ? decision.witness : (search?.witness?.() ?? null)),
    get steps() {
      return (search?.steps ?? 0) + attempts * stepsPerAttempt;
    },
    get memoryBytes() {
      return search?.memoryBytes ?? 0;
    },
    get furthestEvent() {
      return decision?.outcome === 'violation'
        ? lastReturn(decision.witness ?? [...operations.keys()])
        : (search?.furthestEvent ?? 0);
    },
  };
};

/** Position in `events` of each operation's call. */
export const findCallPositions = ({ events, operations }: Timeline<unknown, unknown>): Int32Array => {
  const calls = new Int32Array(operations.length);
  for (let at = 0; at < events.length; at++) if (events[at]! >= 0) calls[events[at]!] = at;
  return calls;
};
