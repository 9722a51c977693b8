/**
 * The folder in which `ordeal cluster` keeps its nodes' data between runs. One small SQLite file holds the metadata
 * that the nodes' own files lack. It is also the lock: the kernel releases it when the process dies, so no lock is ever
 * stale.
 */

import { mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Database } from 'better-sqlite3';
import { openSqlite } from '../../history/store/sqlite.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { InputError } from '../input-error.ts';

const METADATA_FILE = 'ordeal-cluster.db';
/** A folder that holds only these counts as empty. */
const IGNORED_FILES = ['lost+found', '.DS_Store', '.gitignore', '.gitkeep'];

/** The first members, the nodes that have ever run, and the bugs that were ever planted. */
type ListName = 'founders' | 'started' | 'bugs';

export class DataFolder {
  readonly path: string;
  /** Holds one directory per node. */
  readonly home: string;
  readonly #db: Database;

  /** Creates the folder if it is missing, and locks it. Throws InputError. */
  constructor(path: string) {
    this.path = path;
    this.home = resolve(path, 'nodes');
    try {
      mkdirSync(path, { recursive: true });
      const names = readdirSync(path).filter((name) => !IGNORED_FILES.includes(name));
      if (names.length > 0 && !names.includes(METADATA_FILE))
        throw new Error(`it holds other files, such as ${names[0]}; choose a new or empty folder`);
      this.#db = openSqlite(join(resolve(path), METADATA_FILE), { timeout: 500 });
      this.#db.exec(`
        BEGIN EXCLUSIVE;
        PRAGMA locking_mode = EXCLUSIVE;
        CREATE TABLE IF NOT EXISTS lists (list TEXT, name TEXT, PRIMARY KEY (list, name));
        COMMIT`);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'SQLITE_BUSY')
        throw new InputError(`another cluster is running on ${path}: end it, or choose another folder`);
      const why = code === 'EEXIST' ? 'it is not a folder' : messageOf(error);
      throw new InputError(`cannot keep a cluster in ${path}: ${why}`);
    }
  }

  list(list: ListName): string[] {
    return this.#db.prepare('SELECT name FROM lists WHERE list = ? ORDER BY name').pluck().all(list) as string[];
  }

  add(list: ListName, names: readonly string[]): void {
    this.#db.prepare('INSERT OR IGNORE INTO lists SELECT ?, value FROM json_each(?)').run(list, JSON.stringify(names));
  }

  close(): void {
    this.#db.close();
  }
}
