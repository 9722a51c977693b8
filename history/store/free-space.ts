/**
 * Returns the space of deleted rows in the results database to the file system, after trials were deleted. Uses
 * SQLite's incremental vacuum in small steps, so that concurrent trials can keep recording.
 */

import { dirname } from 'node:path';
import type { Database } from 'better-sqlite3';
import { measureDisk } from './disk-space.ts';
import { resolveRunningState, type SqliteRow, WRITER_COLUMNS } from './stored-rows.ts';
import { checkpointWal, readPragma } from './write-ahead-log.ts';

const PAGES_PER_STEP = 1000;
const PAGES_PER_STEP_MIN = 4;
/**
 * A database without incremental vacuum first needs a full VACUUM, which blocks other writers. Databases larger
 * than this are skipped.
 */
const FULL_VACUUM_BYTES_MAX = 2 ** 30;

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
    for (let freePages = readPragma(db, 'freelist_count'); freePages > 0;) {
      yieldLock();
      if (countMovablePages(db) < PAGES_PER_STEP) checkpointWal(db, 'TRUNCATE');
      const pages = Math.min(PAGES_PER_STEP, countMovablePages(db));
      if (pages < PAGES_PER_STEP_MIN) break;
      db.exec(`PRAGMA incremental_vacuum(${pages})`);
      const freePagesAfter = readPragma(db, 'freelist_count');
      if (freePagesAfter >= freePages) break;
      freePages = freePagesAfter;
    }
  } catch {
    // The database is locked or the disk is full. The rows are deleted either way.
  }
  // The write-ahead log holds every page that was moved, and keeps its size until it is truncated.
  checkpointWal(db, 'TRUNCATE');
}

/** How many moves the write-ahead log has room for. Each also changes the pages that point to the moved one. */
function countMovablePages(db: Database): number {
  return Math.floor(measureDisk(dirname(db.name)).freeBytes / readPragma(db, 'page_size') / 4);
}

/** Whether a trial is being recorded at this moment. */
function hasRunningTrial(db: Database): boolean {
  const writers = db.prepare<[], SqliteRow>(`SELECT ${WRITER_COLUMNS} FROM trials WHERE state = 'running'`).all();
  return writers.some((row) => resolveRunningState(row) === 'running');
}
