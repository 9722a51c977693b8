/**
 * Prepares the results folder when the service starts, and locks it against other services. If the folder is not
 * writable, the service gets a temporary copy of its database, in read-only mode.
 */

import { accessSync, constants, existsSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { DATABASE_FILE, openConnection, openResultsDatabase } from '../history/store/results-database.ts';
import { StoreError } from '../history/store/store-error.ts';
import { indexTrials } from '../history/store/trial-listing.ts';
import { createTemporaryFolder } from '../runtime/temporary-folder.ts';
import { listedTitle } from '../trial/trial-report.ts';
import { lockResultsFolder } from './queue/service-lock.ts';

export interface ServedFolder {
  readonly directory: string;
  /** Nothing can be started, judged or deleted. */
  readonly readOnly: boolean;
  /** Idempotent. */
  release(): void;
}

/** Creates or migrates the results database as needed, and indexes it. Throws StoreError. */
export function acquireResultsFolder(directory: string): ServedFolder {
  if (isReadOnly(directory)) return createTemporaryCopy(directory);
  prepareDatabase(directory);
  const lock = lockResultsFolder(directory);
  return { directory, readOnly: false, release: () => lock.close() };
}

function prepareDatabase(directory: string): void {
  const writable = openConnection(join(directory, DATABASE_FILE), 'write');
  indexTrials(writable);
  writable.close();
  backfillTitles(directory);
}

/** Adds the anomaly titles that lists show and filter by, to the trials that lack one. */
function backfillTitles(directory: string): void {
  using database = openResultsDatabase(directory, 'write');
  for (const id of database.listUntitled()) {
    try {
      const title = listedTitle(database, database.getTrial(id));
      if (title !== null) database.saveAnomaly(id, title);
    } catch (error) {
      // A trial that is damaged, or was deleted just now, must not keep the others from being served.
      if (!(error instanceof StoreError)) throw error;
    }
  }
}

function isReadOnly(directory: string): boolean {
  const file = join(directory, DATABASE_FILE);
  if (!existsSync(file)) return false;
  try {
    for (const path of [directory, file]) accessSync(path, constants.W_OK);
    return false;
  } catch {
    return true;
  }
}

function createTemporaryCopy(directory: string): ServedFolder {
  const copy = createTemporaryFolder().path;
  const release = (): void => rmSync(copy, { recursive: true, force: true });
  try {
    const original = openConnection(join(directory, DATABASE_FILE), 'read');
    original.prepare('VACUUM INTO ?').run(join(copy, DATABASE_FILE));
    original.close();
    const reports = join(directory, 'reports');
    // On Windows, any other kind of link needs a privilege.
    if (existsSync(reports)) symlinkSync(reports, join(copy, 'reports'), 'junction');
    prepareDatabase(copy);
    return { directory: copy, readOnly: true, release };
  } catch (error) {
    release();
    throw error;
  }
}
