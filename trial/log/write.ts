import { appendFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { makeDirectory } from '../../history/store/directory.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { createWriteError } from '../write-file.ts';
import { readTrialLog } from './read.ts';

/** Writes what `ordeal logs --verbose` prints to a file, creating its folder if needed. */
export function writeTrialLog(database: ResultsDatabase, id: string, file: string): void {
  const { text, hint } = readTrialLog(database, database.getTrial(id));
  try {
    makeDirectory(dirname(resolve(file)));
    writeFileSync(file, hint === null ? '' : `${escapeToOneLine(hint)}\n`);
    for (const chunk of text) appendFileSync(file, chunk);
  } catch (error) {
    throw createWriteError(file, error, 'choose another folder');
  }
}
