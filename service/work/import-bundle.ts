/**
 * Imports an uploaded bundle (a trial exported to one file). It is untrusted, so it is verified before anything is
 * copied.
 */

import { readBundle } from '../../history/bundle/bundle.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { StoreError } from '../../history/store/store-error.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { IMPORTED_OPERATIONS_MAX } from '../../trial/imported/import-history.ts';
import { parseStoredVerdict, requireValidVerdict } from '../../trial/stored.ts';

/** Returns the stored trial. Throws StoreError, with the uploader's file name in the message. */
export function importUploadedBundle(path: string, name: string, database: ResultsDatabase): TrialRow {
  try {
    return database.getTrial(readBundle(path, database, requireImportableTrial));
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    throw new StoreError(error.code, error.message.replaceAll(path, name));
  }
}

function requireImportableTrial(trial: TrialRow): void {
  requireValidVerdict(trial);
  if (parseStoredVerdict(trial).statistics.operations > IMPORTED_OPERATIONS_MAX)
    throw new StoreError('io', `trial ${trial.id} is too large for the service: use \`ordeal import\``);
}
