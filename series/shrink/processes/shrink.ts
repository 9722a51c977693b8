/**
 * Shrinks a recorded failure on real processes. It ranks the trial's faults, searches for a smaller trial
 * that still fails (search.ts), and stores one failing run of that with a description and its failure rate.
 */

import { findAnomalyEndNs } from '../../../diagnosis/anomaly-times.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { formatFaultSteps } from '../../../reports/trial/script-steps.ts';
import { testedCommit } from '../../../trial/provenance.ts';
import type { WithDefinitions } from '../../../trial/spec/definitions.ts';
import { withOriginal } from '../../../trial/spec/original.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { loadTrialHistory, writeReport } from '../../../trial/trial-report.ts';
import { describeOracle, isSameOracle, oracleOfAnomaly } from '../../../trial/verdict/oracle.ts';
import { readSymptoms } from '../../failure/stored.ts';
import { importTrialBundle, type KeptTrial } from '../../import-bundle.ts';
import { keepAnomalyName } from '../../repro/keep-anomaly-name.ts';
import { buildRerunSpec } from '../../repro/rerun-spec.ts';
import { cutAfterAnomaly, rankSuspectFaults } from '../../repro/suspects.ts';
import type { ShrinkOptions } from '../shrink.ts';
import { isSmaller, sizeOf, sizeOfStored, type TrialSize } from '../size.ts';
import { describeFailureRate } from './failure-rate.ts';
import { type ProcessSearchResult, searchSmallerTrial } from './search.ts';

export interface ShrunkScenario {
  readonly trial: KeptTrial;
  /** The steps that reproduce the failure and their rate, one to a line. */
  readonly scenario: string;
  readonly before: TrialSize;
  readonly after: TrialSize;
  /** The shrunk trial reproduced the failure in `same` of `tries` runs. */
  readonly runs: { readonly tries: number; readonly same: number };
  readonly withoutFaults: ShrunkScenario['runs'] | null;
}

export interface ProcessShrinkResult extends Omit<ProcessSearchResult, 'smallest' | 'control'> {
  /** Null if no smaller trial failed, or it is no smaller than `sizeToBeat`. */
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
  const faults = database.readFaults(original.id);
  const whole = withOriginal(spec, spec);
  const start = {
    spec: whole,
    cut: cutAfterAnomaly(whole, faults, findAnomalyEndNs(anomalies, operations)),
    suspects: rankSuspectFaults(spec.schedule, faults, anomalies, operations),
  };
  const { smallest, control, ...effort } = await searchSmallerTrial(start, {
    ...options,
    symptoms: readSymptoms(database, original),
    failFast: parseStoredVerdict(original).judging?.cutShort === true,
  });
  if (smallest?.failed?.bundle === undefined) return { ...effort, found: null };
  if (sizeToBeat && !isSmaller(sizeOf(smallest.spec, smallest.failed), sizeToBeat)) return { ...effort, found: null };
  const { tries, same, other } = smallest;
  let scenario = '';
  const trial = importTrialBundle(database, smallest.failed.bundle, spec, (id) => {
    const data = loadTrialHistory(database, database.getTrial(id));
    const { primary } = diagnose(data);
    const anomalyEndNs = findAnomalyEndNs(primary ? [primary] : [], data.operations);
    const rate = describeFailureRate(smallest, control, { faults: data.faults, anomalyEndNs });
    scenario = [...formatFaultSteps(data), rate].join('\n');
    database.addProvenance(id, { scenario: rate, shrunkFrom: original.id });
    saveReproCount(database.directory, id, {
      commit: testedCommit(database.getTrial(id).provenance),
      at: Date.now(),
      oracle: describeOracle(options.oracle),
      tries,
      same,
      other,
    });
  });
  keepAnomalyName(database, trial.id, original.id);
  // The original's report links to the new trial.
  writeReport(database, original.id);
  const before = sizeOfStored(database, spec, original.id);
  const after = sizeOfStored(database, smallest.spec, trial.id);
  return { ...effort, found: { trial, scenario, before, after, runs: { tries, same }, withoutFaults: control } };
}
