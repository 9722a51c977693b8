/** Makes a corpus entry (a regression test) from a stored failure, for `ordeal corpus add`. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { InputError } from '../../trial/input-error.ts';
import { testedCommit } from '../../trial/provenance.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { listedTitle } from '../../trial/trial-report.ts';
import { readRecordedFailure } from '../failure/stored.ts';
import { readRecordedSoftware } from '../repro/differences.ts';
import { type CorpusEntry, TRIES_MAX } from './corpus.ts';

/** The entry for a failed trial whose files are loaded, not yet measured. Throws InputError. */
export function buildEntry(
  database: ResultsDatabase,
  trial: TrialRow,
  given: { readonly name?: string; readonly note: string; readonly tries?: number },
): CorpusEntry {
  const { spec, ...failure } = readRecordedFailure(database, trial);
  const { oracle } = failure;
  const nameParts = [
    ...spec.bugs,
    oracle.invariant ?? listedTitle(database, trial) ?? 'violation',
    ...(spec.bugs.length === 0 ? [spec.seed] : []),
  ];
  const {
    name = nameParts
      .join('-')
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(0, 60),
    note,
    tries,
  } = given;
  if ((tries ?? 1) > TRIES_MAX) throw new InputError(`--tries: give 1 to ${TRIES_MAX}`);
  const commit = testedCommit(trial.provenance);
  return {
    name,
    ...failure,
    commit,
    note,
    tries,
    systemName: namedSystem(spec).name,
    software: readRecordedSoftware(trial),
    spec,
  };
}
