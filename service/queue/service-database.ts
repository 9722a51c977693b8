/**
 * `service.sqlite` holds the job queue and the event log. It is separate from the results database, so the service
 * never waits for a trial's writes, and the results are complete without it.
 */

import { dirname, join } from 'node:path';
import type { Database, RunResult } from 'better-sqlite3';
import { withReserve } from '../../history/store/disk-space.ts';
import { openSqlite } from '../../history/store/sqlite.ts';
import { asStoreError, isDiskFullError, StoreError } from '../../history/store/store-error.ts';
import { checkpointWal, limitWal } from '../../history/store/write-ahead-log.ts';
import { identifyThisProcess, mayBeAlive } from '../../history/store/writer-identity.ts';

export const SERVICE_FILE = 'service.sqlite';
const VERSION = 1;
const BUSY_TIMEOUT_MS = 20_000;

/**
 * `born` is a process's start time, which detects a reused pid. `owner` has one row, for the service that uses the
 * file.
 */
const TABLES = `
CREATE TABLE jobs (
  number INTEGER PRIMARY KEY AUTOINCREMENT, lane TEXT NOT NULL, state TEXT NOT NULL, task TEXT NOT NULL,
  trial TEXT, outcome TEXT, error TEXT, progress TEXT,
  queued_at INTEGER NOT NULL, began_at INTEGER, ended_at INTEGER, pid INTEGER, born TEXT);
CREATE INDEX jobs_by_state ON jobs (state, lane, number);
CREATE INDEX jobs_by_trial ON jobs (trial, number);
CREATE TABLE events (
  id INTEGER PRIMARY KEY AUTOINCREMENT, at INTEGER NOT NULL, kind TEXT NOT NULL, job INTEGER, trial TEXT, data TEXT NOT NULL);
CREATE TABLE owner (one INTEGER PRIMARY KEY CHECK (one = 1), host TEXT NOT NULL, pid INTEGER NOT NULL, born TEXT);
`;

/**
 * Opens the service's database in the results folder and claims it for this process. Throws StoreError if another
 * running service owns it or it is unusable.
 */
export function openServiceDatabase(directory: string): Database {
  const file = join(directory, SERVICE_FILE);
  let db: Database | null = null;
  try {
    db = openSqlite(file, { timeout: BUSY_TIMEOUT_MS });
    db.pragma('journal_mode = WAL');
    db.pragma('synchronous = NORMAL');
    limitWal(db);
    const opened = db;
    opened
      .transaction(() => {
        const version = opened.pragma('user_version', { simple: true });
        if (version === 0) {
          opened.exec(TABLES);
          opened.pragma(`user_version = ${VERSION}`);
        } else if (version !== VERSION)
          throw new StoreError('version', `${file} has version ${version}, this Ordeal uses ${VERSION}: move it away`);
        claimOwnership(opened, file);
      })
      .immediate();
    return db;
  } catch (error) {
    db?.close();
    throw asStoreError(error, file);
  }
}

/** Runs a statement that changes rows, on a full disk with the reserve. Throws StoreError if that fails too. */
export function runWrite(db: Database, sql: string, ...values: unknown[]): RunResult {
  const run = (): RunResult => {
    try {
      return db.prepare(sql).run(...values);
    } catch (error) {
      throw asStoreError(error, db.name);
    }
  };
  try {
    return run();
  } catch (error) {
    if (!isDiskFullError(error)) throw error;
    return withReserve(dirname(db.name), () => {
      checkpointWal(db, 'RESTART');
      return run();
    });
  }
}

/** Claims the database, because two services on one results folder would start the same jobs. */
function claimOwnership(db: Database, file: string): void {
  const owner = db.prepare('SELECT host, pid, born FROM owner').get() as
    | { host: string; pid: number; born: string | null }
    | undefined;
  const self = identifyThisProcess();
  // The owner has no heartbeat (0), so it counts as alive only if its process is found on this host.
  if (owner !== undefined && owner.pid !== self.pid && mayBeAlive(owner, 0, Date.now()))
    throw new StoreError(
      'busy',
      `another service (process ${owner.pid}) uses ${file}: stop it, or give another --store`,
    );
  db.prepare('INSERT OR REPLACE INTO owner VALUES (1, ?, ?, ?)').run(self.host, self.pid, self.born);
}
