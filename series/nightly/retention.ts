/** Deletes the records of old passing trials. The night log keeps their statistics. */

import type { NightlyRun } from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';

/** Each cleanup scans this many expired nights, in case earlier cleanups were skipped. */
const NIGHTS_BEHIND = 30;

/**
 * Deletes passing trials and their reports, except in the last `keep` nights. Pass `nights` oldest first. Returns the
 * count.
 */
export function forgetPasses(store: ResultsDatabase, nights: readonly NightlyRun[], keep: number): number {
  const old = nights.slice(Math.max(0, nights.length - keep - NIGHTS_BEHIND), Math.max(0, nights.length - keep));
  const passed = old.flatMap(({ items }) =>
    items.flatMap(({ trial, outcome }) => (outcome === 'pass' ? (trial ?? []) : [])),
  );
  return discardTrials(store, passed).length;
}
