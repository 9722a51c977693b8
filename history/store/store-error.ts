import { dirname } from 'node:path';
import { isDiskFull } from './disk-space.ts';

/**
 * An error of the results database (the folder that `--store` names), not of the system under test. The user can act on
 * it: the message says what went wrong, where, and what to do.
 */
export class StoreError extends Error {
  override readonly name = 'StoreError';
  /**
   * `full`: the disk is full. `version`: another version of Ordeal wrote the database. `place`: a file cannot be
   * created at the requested path.
   */
  readonly code: 'missing' | 'not-a-store' | 'version' | 'busy' | 'full' | 'io' | 'place' | 'no-such-trial';

  constructor(code: StoreError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

/** Whether a StoreError, or an error of SQLite or of the file system, says that there was no room. */
export function isDiskFullError(error: unknown): boolean {
  return ['full', 'SQLITE_FULL', 'ENOSPC', 'EDQUOT'].includes((error as { code?: string } | null)?.code ?? '');
}

export function createDiskFullError(file: string): StoreError {
  return new StoreError(
    'full',
    `no room left to write ${file} (the disk is full): free some space; what was recorded before is kept`,
  );
}

/** Converts a SQLite error to a StoreError. Returns other errors unchanged. */
export function asStoreError(error: unknown, file: string): unknown {
  const code = (error as { code?: unknown } | null)?.code;
  if (error instanceof StoreError || typeof code !== 'string' || !code.startsWith('SQLITE_')) return error;
  const sqliteMessage = (error as Error).message;
  // SQLite uses other codes if it cannot create the files beside a database.
  if (code === 'SQLITE_FULL' || (/^SQLITE_(IOERR|CANTOPEN)/.test(code) && isDiskFull(dirname(file))))
    return createDiskFullError(file);
  if (code.startsWith('SQLITE_BUSY') || code.startsWith('SQLITE_LOCKED'))
    return new StoreError('busy', `${file} was locked by another process for too long (${sqliteMessage}): try again`);
  if (code === 'SQLITE_NOTADB' || code === 'SQLITE_CORRUPT')
    return new StoreError(
      'not-a-store',
      `${file} is not a readable SQLite database (${sqliteMessage}): give another directory`,
    );
  return new StoreError('io', `cannot use ${file} (${sqliteMessage}, ${code}): check the disk and the permissions`);
}
