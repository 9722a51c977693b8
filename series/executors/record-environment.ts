/**
 * After a simulated trial of real programs, stores what is needed to reproduce it on another machine: digests of the
 * files that the programs loaded, and the environment variables that they depend on. Finding these takes reruns.
 */

import type { Json } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { minimizeEnvironment } from '../../trial/environment/minimize.ts';
import { fingerprintSoftware } from '../../trial/environment/software.ts';
import type { SimulatedTrial, SimulateOptions } from '../../trial/simulated.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTimeLimitMs } from '../../trial/spec/time-limit.ts';

/** No further run begins after this share of the trial's time limit. */
const SEARCH_SHARE = 0.3;

export async function recordEnvironment(
  { store, signal }: { readonly store: ResultsDatabase; readonly signal?: AbortSignal | undefined },
  id: string,
  spec: CompleteSpec,
  { verdict, traceHash: trace, loadedFiles, inherited: recordedVariables }: SimulatedTrial,
  runAgain: (options: SimulateOptions) => Promise<SimulatedTrial>,
): Promise<void> {
  if (loadedFiles === undefined) return;
  const { software, sources } = fingerprintSoftware(spec, loadedFiles);
  store.addProvenance(id, { software, ...(recordedVariables && { hasOnlyRecordedVariables: true }) });
  // This was a faithful rerun, so the spec already has its environment.
  if (trace === spec.environment?.trace) return;
  const isReproducible = verdict.outcome !== 'broken' && !hasReason(verdict, 'program-unrepeatable');
  const deadlineMs = performance.now() + SEARCH_SHARE * trialTimeLimitMs(spec);
  const environment = await minimizeEnvironment(spec, {
    trace,
    hasFailed: verdict.outcome === 'violation',
    sources,
    async traceWith(inherited) {
      if (!isReproducible || signal?.aborted || performance.now() > deadlineMs) return null;
      const { traceHash } = await runAgain({ details: false, signal, inherited });
      return signal?.aborted ? null : traceHash;
    },
  });
  store.saveSpec(id, { ...spec, environment } as unknown as Json);
}
