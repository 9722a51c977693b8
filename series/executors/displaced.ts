/** A trial reports one run, but its preflight may have failed too. Expecting one failure must not hide the other. */

import { describeShapes } from '../../reports/trial/sentence/shapes.ts';
import { RelativePaths } from '../../trial/relative-paths.ts';
import type { SimulatedTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { listAllFingerprints } from '../identity/examine.ts';
import { buildRunData } from '../run-data.ts';
import { summarizeTrial, type TrialSummary } from '../summary.ts';
import { addNativeDigests } from './native-digests.ts';

export async function examineDisplaced(
  spec: CompleteSpec,
  runs: readonly SimulatedTrial[] = [],
  signal?: AbortSignal,
): Promise<Pick<TrialSummary, 'displaced'>> {
  const identified: SimulatedTrial[] = [];
  for (const run of runs) identified.push(run.preflight ? await addNativeDigests(spec, run, signal) : run);
  const displaced = identified.map((run) => {
    const { oracle, summary, symptoms } = summarizeTrial(spec, run);
    const fingerprints = listAllFingerprints(spec, buildRunData(spec, run));
    const sentence = [summary, ...describeShapes(run.verdict)].join(' ');
    return { oracle, symptoms, fingerprints, summary: new RelativePaths(spec, null).rewriteText(sentence) };
  });
  return displaced.length > 0 ? { displaced } : {};
}
