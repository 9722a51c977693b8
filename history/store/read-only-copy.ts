/**
 * Reads a results database in an unwritable location, such as a read-only volume. Even to read a WAL database, SQLite
 * must create auxiliary files next to it, so we read a copy instead. A database that lacks tables is read in the same
 * way, because reading must not change it.
 */

import { chmodSync, constants, copyFileSync, existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Database } from 'better-sqlite3';
import { createTemporaryFolder } from '../../runtime/temporary-folder.ts';
import { removeWhileOpen } from './remove-while-open.ts';
import { upgradeSchema } from './schema.ts';
import { openSqlite } from './sqlite.ts';

/** Whether SQLite failed because it could not write beside the database. */
export function isReadOnlyError(error: unknown): boolean {
  const { code = '' } = (error ?? {}) as { code?: string };
  return code.startsWith('SQLITE_READONLY') || code.startsWith('SQLITE_CANTOPEN');
}

/** Copies a database and its write-ahead log to another folder. Returns the path of the copy. */
export function copyDatabase(file: string, directory: string): string {
  const copy = join(directory, basename(file));
  for (const suffix of ['', '-wal'])
    if (existsSync(file + suffix)) {
      copyFileSync(file + suffix, copy + suffix, constants.COPYFILE_FICLONE);
      // The copy inherits the original's read-only permissions.
      chmodSync(copy + suffix, 0o600);
    }
  const db = openSqlite(copy);
  try {
    // Leaving WAL mode merges the log into the database file.
    db.pragma('journal_mode = DELETE');
    upgradeSchema(db);
  } finally {
    db.close();
  }
  return copy;
}

/** Opens a temporary copy of the database, which disappears when it is closed. */
export function openTemporaryCopy(file: string): Database {
  const directory = createTemporaryFolder().path;
  let db: Database | undefined;
  try {
    db = openSqlite(copyDatabase(file, directory), { readonly: true });
    // Read from the copy once before it is deleted.
    db.pragma('user_version');
    return db;
  } finally {
    // An open file stays readable after it is deleted.
    removeWhileOpen(directory, () => db?.close());
  }
}
