/** The store's `hunts` table: for each target, the seed at which its hunts continue. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { STORE_FILE } from './store.ts';
import { withDatabase } from './with-database.ts';

/** Null if the target was never hunted here, or if the store is missing or older than the table. Throws StoreError. */
export function readNextSeed(directory: string, target: string): number | null {
  if (!existsSync(join(directory, STORE_FILE))) return null;
  return withDatabase(directory, 'read', (db) => {
    if (db.prepare("SELECT 1 FROM sqlite_master WHERE name = 'hunts'").get() === undefined) return null;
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
  // `get` would not report a commit that fails.
  return withDatabase(directory, 'write', (db) => db.prepare(upsert).pluck().all(target, seed)[0] as number);
}
