/**
 * Shrinks a recorded trial by rerunning it on processes, and stores one failing run of the result with its scenario and
 * failure rate.
 */

import { saveReproCount } from '../../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { testedCommit } from '../../../trial/provenance.ts';
import type { WithDefinitions } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { writeReport } from '../../../trial/trial-report.ts';
import { describeOracle, isSameOracle, oracleOfAnomaly } from '../../../trial/verdict/oracle.ts';
import { importTrialBundle, type KeptTrial } from '../../keep.ts';
import { rerunSpec } from '../../repro/rerun-spec.ts';
import { sizeOf, type TrialSize } from '../shrink.ts';
import { scenarioWords } from './scenario-words.ts';
import { type SearchOptions, type SearchResult, searchSmaller } from './search.ts';
import { suspectsOf } from './suspects.ts';

export interface Scenario {
  readonly trial: KeptTrial;
  readonly scenario: string;
  readonly before: TrialSize;
  readonly after: TrialSize;
  readonly runs: { readonly tries: number; readonly same: number };
  readonly withoutFaults: Scenario['runs'] | null;
}

export interface Rerun extends Pick<SearchResult, 'tried' | 'minimal' | 'problem'> {
  /** Null if the failure never recurred. */
  readonly found: Scenario | null;
}

export async function shrinkByRerunning(
  store: ResultsDatabase,
  original: TrialRow & WithDefinitions,
  options: SearchOptions,
): Promise<Rerun> {
  const spec = rerunSpec(store, original);
  const anomalies = parseStoredVerdict(original).anomalies.filter((one) =>
    isSameOracle(oracleOfAnomaly(one), options.oracle),
  );
  const operations = [...store.readOperations(original.id)];
  const suspects = suspectsOf(spec.schedule, store.readFaults(original.id), anomalies, operations);
  const { smallest, control, ...effort } = await searchSmaller(spec, suspects, options);
  if (smallest?.bundle === undefined) return { ...effort, found: null };
  const { tries, same, other } = smallest;
  let scenario = '';
  const trial = importTrialBundle(store, smallest.bundle, spec, (id) => {
    scenario = scenarioWords(smallest, control, store.readFaults(id));
    store.addProvenance(id, { scenario, shrunkFrom: original.id });
    saveReproCount(store.directory, id, {
      commit: testedCommit(store.getTrial(id).provenance),
      at: Date.now(),
      oracle: describeOracle(options.oracle),
      tries,
      same,
      other,
    });
  });
  // The original's report links to the new trial.
  writeReport(store, original.id);
  const size = (of: CompleteSpec, operations: number) => sizeOf(of, { operations, virtualNs: of.timeMs * 1e6 });
  const before = size(spec, operations.length);
  const after = size(smallest.spec, store.countOperations(trial.id));
  const withoutFaults = control && { tries: control.tries, same: control.same };
  return { ...effort, found: { trial, scenario, before, after, runs: { tries, same }, withoutFaults } };
}
