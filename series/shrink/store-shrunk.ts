/**
 * Stores the result of shrinking a simulated failure. The search records nothing, so this runs the smallest spec once
 * more with recording. If the search measured how often nearby seeds fail, that rate is saved with it.
 */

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
import type { ShrinkResult } from './shrink.ts';

/**
 * `originalId` is the stored trial that was shrunk, or null for a spec; the two reports link to each other. A result
 * that does not reproduce exactly is discarded.
 */
export async function storeShrunkTrial(
  { spec, traceHash, answersDigest, nearby }: ShrinkResult,
  originalId: string | null,
  {
    store: database,
    runner,
    tally,
  }: { readonly store: ResultsDatabase; readonly runner: Runner; readonly tally: Tally },
): Promise<RecordedTrial | { readonly problem: string }> {
  const options = {
    tally,
    store: database,
    earlier: { traceHash },
    ...(originalId !== null && { origin: { shrunkFrom: originalId } }),
  };
  const { kept: recorded, inexact: difference } = await recordAgain(
    spec,
    { traceHash, answersDigest },
    runner,
    options,
  );
  if (recorded === null || difference !== null) {
    if (recorded !== null) discardTrials(database, [recorded.stored.id]);
    return { problem: `the smaller trial is not exact: ${difference}` };
  }
  const { id } = recorded.stored;
  if (nearby?.tries) {
    const commit = testedCommit(database.getTrial(id).provenance);
    const oracle = recorded.oracle && describeOracle(recorded.oracle);
    saveReproCount(database.directory, id, { ...nearby, other: 0, at: Date.now(), commit, oracle });
  }
  if (originalId !== null) writeReport(database, originalId);
  return recorded;
}
