/** Deletes the records of old passing trials. The night log keeps their statistics. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Night } from '../../history/store/night-records.ts';
import type { Store } from '../../history/store/store.ts';
import { StoreError } from '../../history/store/store-error.ts';

/** Each cleanup scans this many expired nights, in case earlier cleanups were skipped. */
const NIGHTS_BEHIND = 30;

/** Deletes passing trials and their reports, except in the last `keep` nights. Pass `nights` oldest first. Returns the count. */
export function forgetPasses(store: Store, nights: readonly Night[], keep: number): number {
  const old = nights.slice(Math.max(0, nights.length - keep - NIGHTS_BEHIND), Math.max(0, nights.length - keep));
  const passed = old.flatMap(({ items }) =>
    items.flatMap(({ trial, outcome }) => (outcome === 'pass' ? (trial ?? []) : [])),
  );
  return passed.filter((trial) => discardTrial(store, trial)).length;
}

/** Deletes a trial, its report and its nodes' files. Returns false if the trial is not in the store. */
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
