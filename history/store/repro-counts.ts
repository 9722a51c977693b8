/**
 * Counts how often a recorded failure reproduces on reruns. Each `ordeal repro` adds one row to the `repro_counts`
 * table. The rows are included in the trial's bundle.
 */

import { findTrialNumber } from './results-database.ts';
import { withConnection } from './with-connection.ts';

export interface ReproCount {
  /** Milliseconds since 1970. */
  readonly at: number;
  /** The commit used for the reruns; null if unknown. */
  readonly commit: string | null;
  /** The oracle that the recorded trial failed, e.g. "linearizability"; null if it did not fail. */
  readonly oracle: string | null;
  readonly tries: number;
  /** The number of reruns that matched the recorded trial, by failing the same oracle or by also not failing. */
  readonly same: number;
  /** Tries that failed in a different way. */
  readonly other: number;
}

/** Adds a count to a trial. Throws StoreError. */
export function saveReproCount(directory: string, id: string, count: ReproCount): void {
  withConnection(directory, 'write', (db) => {
    const insert = db.prepare(
      `INSERT INTO repro_counts (trial, position, at, code, oracle, tries, same, other)
       SELECT ?, coalesce(max(position) + 1, 0), ?, ?, ?, ?, ?, ? FROM repro_counts WHERE trial = ?`,
    );
    const trial = findTrialNumber(db, id);
    insert.run(trial, count.at, count.commit, count.oracle, count.tries, count.same, count.other, trial);
  });
}

/** Reads a trial's reproduction counts, oldest first. Databases from earlier versions have none. Throws StoreError. */
export function readReproCounts(directory: string, id: string): ReproCount[] {
  return withConnection(directory, 'read', (db) => {
    if (db.prepare("SELECT 1 FROM sqlite_master WHERE name = 'repro_counts'").get() === undefined) return [];
    return db
      .prepare(
        `SELECT at, code AS "commit", oracle, tries, same, other FROM repro_counts
         WHERE trial = ? ORDER BY position`,
      )
      .all(findTrialNumber(db, id)) as ReproCount[];
  });
}
