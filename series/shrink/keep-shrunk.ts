/** Stores the result of shrinking in the simulator. */

import { saveReproCount } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import { testedCommit } from '../../trial/provenance.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { recordAgain } from '../confirm/record-again.ts';
import type { Runner } from '../runner.ts';
import type { RecordedTrial } from '../summary.ts';
import type { Tally } from '../tally.ts';
import type { Shrunk } from './shrink.ts';

/**
 * `original` is the stored trial that was shrunk, or null for a spec; the two reports link to each other. A result that
 * does not repeat exactly is not kept.
 */
export async function keepShrunk(
  { spec, traceHash, nearby }: Shrunk,
  original: string | null,
  { store, runner, tally }: { readonly store: ResultsDatabase; readonly runner: Runner; readonly tally: Tally },
): Promise<RecordedTrial | { readonly problem: string }> {
  const options = { tally, store, ...(original !== null && { origin: { shrunkFrom: original } }) };
  const { kept, inexact } = await recordAgain(spec, traceHash, runner, options);
  if (kept === null || inexact !== null) {
    if (kept !== null) discardTrials(store, [kept.stored.id]);
    return { problem: `the smaller trial is not exact: ${inexact}` };
  }
  const { id } = kept.stored;
  if (nearby?.tries) {
    const commit = testedCommit(store.getTrial(id).provenance);
    const oracle = kept.oracle && describeOracle(kept.oracle);
    saveReproCount(store.directory, id, { ...nearby, other: 0, at: Date.now(), commit, oracle });
  }
  if (original !== null) writeReport(store, original);
  return kept;
}
