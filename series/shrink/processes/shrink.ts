/**
 * Shrinks a recorded failure on real processes. It ranks the trial's faults, searches for a smaller trial
 * that still fails (search.ts), and stores one failing run of that with a description and its failure rate.
 */

import { findFaultPeriods } from '../../../diagnosis/faults/find-periods.ts';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { testedCommit } from '../../../trial/provenance.ts';
import type { WithDefinitions } from '../../../trial/spec/definitions.ts';
import { withOriginal } from '../../../trial/spec/original.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { writeReport } from '../../../trial/trial-report.ts';
import { describeOracle, isSameOracle, oracleOfAnomaly } from '../../../trial/verdict/oracle.ts';
import { importTrialBundle, type KeptTrial } from '../../import-bundle.ts';
import { readSymptoms } from '../../repro/recorded-failure.ts';
import { buildRerunSpec } from '../../repro/rerun-spec.ts';
import { rankSuspectFaults } from '../../repro/suspects.ts';
import type { ShrinkOptions } from '../shrink.ts';
import { isSmaller, sizeOf, sizeOfStored, type TrialSize } from '../size.ts';
import { describeShrunkScenario } from './describe-scenario.ts';
import { type ProcessSearchResult, searchSmallerTrial } from './search.ts';

export interface ShrunkScenario {
  readonly trial: KeptTrial;
  /** The steps that reproduce the failure, in sentences. */
  readonly scenario: string;
  readonly before: TrialSize;
  readonly after: TrialSize;
  /** The shrunk trial reproduced the failure in `same` of `tries` runs. */
  readonly runs: { readonly tries: number; readonly same: number };
  readonly withoutFaults: ShrunkScenario['runs'] | null;
}

export interface ProcessShrinkResult extends Omit<ProcessSearchResult, 'smallest' | 'control'> {
  /** Null if the failure never recurred, or its trial is no smaller than `sizeToBeat`. */
  readonly found: ShrunkScenario | null;
}

export async function shrinkByRerunning(
  database: ResultsDatabase,
  original: TrialRow & WithDefinitions,
  options: ShrinkOptions,
  sizeToBeat?: TrialSize,
): Promise<ProcessShrinkResult> {
  const spec = buildRerunSpec(database, original);
  const anomalies = parseStoredVerdict(original).anomalies.filter((anomaly) =>
    isSameOracle(oracleOfAnomaly(anomaly), options.oracle),
  );
  const operations = [...database.readOperations(original.id)];
  const suspects = rankSuspectFaults(spec.schedule, database.readFaults(original.id), anomalies, operations);
  const { smallest, control, ...effort } = await searchSmallerTrial(withOriginal(spec, spec), suspects, {
    ...options,
    symptoms: readSymptoms(database, original),
  });
  if (smallest?.failed?.bundle === undefined) return { ...effort, found: null };
  if (sizeToBeat && !isSmaller(sizeOf(smallest.spec, smallest.failed), sizeToBeat)) return { ...effort, found: null };
  const { tries, same, other } = smallest;
  let scenario = '';
  const trial = importTrialBundle(database, smallest.failed.bundle, spec, (id) => {
    const faults = database.readFaults(id);
    const periods = findFaultPeriods({ trial: database.getTrial(id), faults, nodeEvents: database.readNodeEvents(id) });
    scenario = describeShrunkScenario(smallest, control, faults, periods);
    database.addProvenance(id, { scenario, shrunkFrom: original.id });
    saveReproCount(database.directory, id, {
      commit: testedCommit(database.getTrial(id).provenance),
      at: Date.now(),
      oracle: describeOracle(options.oracle),
      tries,
      same,
      other,
    });
  });
  // The original's report links to the new trial.
  writeReport(database, original.id);
  const before = sizeOfStored(database, spec, original.id);
  const after = sizeOfStored(database, smallest.spec, trial.id);
  return { ...effort, found: { trial, scenario, before, after, runs: { tries, same }, withoutFaults: control } };
}
