/**
 * The history of nightly runs: the `nights` table of the results database, one record per run, newest last. It holds
 * the data that is compared across runs, and outlives the trials, which are large and may be deleted. Runs with planted
 * bugs are excluded because they say nothing about the real system: their failures would show as "new" and then "gone",
 * distort trends and turn the badge red.
 */

import { join, resolve } from 'node:path';
import type { Database } from 'better-sqlite3';
import { type NightlyRun, storedNightlyRunSchema } from './nightly-run.ts';
import { DATABASE_FILE, openConnection } from './results-database.ts';
import { asStoreError, StoreError } from './store-error.ts';
import { resolveRunningState, type SqliteRow, WRITER_COLUMNS } from './stored-rows.ts';
import { identifyThisProcess } from './writer-identity.ts';

/** A reader that cannot see the run's process, as in another container, goes by its heartbeat. */
const HEARTBEAT_INTERVAL_MS = 5000;

/** Opens the log in a results folder. `write` creates the database if it is missing. Throws StoreError. */
export function openNightlyRunLog(directory: string, mode: 'read' | 'write'): NightlyRunLog {
  const file = join(resolve(directory), DATABASE_FILE);
  return new NightlyRunLog(file, mode);
}

export class NightlyRunLog {
  readonly #file: string;
  readonly #db: Database;
  #heartbeat: NodeJS.Timeout | undefined;

  constructor(file: string, mode: 'read' | 'write') {
    this.#file = file;
    this.#db = openConnection(file, mode);
  }

  /** An unused id for a nightly run: the date, with a numeric suffix if needed. */
  freshId(date: string): string {
    let id = date;
    for (let n = 2; this.#has(id); n++) id = `${date}-${n}`;
    return id;
  }

  /**
   * Like `freshId`, for a run that will be saved. An empty record, which lists ignore, holds the id until then, so that
   * runs that begin together do not overwrite each other.
   */
  claimId(date: string): string {
    const claim = this.#db.transaction(() => {
      const id = this.freshId(date);
      this.#db.prepare("INSERT INTO nights (id, started_at, record, is_listed) VALUES (?, 0, '{}', 1)").run(id);
      return id;
    });
    return this.#translateErrors(() => claim.immediate());
  }

  #has(id: string): boolean {
    return this.#translateErrors(() => this.#db.prepare('SELECT 1 FROM nights WHERE id = ?').get(id)) !== undefined;
  }

  /** Inserts or replaces a run. Ignores a run with planted bugs. */
  save(run: NightlyRun): void {
    if (run.bugs.length > 0) return;
    const { host, pid, born } = identifyThisProcess();
    this.#translateErrors(() =>
      this.#db
        .prepare(
          `INSERT INTO nights (id, started_at, record, is_listed, ${WRITER_COLUMNS})
           VALUES (:id, :startedAt, :record, 1, :host, :pid, :born, :now) ON CONFLICT (id) DO UPDATE
           SET (started_at, record, ${WRITER_COLUMNS}) = (:startedAt, :record, :host, :pid, :born, :now)`,
        )
        .run({ id: run.id, startedAt: run.startedAt, record: JSON.stringify(run), host, pid, born, now: Date.now() }),
    );
    clearInterval(this.#heartbeat);
    if (run.endedAt === null) this.#heartbeat = setInterval(() => this.#beat(run.id), HEARTBEAT_INTERVAL_MS).unref();
  }

  #beat(id: string): void {
    try {
      this.#db.prepare('UPDATE nights SET heartbeat_at = ? WHERE id = ?').run(Date.now(), id);
    } catch {
      // The next `save` reports a database that takes no writes.
    }
  }

  /**
   * The most recent runs, sorted by start time, oldest first. `last` is the id of the run to end with. One that was
   * killed is `interrupted`. Throws StoreError if one cannot be read, because its failures may still be open.
   */
  list(limit = 400, last: string | null = null): NightlyRun[] {
    const rows = this.#translateErrors(() =>
      this.#db
        .prepare<[object], SqliteRow & { id: string; record: string }>(
          `SELECT id, iif(json_valid(record), record, 'null') AS record, ${WRITER_COLUMNS} FROM nights WHERE record <> '{}'
           AND (NOT json_valid(record) OR coalesce(json_array_length(record, '$.bugs'), 0) = 0)
           AND (:last IS NULL OR (started_at, number) <= (SELECT started_at, number FROM nights WHERE id = :last))
           ORDER BY started_at DESC, number DESC LIMIT :limit`,
        )
        .all({ limit, last }),
    );
    return rows.reverse().map((row) => {
      const run = this.#parse(row.id, row.record);
      return run.endedAt === null && resolveRunningState(row) !== 'running' ? { ...run, interrupted: true } : run;
    });
  }

  close(): void {
    clearInterval(this.#heartbeat);
    this.#db.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #parse(id: string, record: string): NightlyRun {
    const { data, error } = storedNightlyRunSchema.safeParse(JSON.parse(record));
    if (data !== undefined) return data;
    const field = JSON.stringify(error.issues[0]?.path.join('.') || 'top level');
    throw new StoreError(
      'not-a-store',
      `the nightly run ${JSON.stringify(id)} in ${this.#file} is invalid at ${field}, so its open failures are not known: ` +
        'upgrade Ordeal if a newer one wrote it, restore the folder from a backup, or start afresh with another --store',
    );
  }

  #translateErrors<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      throw asStoreError(error, this.#file);
    }
  }
}
