/** Lets a second search take turns with one that is stuck. Whichever ends first decides. */

import type { Search } from './search.ts';

/** The first search runs alone until it has spent this many steps without getting further. */
const STUCK_STEPS = 4000;

export const withSecondSearch = (first: Search, createSecond: () => Search): Search => {
  let second: Search | undefined;
  let decider = first;
  let stuckAt = -1;
  let stuckSince = 0;
  let isSecondsTurn = false;
  return {
    advance(budget, interrupted) {
      if (first.furthestEvent !== stuckAt) {
        stuckAt = first.furthestEvent;
        stuckSince = first.steps;
      }
      isSecondsTurn = !isSecondsTurn && first.steps - stuckSince >= STUCK_STEPS;
      if (!isSecondsTurn) return first.advance(budget, interrupted);
      second ??= createSecond();
      const status = second.advance(budget, interrupted);
      if (status !== 'more') decider = second;
      return status;
    },
    linearization: () => decider.linearization(),
    get method() {
      return decider.method;
    },
    get furthestEvent() {
      return decider.furthestEvent;
    },
    get steps() {
      return first.steps + (second?.steps ?? 0);
    },
    get memoryBytes() {
      return first.memoryBytes + (second?.memoryBytes ?? 0);
    },
  };
};
