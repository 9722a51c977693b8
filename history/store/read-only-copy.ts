/**
 * Reads a store in an unwritable location, such as a read-only volume. Even to read a WAL database, SQLite must create
 * auxiliary files next to it, so we read a copy instead.
 */

import { chmodSync, constants, copyFileSync, existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Database } from 'better-sqlite3';
import { openSqlite } from './sqlite.ts';
import { removeWhileOpen } from './temporary-folder.ts';

/** Whether SQLite failed because it could not write beside the database. */
export function wantsToWrite(error: unknown): boolean {
  const { code = '' } = (error ?? {}) as { code?: string };
  return code.startsWith('SQLITE_READONLY') || code.startsWith('SQLITE_CANTOPEN');
}

/** Copies a database and its write-ahead log to another folder. Returns the path of the copy. */
export function copyDatabase(file: string, directory: string): string {
  const copy = join(directory, basename(file));
  for (const part of ['', '-wal'])
    if (existsSync(file + part)) {
      copyFileSync(file + part, copy + part, constants.COPYFILE_FICLONE);
      // The copy inherits the original's read-only permissions.
      chmodSync(copy + part, 0o600);
    }
  const whole = openSqlite(copy);
  try {
    whole.pragma('journal_mode = DELETE');
  } finally {
    whole.close();
  }
  return copy;
}

/** Opens a temporary copy of the database, which disappears when it is closed. */
export function openCopy(file: string): Database {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-read-only-'));
  let db: Database | undefined;
  try {
    db = openSqlite(copyDatabase(file, directory), { readonly: true });
    db.pragma('user_version');
    return db;
  } finally {
    // An open file stays readable after it is deleted.
    removeWhileOpen(directory, () => db?.close());
  }
}
