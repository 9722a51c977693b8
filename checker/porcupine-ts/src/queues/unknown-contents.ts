/**
 * Stacks and priority queues with unknown contents, so that a window in the middle of a history can be checked
 * regardless of what came before. A new value goes on top, or in front of larger values, and hides the old contents, so
 * most contradictions involve recently put values.
 *
 * The abstract state lists the known values (those put within the window), followed by a marker for any other contents.
 * It represents every real stack that has these values on top, and every real priority queue that contains them.
 * - put: both states gain the value, on top for a stack.
 * - take, stack: if there are known values, the first is on top in both states and is removed. Otherwise the take
 *   returns an old value or nothing, and either way there are still no known values.
 * - take, priority queue: removes the smallest value. If that is the first known value, both states lose it. Any other
 *   value must precede the first known one, and the abstract state is unchanged. If the output is unknown, the first
 *   known value is removed, because fewer known values impose fewer constraints.
 * - peek: the same, but nothing is removed.
 * So the abstract state allows every operation that a real state allows, and afterwards still represents that state's
 * successor.
 */

import type { Value } from '../model.ts';

/**
 * Marker at the end of a state: any other values may be present. Compared by identity, so it never matches a value in a
 * history.
 */
const ANYTHING: Value = Object.freeze({ anything: 'that was there before' });

export const UNKNOWN_CONTENTS: readonly Value[] = Object.freeze([ANYTHING]);

/** How many of a state's values are known. */
export const countKnown = (state: readonly Value[]): number =>
  state.length > 0 && state[state.length - 1] === ANYTHING ? state.length - 1 : state.length;

/**
 * Whether a take or peek may have seen one of the unknown values.
 * @param precedes whether an unknown value may come out before a known one; null for a stack
 */
export const mayHaveSeenUnknown = (
  state: readonly Value[],
  output: Value | undefined,
  precedes: ((a: Value, b: Value) => boolean) | null,
): boolean => {
  const known = countKnown(state);
  if (known === state.length) return false;
  if (known === 0) return true;
  return precedes !== null && output !== undefined && output !== null && precedes(output, state[0]!);
};
