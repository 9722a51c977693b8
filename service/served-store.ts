/**
 * Locks the store so that no other service can use it. If the store is not writable, serves a read-only copy instead.
 */

import { accessSync, constants, existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DATABASE_FILE, openConnection, openResultsDatabase } from '../history/store/results-database.ts';
import { StoreError } from '../history/store/store-error.ts';
import { indexTrials } from '../history/store/trial-listing.ts';
import { listedTitle } from '../trial/trial-report.ts';
import { lockStore } from './queue/service-lock.ts';

export interface ServedStore {
  readonly directory: string;
  /** Nothing can be started, judged or deleted. */
  readonly readOnly: boolean;
  /** Idempotent. */
  release(): void;
}

/** Creates or migrates the store as needed, and indexes it. Throws StoreError. */
export function takeStore(directory: string): ServedStore {
  if (canOnlyBeRead(directory)) return copyOf(directory);
  prepare(directory);
  const lock = lockStore(directory);
  return { directory, readOnly: false, release: () => lock.close() };
}

function prepare(directory: string): void {
  const writable = openConnection(join(directory, DATABASE_FILE), 'write');
  indexTrials(writable);
  writable.close();
  addTitles(directory);
}

/** Earlier versions stored no titles, which lists show and filter by. */
function addTitles(directory: string): void {
  const store = openResultsDatabase(directory, 'write');
  try {
    for (const id of store.listUntitled()) {
      try {
        const title = listedTitle(store, store.getTrial(id));
        if (title !== null) store.saveAnomaly(id, title);
      } catch (error) {
        // A trial that is damaged, or was deleted just now, must not keep the others from being served.
        if (!(error instanceof StoreError)) throw error;
      }
    }
  } finally {
    store.close();
  }
}

function canOnlyBeRead(directory: string): boolean {
  const file = join(directory, DATABASE_FILE);
  if (!existsSync(file)) return false;
  try {
    for (const path of [directory, file]) accessSync(path, constants.W_OK);
    return false;
  } catch {
    return true;
  }
}

function copyOf(directory: string): ServedStore {
  const copy = mkdtempSync(join(tmpdir(), 'ordeal-served-'));
  const release = (): void => rmSync(copy, { recursive: true, force: true });
  try {
    const original = openConnection(join(directory, DATABASE_FILE), 'read');
    original.prepare('VACUUM INTO ?').run(join(copy, DATABASE_FILE));
    original.close();
    const reports = join(directory, 'reports');
    // On Windows, any other kind of link needs a privilege.
    if (existsSync(reports)) symlinkSync(reports, join(copy, 'reports'), 'junction');
    prepare(copy);
    return { directory: copy, readOnly: true, release };
  } catch (error) {
    release();
    throw error;
  }
}
