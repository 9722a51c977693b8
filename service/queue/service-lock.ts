/**
 * A file lock ensures that only one service uses a results folder. The kernel releases it even after a crash. Process
 * ids and host names are not enough, because containers that share a volume can't see each other's processes.
 */

import { join } from 'node:path';
import type { Database } from 'better-sqlite3';
import { openSqlite } from '../../history/store/sqlite.ts';
import { asStoreError, StoreError } from '../../history/store/store-error.ts';

const LOCK_FILE = 'service.lock';

/** Locks the folder until the returned handle is closed. Throws StoreError if another service holds the lock. */
export function lockResultsFolder(directory: string): Pick<Database, 'close'> {
  const file = join(directory, LOCK_FILE);
  let lock: Database | null = null;
  try {
    // An empty database, used only for SQLite's portable file locking.
    lock = openSqlite(file, { timeout: 0 });
    lock.exec('BEGIN EXCLUSIVE');
    return lock;
  } catch (error) {
    lock?.close();
    const cause = asStoreError(error, file);
    if (cause instanceof StoreError && cause.code === 'busy')
      throw new StoreError(
        'busy',
        `another service uses the results folder ${directory}: stop it, or give another --store`,
      );
    throw cause;
  }
}
