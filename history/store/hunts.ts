/**
 * The `hunts` table of the results database. A hunt runs trials with consecutive seeds in search of a violation. For
 * each target that was hunted, the table holds the seed at which the next hunt continues.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DATABASE_FILE } from './results-database.ts';
import { withConnection } from './with-connection.ts';

/** Null if the target was never hunted here, or if the database is missing. Throws StoreError. */
export function readNextSeed(directory: string, target: string): number | null {
  if (!existsSync(join(directory, DATABASE_FILE))) return null;
  return withConnection(directory, 'read', (db) => {
    return db.prepare<[string], number>('SELECT next_seed FROM hunts WHERE target = ?').pluck().get(target) ?? null;
  });
}

/**
 * Returns the target's next seed, which never goes down: a hunt that tries an old seed again must not rewind it. Throws
 * StoreError.
 */
export function raiseNextSeed(directory: string, target: string, seed: number): number {
  const upsert = `INSERT INTO hunts (target, next_seed) VALUES (?, ?)
    ON CONFLICT (target) DO UPDATE SET next_seed = max(next_seed, excluded.next_seed) RETURNING next_seed`;
  // Uses `all`, because `get` would not report a commit that fails.
  return withConnection(directory, 'write', (db) => db.prepare(upsert).pluck().all(target, seed)[0] as number);
}
