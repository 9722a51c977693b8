/**
 * Counts how often a recorded failure reproduces on reruns. Each `ordeal repro` adds one row to the `repro_counts`
 * table. The rows are included in the trial's bundle.
 */

import type { z } from 'zod';
import type { reproCountSchema } from '../schemas/trial.ts';
import { findTrialNumber, openResultsDatabase } from './results-database.ts';
import { withConnection } from './with-connection.ts';

export type ReproCount = Readonly<z.output<typeof reproCountSchema>>;

/** Adds a count to a trial. Throws StoreError. */
export function saveReproCount(directory: string, id: string, count: ReproCount): void {
  using database = openResultsDatabase(directory, 'write');
  database.addReproCount(id, count);
}

/** Reads a trial's reproduction counts, oldest first. Throws StoreError. */
export function readReproCounts(directory: string, id: string): ReproCount[] {
  return withConnection(directory, 'read', (db) => {
    return db
      .prepare(
        `SELECT at, code AS "commit", oracle, tries, same, other FROM repro_counts
         WHERE trial = ? ORDER BY position`,
      )
      .all(findTrialNumber(db, id)) as ReproCount[];
  });
}
