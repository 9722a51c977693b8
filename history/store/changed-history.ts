/** Detects whether a history was changed after it was recorded. */

import { historyDigest } from './history-digest.ts';
import type { ResultsDatabase } from './results-database.ts';
import type { TrialRow } from './stored-trial.ts';

/**
 * An error message if the history no longer matches its digest. Null if it matches or has no digest, as in older
 * versions.
 */
export function describeHistoryChange(
  database: ResultsDatabase,
  { id, historyDigest: recordedDigest }: TrialRow,
): string | null {
  if (recordedDigest === null || historyDigest(database.readOperations(id)) === recordedDigest) return null;
  return `the history of ${id} is not the one that was recorded: the results folder was changed afterwards; restore the trial from a bundle or a backup`;
}
