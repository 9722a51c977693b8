import { join, resolve } from 'node:path';
import type { Database } from 'better-sqlite3';
import { DATABASE_FILE, openConnection } from './results-database.ts';
import { asStoreError } from './store-error.ts';

/** Opens the results database in a directory, runs `work`, and closes it again. Throws StoreError. */
export function withConnection<T>(directory: string, mode: 'read' | 'write', work: (db: Database) => T): T {
  const file = join(resolve(directory), DATABASE_FILE);
  const db = openConnection(file, mode);
  try {
    return work(db);
  } catch (error) {
    throw asStoreError(error, file);
  } finally {
    db.close();
  }
}
