/**
 * A lease that is released at once spans no fault, and never shows how long it lasts. So if the lease duration (hold
 * time) is known, a few keys stay in use for the whole trial, and their owners keep them until they expire.
 * Further keys are for the leases that trial/phases/renewals/ keeps renewing.
 */

import type { Completion, Invocation } from '../history/operation.ts';
import type { Turn } from './workload.ts';

export const KEPT_KEYS = ['kept1', 'kept2', 'kept3'];
const ONE_ACQUIRE_IN = 6;

/** How long one owner keeps renewing a lease. */
export const HOLD_TIMES_PER_TENURE = 10;
export const renewedKeyOf = (tenure: number): string => `renewed${tenure}`;
export const isRenewedKey = (key: string | null): boolean => /^renewed\d+$/.test(key ?? '');

export const isGranted = ({ outcome, result }: Completion): boolean => outcome === 'ok' && result !== false;

export const isKeptKey = (key: string | null): boolean => key !== null && KEPT_KEYS.includes(key);

/** Redirects one acquire in ONE_ACQUIRE_IN to a kept key. Returns null for all other operations. */
export function redirectToKeptKey(drawn: Invocation, { draw }: Turn): Invocation | null {
  // One draw decides both whether and where to redirect: most indexes lie past the end of the list.
  const key = KEPT_KEYS[draw(ONE_ACQUIRE_IN * KEPT_KEYS.length)];
  return drawn.f !== 'acquire' || key === undefined ? null : { ...drawn, key };
}
