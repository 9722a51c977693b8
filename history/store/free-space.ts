/**
 * Returns the space of deleted rows in the results database to the file system, after trials were deleted. Uses
 * SQLite's incremental vacuum in small steps, so that concurrent trials can keep recording.
 */

import type { Database } from 'better-sqlite3';
import { resolveRunningState, type SqliteRow, WRITER_COLUMNS } from './stored-rows.ts';

const PAGES_PER_STEP = 1000;
/**
 * A database from an earlier version first needs a full VACUUM, which blocks other writers. Databases larger than this
 * are skipped.
 */
const FULL_VACUUM_BYTES_MAX = 2 ** 30;
/** Truncating the write-ahead log blocks other writers while it waits for readers, so it does not wait long. */
const CHECKPOINT_WAIT_MS = 500;

/** To be called before an empty database gets its first table. */
export function enableIncrementalVacuum(db: Database): void {
  db.pragma('auto_vacuum = INCREMENTAL');
}

/** Best effort: later trials reuse any space that is not freed. */
export function reclaimFreeSpace(db: Database, yieldLock: () => void): void {
  try {
    if (readPragma(db, 'auto_vacuum') === 0) {
      if (readPragma(db, 'page_count') * readPragma(db, 'page_size') > FULL_VACUUM_BYTES_MAX || hasRunningTrial(db))
        return;
      enableIncrementalVacuum(db);
      db.exec('VACUUM');
    }
    for (let freePages = readPragma(db, 'freelist_count'); freePages > 0; ) {
      yieldLock();
      db.exec(`PRAGMA incremental_vacuum(${PAGES_PER_STEP})`);
      const freePagesAfter = readPragma(db, 'freelist_count');
      if (freePagesAfter >= freePages) break;
      freePages = freePagesAfter;
    }
    truncateWal(db);
  } catch {
    // The database is locked or the disk is full. The rows are deleted either way.
  }
}

/** The write-ahead log holds every page that was moved, and keeps its size until it is truncated. */
function truncateWal(db: Database): void {
  const previousTimeoutMs = readPragma(db, 'busy_timeout');
  db.pragma(`busy_timeout = ${CHECKPOINT_WAIT_MS}`);
  try {
    db.pragma('wal_checkpoint(TRUNCATE)');
  } finally {
    db.pragma(`busy_timeout = ${previousTimeoutMs}`);
  }
}

function readPragma(db: Database, pragma: string): number {
  return db.pragma(pragma, { simple: true }) as number;
}

/** Whether a trial is being recorded at this moment. */
function hasRunningTrial(db: Database): boolean {
  const writers = db.prepare<[], SqliteRow>(`SELECT ${WRITER_COLUMNS} FROM trials WHERE state = 'running'`).all();
  return writers.some((row) => resolveRunningState(row) === 'running');
}
