/** Opens the store and finds the trial that a command's argument refers to. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readBundle, verifyBundle } from '../history/bundle/bundle.ts';
import { DATABASE_FILE, openResultsDatabase, type ResultsDatabase } from '../history/store/results-database.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import type { ResolvedInput } from '../series/repro/resolve-input.ts';
import { requireValidVerdict } from '../trial/stored.ts';

type InStore = Exclude<ResolvedInput, { kind: 'history' }>;

/**
 * Opens the store for a command's argument. A missing store is created only if the argument is a spec or a valid
 * bundle. Throws StoreError.
 */
export function openStoreFor(directory: string, subject: InStore): ResultsDatabase {
  const there = existsSync(join(directory, DATABASE_FILE));
  if (!there && subject.kind === 'bundle') verifyBundle(subject.file);
  return openResultsDatabase(directory, there || subject.kind !== 'trial' ? 'write' : 'read');
}

/** Looks up a trial by name, or imports a bundle and returns its trial. Throws StoreError. */
export function trialIn(
  store: ResultsDatabase,
  subject: Extract<ResolvedInput, { kind: 'trial' | 'bundle' }>,
): TrialRow {
  return store.getTrial(
    subject.kind === 'bundle' ? readBundle(subject.file, store, requireValidVerdict) : subject.reference,
  );
}
