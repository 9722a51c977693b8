/** Simulates one trial in this thread, and keeps nothing but its summary. */

import { type SimulateOptions, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { cluesOf } from '../shrink/servers/clues.ts';
import { summaryOf, type TrialSummary } from '../summary.ts';

export async function simulateUnrecorded(
  spec: CompleteSpec,
  { withCourse = false, signal }: Pick<SimulateOptions, 'signal'> & { readonly withCourse?: boolean },
): Promise<TrialSummary> {
  const ran = await simulateTrial(spec, { details: false, listsFiles: withCourse, signal });
  const { performed = [], ordealBeganAt = 0, elections } = ran.drive ?? {};
  const shownAfterNs = (ran.verdict.anomalies[0]?.at ?? Number.MAX_SAFE_INTEGER) - ordealBeganAt;
  const { loadedFiles, hasOnlyRecordedVariables } = ran;
  const clues = withCourse && trialTraits(spec).simulatesServers ? cluesOf(spec, ran) : undefined;
  return {
    ...summaryOf(spec, ran),
    ...(ran.onlyPreflightFailed && { onlyPreflightFailed: true }),
    ...(withCourse && { course: { performed, shownAfterNs, clues, elections, loadedFiles, hasOnlyRecordedVariables } }),
  };
}
