/** Deletes the records of old passing trials. The night log keeps their statistics. */

import type { Night } from '../../history/store/night-records.ts';
import type { Store } from '../../history/store/store.ts';
import { discardTrials } from '../../history/store/store-files.ts';

/** Each cleanup scans this many expired nights, in case earlier cleanups were skipped. */
const NIGHTS_BEHIND = 30;

/**
 * Deletes passing trials and their reports, except in the last `keep` nights. Pass `nights` oldest first. Returns the
 * count.
 */
export function forgetPasses(store: Store, nights: readonly Night[], keep: number): number {
  const old = nights.slice(Math.max(0, nights.length - keep - NIGHTS_BEHIND), Math.max(0, nights.length - keep));
  const passed = old.flatMap(({ items }) =>
    items.flatMap(({ trial, outcome }) => (outcome === 'pass' ? (trial ?? []) : [])),
  );
  return discardTrials(store, passed).length;
}
