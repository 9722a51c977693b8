/**
 * Replaces test/needs.ts, which tells tests what to skip, inside the arm64 guest. The answers are fixed, because a
 * simulator that does not work there must fail its tests, not skip them.
 */

import { findUnhiddenKind } from '../../../world/simulator/programs/instructions.ts';

const PRESENT = ['linux', 'cc', 'go', 'python3', 'hidden-random', ...(findUnhiddenKind() ? [] : ['hidden-counter'])];

export const lacks = (...needs: readonly string[]): boolean => needs.some((need) => !PRESENT.includes(need));
/** The guest has no network. */
export const outerAddress = (): string => '';
export const lacksPtrace = async (): Promise<boolean> => false;
