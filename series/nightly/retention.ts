/**
 * Deletes the passing trials of old nightly runs from the results database. The records of the runs keep their
 * statistics.
 */

import type { NightlyRun } from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';

/** Each cleanup scans this many expired nightly runs, in case earlier cleanups were skipped. */
const EXPIRED_RUNS_SCANNED = 30;

/**
 * Deletes passing trials and their reports, except in the last `keep` runs. Pass `runs` oldest first. Returns how many
 * were deleted.
 */
export function deleteOldPasses(database: ResultsDatabase, runs: readonly NightlyRun[], keep: number): number {
  const expired = runs.slice(Math.max(0, runs.length - keep - EXPIRED_RUNS_SCANNED), Math.max(0, runs.length - keep));
  const passed = expired.flatMap(({ items }) =>
    items.flatMap(({ trial, outcome }) => (outcome === 'pass' ? (trial ?? []) : [])),
  );
  return discardTrials(database, passed).length;
}
