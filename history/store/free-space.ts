/**
 * Returns the space of deleted rows to the file system. Works in steps, so that concurrent trials can keep recording.
 */

import type { Database } from 'better-sqlite3';
import { liveState, type Row, WRITER_COLUMNS } from './stored-rows.ts';

const STEP_PAGES = 1000;
/**
 * A store from an earlier version first needs a full VACUUM, which blocks other writers. Skip stores larger than this.
 */
const REWRITTEN_BYTES_MAX = 2 ** 30;
/** Emptying the log blocks other writers while it waits for readers, so it does not wait long. */
const READERS_MS_MAX = 500;

/** To be called before an empty database gets its first table. */
export function allowFreeing(db: Database): void {
  db.pragma('auto_vacuum = INCREMENTAL');
}

/** Best effort: later trials reuse any space that is not freed. */
export function freeSpace(db: Database, giveWay: () => void): void {
  try {
    if (numberOf(db, 'auto_vacuum') === 0) {
      if (numberOf(db, 'page_count') * numberOf(db, 'page_size') > REWRITTEN_BYTES_MAX || isRecorded(db)) return;
      allowFreeing(db);
      db.exec('VACUUM');
    }
    for (let left = numberOf(db, 'freelist_count'); left > 0; ) {
      giveWay();
      db.exec(`PRAGMA incremental_vacuum(${STEP_PAGES})`);
      const now = numberOf(db, 'freelist_count');
      if (now >= left) break;
      left = now;
    }
    emptyLog(db);
  } catch {
    // The database is locked or the disk is full. The rows are deleted either way.
  }
}

/** The write-ahead log holds every page that was moved, and keeps its size until it is truncated. */
function emptyLog(db: Database): void {
  const usual = numberOf(db, 'busy_timeout');
  db.pragma(`busy_timeout = ${READERS_MS_MAX}`);
  try {
    db.pragma('wal_checkpoint(TRUNCATE)');
  } finally {
    db.pragma(`busy_timeout = ${usual}`);
  }
}

function numberOf(db: Database, pragma: string): number {
  return db.pragma(pragma, { simple: true }) as number;
}

/** Whether a trial is being recorded at this moment. */
function isRecorded(db: Database): boolean {
  const writers = db.prepare<[], Row>(`SELECT ${WRITER_COLUMNS} FROM trials WHERE state = 'running'`).all();
  return writers.some((row) => liveState(row) === 'running');
}
