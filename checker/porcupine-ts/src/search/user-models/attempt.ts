/** A search that is fast on some histories, and that runs before or beside the general one. */

import type { Search, SearchStatus } from '../search.ts';

export type AttemptStatus = SearchStatus | 'given up';

export interface Attempt extends Omit<Search, 'advance'> {
  advance(steps: number, interrupted: () => boolean): AttemptStatus;
  /** The steps taken beyond those that its progress justifies. While positive, the general search gets turns. */
  readonly excessSteps: number;
}

/** The operations linearized so far, latest first. Orders that begin alike share its tail. */
export interface Trail {
  readonly index: number;
  readonly earlier: Trail | null;
}

export const listTrail = (trail: Trail | null): number[] => {
  const latestFirst: number[] = [];
  for (let rest = trail; rest !== null; rest = rest.earlier) latestFirst.push(rest.index);
  return latestFirst.reverse();
};
