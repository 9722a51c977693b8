/** A fresh directory that goes away with the test. */

import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { WRITER_COLUMNS } from '../../history/store/stored-rows.ts';

export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-test-'));
  // The child of a killed command may still be writing here.
  onTestFinished(() => rm(directory, { recursive: true, force: true, maxRetries: 10 }));
  return directory;
}

/** Takes a database back to version 7. */
export const UNDO_VERSION_8 = [
  'DROP TABLE failures',
  ...['failure', 'is_listed'].map((column) => `ALTER TABLE trials DROP COLUMN ${column}`),
  ...['is_listed', ...WRITER_COLUMNS.split(',')].map((column) => `ALTER TABLE nights DROP COLUMN ${column}`),
].join(';');
