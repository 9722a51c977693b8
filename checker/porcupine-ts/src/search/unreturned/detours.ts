/**
 * A detour is a sequence of unreturned operations that a search puts before the next returning one. The detours of a
 * choice point are tried breadth first, so that a state is first reached with the fewest operations spent.
 */

import { ILLEGAL, type StepTable } from '../step-table.ts';
import type { Spent } from './supply.ts';

/** An estimate of the memory that one detour takes. */
export const DETOUR_BYTES = 80;

export interface Detour {
  /** The state that it leads to, and all unreturned operations that the search has used by then. */
  readonly state: number;
  readonly spent: Spent;
  readonly length: number;
  /** Its last operation, and the detour without that one. The empty detour has -1 and null. */
  readonly last: number;
  readonly prefix: Detour | null;
}

export const createEmptyDetour = (state: number, spent: Spent): Detour => ({
  state,
  spent,
  length: 0,
  last: -1,
  prefix: null,
});

/** Appends the detour's operations to the order so far. They are linked last to first, so it fills in from the end. */
export const appendDetour = (trail: number[], detour: Detour): void => {
  for (let left = detour.length; left > 0; left--) trail.push(-1);
  for (let rest = detour, at = trail.length; rest.prefix !== null; rest = rest.prefix) trail[--at] = rest.last;
};

/**
 * Whether the detour's last operation is needless before operation `index`, which leads to the state `next`. It is if
 * the same state results without it, or with it afterwards: having no deadline, it can always wait.
 */
export const canPostponeLast = <S, I, O>(
  table: StepTable<S, I, O>,
  { last, prefix }: Detour,
  index: number,
  next: number,
): boolean => {
  const stateWithoutLast = prefix === null ? ILLEGAL : table.step(prefix.state, index);
  return stateWithoutLast !== ILLEGAL && (stateWithoutLast === next || table.step(stateWithoutLast, last) === next);
};
