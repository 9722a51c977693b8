/**
 * After a simulated trial of real programs, stores what is needed to reproduce it on another machine: digests of the
 * files that the programs loaded, and the environment variables that they depend on. Finding these takes reruns.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { minimizeEnvironment } from '../../trial/environment/minimize.ts';
import { fingerprintSoftware } from '../../trial/environment/software.ts';
import type { SimulatedTrial } from '../../trial/simulated.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTimeLimitMs } from '../../trial/spec/time-limit.ts';
import type { EnvVariables } from '../../world/environment.ts';

/** No further run begins after this share of the trial's time limit. */
const SEARCH_SHARE = 0.3;

export interface EnvironmentSearch {
  readonly store: ResultsDatabase;
  /** Ends the search. What it has found by then is stored. */
  readonly signal: AbortSignal | undefined;
  /** A run with other variables that has been made already. */
  readonly tested: Pick<SimulatedTrial, 'inherited' | 'traceHash'> | undefined;
  runAgain(inherited: EnvVariables): Promise<SimulatedTrial>;
}

export async function recordEnvironment(
  id: string,
  spec: CompleteSpec,
  { verdict, traceHash: trace, loadedFiles, inherited: otherVariables }: SimulatedTrial,
  { store, signal, tested, runAgain }: EnvironmentSearch,
): Promise<void> {
  if (loadedFiles === undefined) return;
  const { software, sources } = fingerprintSoftware(spec, loadedFiles);
  const hasOnlyRecordedVariables = spec.environment !== undefined && otherVariables !== undefined;
  store.addProvenance(id, { software, ...(hasOnlyRecordedVariables && { hasOnlyRecordedVariables }) });
  // After a faithful rerun, the spec has its environment already, unless that search was cut short.
  const earlier = trace === spec.environment?.trace ? spec.environment : undefined;
  if (earlier !== undefined && (earlier.untested === undefined || hasOnlyRecordedVariables)) return;
  const isReproducible = verdict.outcome !== 'broken' && !hasReason(verdict, 'program-unrepeatable');
  const deadlineMs = performance.now() + SEARCH_SHARE * trialTimeLimitMs(spec);
  const searched = earlier ? { ...spec, environment: { ...earlier, withheld: [] } } : spec;
  const environment = await minimizeEnvironment(searched, {
    trace,
    hasFailed: verdict.outcome === 'violation',
    sources,
    async traceWith(inherited) {
      if (isDeepStrictEqual(inherited, tested?.inherited)) return tested?.traceHash ?? null;
      if (!isReproducible || signal?.aborted || performance.now() > deadlineMs) return null;
      const { traceHash } = await runAgain(inherited);
      return signal?.aborted ? null : traceHash;
    },
  });
  // No later search could rule out a variable of a trial that does not repeat.
  if (!isReproducible) delete environment.untested;
  store.saveSpec(id, { ...spec, environment } as unknown as Json);
}
