/**
 * A label is what lists show of a trial that did not pass: its fingerprint and one sentence. It is part of a failure's
 * record. Any other trial, such as a broken one, stores only its label in the record's place.
 */

import { isDeepStrictEqual } from 'node:util';
import type { z } from 'zod';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { StoreError } from '../../history/store/store-error.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { summarizeVerdict } from '../../reports/trial/sentence/short-verdict.ts';
import { loadTrialSummary } from '../../trial/trial-report.ts';
import { failureSchema } from './failure.ts';
import { fingerprintOfTrial, readTrialFailure } from './stored.ts';

const labelSchema = failureSchema.pick({ fingerprint: true, finding: true });
export type TrialLabel = z.output<typeof labelSchema>;

/** Null if the trial has none, or none yet. */
export const readStoredLabel = (database: ResultsDatabase, id: string): TrialLabel | null =>
  labelSchema.safeParse(JSON.parse(database.failures.readOfTrial(id) ?? 'null')).data ?? null;

/** Derives a missing label, which may load the history, and stores it if the database takes writes. */
export function labelTrial(database: ResultsDatabase, trial: TrialRow): TrialLabel | null {
  const stored = readStoredLabel(database, trial.id);
  if (stored !== null) return stored;
  const label = readTrialFailure(database, trial) ?? describeMissingVerdict(database, trial);
  try {
    database.writeAtomically(() => {
      // Another process may have judged it again meanwhile.
      if (isDeepStrictEqual(database.findTrial(trial.id)?.verdict, trial.verdict))
        database.failures.fillOfTrial(trial.id, JSON.stringify(label));
    });
  } catch (error) {
    // A dry run only reads, and pruning must work on a full disk.
    if (!(error instanceof StoreError)) throw error;
  }
  return label;
}

function describeMissingVerdict(database: ResultsDatabase, trial: TrialRow): TrialLabel | null {
  const fingerprint = fingerprintOfTrial(database, trial);
  if (fingerprint === null) return null;
  const unread = { operations: [], nodeEvents: [], messages: [], logs: [], repeat: [] };
  const { sentence } = summarizeVerdict({ ...loadTrialSummary(database, trial), ...unread });
  return { fingerprint, finding: { headline: sentence } };
}
