/**
 * Opens the results database, and finds the trial that a command's argument refers to: a stored trial, or a bundle (a
 * trial exported to one file).
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isBundle, readBundle, verifyBundle } from '../history/bundle/bundle.ts';
import { DATABASE_FILE, openResultsDatabase, type ResultsDatabase } from '../history/store/results-database.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { formatMissingBundleHint, listViolationBundles } from '../series/repro/nightly-output.ts';
import type { ResolvedInput } from '../series/resolve-input.ts';
import { InputError } from '../trial/input-error.ts';
import { requireValidVerdict } from '../trial/stored.ts';

type TrialInput = Exclude<ResolvedInput, { kind: 'history' }>;

/** A missing database is created only if the argument is a spec or a valid bundle. Throws StoreError. */
export function openDatabaseFor(directory: string, input: TrialInput): ResultsDatabase {
  const exists = existsSync(join(directory, DATABASE_FILE));
  if (!exists && input.kind === 'bundle') verifyBundle(input.file);
  // Opening a missing database to read it throws, which is right for the name of a stored trial.
  return openResultsDatabase(directory, exists || input.kind !== 'trial' ? 'write' : 'read');
}

/** Looks up a trial by name, or imports a bundle and returns its trial. Throws StoreError. */
export function findOrImportTrial(
  database: ResultsDatabase,
  input: Extract<ResolvedInput, { kind: 'trial' | 'bundle' }>,
): TrialRow {
  return database.getTrial(
    input.kind === 'bundle' ? readBundle(input.file, database, requireValidVerdict) : input.reference,
  );
}

/**
 * Returns the bundle file that the argument refers to, or null for the name of a trial, which has no dot or slash. The
 * folder of a nightly run refers to the bundle of its only violation.
 */
export function findBundle(reference: string): string | null {
  const nightlyBundles = listViolationBundles(reference) ?? [];
  if (nightlyBundles.length > 1)
    throw new InputError(`this nightly run has several violations; give one of ${nightlyBundles.join(', ')}`);
  const [file = reference] = nightlyBundles;
  if (!isBundle(file) && !/[./]/.test(file)) return null;
  if (!existsSync(file)) throw new InputError(`${file}: there is no such file${formatMissingBundleHint(file)}`);
  return file;
}
