/** Stores what a simulated trial of ordinary programs needs to repeat on another machine. */

import type { Json } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import type { Store } from '../../history/store/store.ts';
import type { Simulated, SimulateOptions } from '../simulated.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { limitMs } from '../spec/time-limit.ts';
import { neededEnvironment } from './needed.ts';
import { softwareOf } from './software.ts';

/** No further run begins after this share of the trial's time limit. */
const SEARCH_SHARE = 0.3;

export async function recordEnvironment(
  { store, signal }: { readonly store: Store; readonly signal?: AbortSignal | undefined },
  id: string,
  spec: CompleteSpec,
  { verdict, traceHash: trace, loadedFiles, hasOnlyRecordedVariables }: Simulated,
  runAgain: (options: SimulateOptions) => Promise<Simulated>,
): Promise<void> {
  if (loadedFiles === undefined) return;
  const { software, sources } = softwareOf(spec, loadedFiles);
  store.addProvenance(id, { software, ...(hasOnlyRecordedVariables && { hasOnlyRecordedVariables }) });
  if (trace === spec.environment?.trace) return;
  const mayRepeat = verdict.outcome !== 'broken' && !hasReason(verdict, 'program-unrepeatable');
  const until = performance.now() + SEARCH_SHARE * limitMs(spec);
  const environment = await neededEnvironment(spec, {
    trace,
    hasFailed: verdict.outcome === 'violation',
    sources,
    async traceWith(inherited) {
      if (!mayRepeat || signal?.aborted || performance.now() > until) return null;
      const { traceHash } = await runAgain({ details: false, signal, inherited });
      return signal?.aborted ? null : traceHash;
    },
  });
  store.saveSpec(id, { ...spec, environment } as unknown as Json);
}
