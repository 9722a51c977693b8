/** Adds the failures among a command's trials to the list of its results folder. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DATABASE_FILE, openResultsDatabase } from '../history/store/results-database.ts';
import { StoreError } from '../history/store/store-error.ts';
import { createCommandSource } from '../series/failure/source.ts';
import { updateFailureList } from '../series/failure/update-list.ts';
import { InputError } from '../trial/input-error.ts';

export function listFailures({ store, config }: { readonly store?: string; readonly config?: string }): void {
  if (store === undefined || !existsSync(join(store, DATABASE_FILE))) return;
  try {
    using database = openResultsDatabase(store, 'write');
    if (database.failures.listUnlistedTrials().length > 0)
      updateFailureList(database, createCommandSource(store, config));
  } catch (error) {
    // The command's own result stands, and the next nightly run lists what is left.
    if (!(error instanceof StoreError || error instanceof InputError)) throw error;
  }
}
