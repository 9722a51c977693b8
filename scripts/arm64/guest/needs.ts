/** Stands in for test/needs.ts. A simulator that does not work here must fail its tests, not skip them. */

import { findUnhiddenKind } from '../../../world/simulator/programs/instructions.ts';

const PRESENT = ['linux', 'cc', 'go', 'python3', 'hidden-random', ...(findUnhiddenKind() ? [] : ['hidden-counter'])];

export const lacks = (...needs: readonly string[]): boolean => needs.some((need) => !PRESENT.includes(need));
export const lacksPtrace = async (): Promise<boolean> => false;
