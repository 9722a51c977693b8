/**
 * Keeps SQLite's write-ahead log from blocking a full disk. The log can be reused only after a checkpoint has copied it
 * into the database file, which needs room a second time. Without that room, not even a deletion could be logged.
 */

import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Database } from 'better-sqlite3';
import { measureDisk, measureRoom } from './disk-space.ts';
import { createDiskFullError } from './store-error.ts';

/** Truncating the log blocks other writers while it waits for readers, so it does not wait long. */
const CHECKPOINT_WAIT_MS = 500;

export function readPragma(db: Database, pragma: string): number {
  return db.pragma(pragma, { simple: true }) as number;
}

/** Checkpoints so often that the reserve suffices for one. Except on a tiny disk, that is about SQLite's default. */
export function limitWal(db: Database): void {
  const pages = measureDisk(dirname(db.name)).reserveBytes / 2 / readPragma(db, 'page_size');
  db.pragma(`wal_autocheckpoint = ${Math.ceil(pages)}`);
}

/** To be called at the end of a large transaction. Throws StoreError unless its new pages fit on the disk twice. */
export function requireRoomForCheckpoint(db: Database): void {
  const file = db.memory ? undefined : statSync(db.name, { throwIfNoEntry: false });
  if (file === undefined) return;
  const growthBytes = readPragma(db, 'page_count') * readPragma(db, 'page_size') - file.size;
  if (2 * growthBytes > measureDisk(dirname(db.name)).freeBytes) throw createDiskFullError(db.name);
}

/** Even a write that failed leaves a large log, which stays as long as another process has the database open. */
export function truncateOversizedWal(db: Database): void {
  const log = statSync(`${db.name}-wal`, { throwIfNoEntry: false });
  if (log !== undefined && log.size > measureRoom(dirname(db.name))) checkpointWal(db, 'TRUNCATE');
}

/** Best effort. `RESTART` lets the next writer reuse the log's space; `TRUNCATE` returns it to the file system. */
export function checkpointWal(db: Database, mode: 'RESTART' | 'TRUNCATE'): void {
  const previousTimeoutMs = readPragma(db, 'busy_timeout');
  db.pragma(`busy_timeout = ${CHECKPOINT_WAIT_MS}`);
  try {
    db.pragma(`wal_checkpoint(${mode})`);
  } catch {
    // The database is locked or the disk is full. The log still holds everything.
  }
  db.pragma(`busy_timeout = ${previousTimeoutMs}`);
}
