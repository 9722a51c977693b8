/**
 * An anomaly's name tells what one record shows, so two runs of the same failure may get different ones: whether a
 * missed write turns up later is often chance. A reader who follows a failure from page to page should meet one name.
 */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { listedTitle, writeReport } from '../../trial/trial-report.ts';
import { oracleOf } from '../../trial/verdict/oracle.ts';
import { readSymptoms } from '../failure/stored.ts';
import { opensWithFailure } from '../identity/compare.ts';

/** Gives a shrunk trial or a rerun the name of its original, if both reports open with the same failure. */
export function keepAnomalyName(database: ResultsDatabase, id: string, originalId: string): void {
  const name = listedTitle(database, database.getTrial(originalId));
  if (name === null || name === listedTitle(database, database.getTrial(id))) return;
  const readFailure = (trialId: string) => {
    const trial = database.getTrial(trialId);
    return { oracle: oracleOf(parseStoredVerdict(trial)), symptoms: readSymptoms(database, trial).slice(0, 1) };
  };
  // After a broken rule, the name says what clients saw, and the two trials may differ in that.
  if (readFailure(id).oracle?.invariant) return;
  if (!opensWithFailure(readFailure(id), readFailure(originalId))) return;
  database.addProvenance(id, { anomalyName: name });
  // The report compares the stored names.
  database.saveAnomaly(id, name);
  writeReport(database, id);
}
