/**
 * A lease that is given back at once spans no fault, and never shows how long it lasts. So if a hold time is stated, a
 * few keys stay in use for the whole trial, and their owners keep them until they expire.
 */

import type { Invocation } from '../history/operation.ts';
import type { Turn } from './workload.ts';

export const KEPT_KEYS = ['kept1', 'kept2', 'kept3'];
const ONE_ACQUIRE_IN = 6;

export const isKept = (key: string | null): boolean => key !== null && KEPT_KEYS.includes(key);

/** Now and then, turns an acquire to a kept key. */
export function keptInstead(drawn: Invocation, { draw }: Turn): Invocation | null {
  const key = KEPT_KEYS[draw(ONE_ACQUIRE_IN * KEPT_KEYS.length)];
  return drawn.f !== 'acquire' || key === undefined ? null : { ...drawn, key };
}
