/**
 * The history of nightly runs: the store's `nights` table, one record per night, newest last. It holds the data that is
 * compared across nights, and outlives the trials, which are large and may be deleted. Nights with planted bugs are
 * excluded because they say nothing about the real system: their failures would show as "new" and then "gone", distort
 * trends and turn the badge red.
 */

import { join, resolve } from 'node:path';
import type { Database } from 'better-sqlite3';
import { type Night, nightSchema } from './night-records.ts';
import { openDatabase, STORE_FILE } from './store.ts';
import { asStoreError } from './store-error.ts';

/** Opens the night log in a store's directory. `write` creates the store if it is missing. Throws StoreError. */
export function openNights(directory: string, mode: 'read' | 'write'): NightLog {
  const file = join(resolve(directory), STORE_FILE);
  return new NightLog(file, mode);
}

export class NightLog {
  readonly #file: string;
  readonly #db: Database;
  /** Whether the `nights` table exists. A version 1 store opened read-only lacks it. */
  readonly #present: boolean;

  constructor(file: string, mode: 'read' | 'write') {
    this.#file = file;
    this.#db = openDatabase(file, mode);
    this.#present = this.#db.prepare("SELECT 1 FROM sqlite_master WHERE name = 'nights'").get() !== undefined;
  }

  /** An unused night id: the date, with a numeric suffix if needed. */
  freshId(date: string): string {
    let id = date;
    for (let n = 2; this.#has(id); n++) id = `${date}-${n}`;
    return id;
  }

  #has(id: string): boolean {
    return this.#guard(() => this.#db.prepare('SELECT 1 FROM nights WHERE id = ?').get(id)) !== undefined;
  }

  /** Inserts or replaces a night. Ignores a night with planted bugs. */
  save(night: Night): void {
    if (night.bugs.length > 0) return;
    this.#guard(() =>
      this.#db
        .prepare(
          `INSERT INTO nights (id, started_at, record) VALUES (?, ?, ?)
           ON CONFLICT (id) DO UPDATE SET started_at = excluded.started_at, record = excluded.record`,
        )
        .run(night.id, night.startedAt, JSON.stringify(night)),
    );
  }

  /** The most recent nights, sorted by start time, oldest first. `last` is the id of the night to end with. */
  list(limit = 400, last: string | null = null): Night[] {
    if (!this.#present) return [];
    const rows = this.#guard(() =>
      this.#db
        .prepare(
          // Earlier versions wrote nights with planted bugs, too.
          `SELECT record FROM nights WHERE coalesce(json_array_length(record, '$.bugs'), 0) = 0
           AND (:last IS NULL OR (started_at, number) <= (SELECT started_at, number FROM nights WHERE id = :last))
           ORDER BY started_at DESC, number DESC LIMIT :limit`,
        )
        .pluck()
        .all({ limit, last }),
    );
    return rows.flatMap((row) => parsed(row) ?? []).reverse();
  }

  close(): void {
    this.#db.close();
  }

  #guard<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      throw asStoreError(error, this.#file);
    }
  }
}

/** Returns null for a record that another version of Ordeal wrote in an incompatible format, so that it is ignored. */
function parsed(record: unknown): Night | null {
  const night = nightSchema.safeParse(JSON.parse(record as string));
  return night.success ? night.data : null;
}
