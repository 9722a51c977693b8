/**
 * Imports a trial that ran in a temporary database, or on another machine, into the user's results database, and writes
 * its report. The trial arrives as a bundle: its whole record in one file, here in base64.
 */

import { readBundle } from '../history/bundle/bundle.ts';
import { nodeFilesOf } from '../history/store/node-files.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import type { SpecNames, WithDefinitions } from '../trial/spec/definitions.ts';
import { storedFilesOf } from '../trial/spec/user-files.ts';
import { writeReport } from '../trial/trial-report.ts';
import { takeFiles } from './held-files.ts';

export interface KeptTrial {
  readonly id: string;
  readonly reportPath: string | null;
}

/** A trial that the database already holds is not added again. `annotate` runs before the report is written. */
export function importTrialBundle(
  database: ResultsDatabase,
  bundle: string,
  { definitions }: WithDefinitions,
  annotate: (id: string) => void = () => {},
): KeptTrial {
  const id = readBundle({ name: "the trial's bundle", bytes: Buffer.from(bundle, 'base64') }, database);
  // A bundle omits the paths of the user's files. This process has loaded the same files at the user's request, so it
  // can supply them.
  const files = storedFilesOf({ ...(database.getTrial(id).spec as SpecNames), definitions });
  if (files.length > 0) database.addProvenance(id, { files });
  takeFiles(bundle, nodeFilesOf(database.directory, id));
  annotate(id);
  return { id, reportPath: writeReport(database, id).reportPath };
}
