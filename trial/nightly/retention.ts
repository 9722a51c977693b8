/** Deletes the records of old passing trials. The night log keeps their statistics. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Night } from '../../history/night-records.ts';
import type { Store } from '../../history/store.ts';
import { StoreError } from '../../history/store-error.ts';

/** How many expired nights each cleanup scans. More than one, in case an earlier night skipped its cleanup. */
const NIGHTS_BEHIND = 30;

/** Deletes passing trials and their reports from all but the last `keep` of `nights` (oldest first). Returns the number deleted. */
export function forgetPasses(store: Store, nights: readonly Night[], keep: number): number {
  const old = nights.slice(Math.max(0, nights.length - keep - NIGHTS_BEHIND), Math.max(0, nights.length - keep));
  const passed = old.flatMap(({ items }) =>
    items.flatMap(({ trial, outcome }) => (outcome === 'pass' ? (trial ?? []) : [])),
  );
  return passed.filter((trial) => discardTrial(store, trial)).length;
}

/** Deletes a trial with its page and its nodes' files; false if the store has no such trial (any more). */
export function discardTrial(store: Store, id: string): boolean {
  try {
    store.deleteTrial(id);
  } catch (error) {
    if (error instanceof StoreError && error.code === 'no-such-trial') return false;
    throw error;
  }
  rmSync(join(store.directory, 'reports', `${id}.html`), { force: true });
  rmSync(join(store.directory, 'nodes', id), { recursive: true, force: true });
  return true;
}
