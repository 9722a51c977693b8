/** Opens SQLite, a native module whose package has a binary for each common platform. */

import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import type { Database, Options } from 'better-sqlite3';
import { StoreError } from './store-error.ts';

const NO_USABLE_BINARY = ['ERR_DLOPEN_FAILED', 'MODULE_NOT_FOUND'];

export function openSqlite(file: string, options: Options = {}): Database {
  // Loaded here, because help, `check` and most of the library open no database.
  const load = createRequire(import.meta.url);
  const BetterSqlite: typeof import('better-sqlite3') = load('better-sqlite3');
  try {
    return new BetterSqlite(file, options);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (!NO_USABLE_BINARY.includes(code)) throw error;
    const folder = dirname(load.resolve('better-sqlite3/package.json'));
    throw new StoreError(
      'io',
      `SQLite has no binary that works on this machine (${message.split('\n')[0]}): ` +
        `compile it with "npm run build-release" in ${folder}`,
    );
  }
}
