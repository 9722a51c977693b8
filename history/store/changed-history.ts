/** Detects whether a history was changed after it was recorded. */

import { historyDigest } from './history-digest.ts';
import type { Store } from './store.ts';
import type { TrialRow } from './stored-trial.ts';

/**
 * An error message if the history no longer matches its digest. Null if it matches or has no digest, as in older
 * versions.
 */
export function changeOf(store: Store, { id, historyDigest: recorded }: TrialRow): string | null {
  if (recorded === null || historyDigest(store.readOperations(id)) === recorded) return null;
  return `the history of ${id} is not the one that was recorded: the results folder was changed afterwards; restore the trial from a bundle or a backup`;
}
