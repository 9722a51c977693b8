/** Runs a simulated failure again to store it, which also shows whether it is exact. */

import { because } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { Runner, TrialOptions } from '../runner.ts';
import type { RecordedTrial } from '../summary.ts';
import { withReason } from './revise.ts';

export interface RecordedAgain {
  /** Null if this run did not fail. What the clients saw in the first one still stands. */
  readonly kept: RecordedTrial | null;
  /** Why the failure is not exact; null if it is. */
  readonly inexact: string | null;
}

export async function recordAgain(
  spec: CompleteSpec,
  traceHash: string | null,
  runner: Runner,
  options: Pick<TrialOptions, 'tally' | 'origin'> & { readonly store: ResultsDatabase },
): Promise<RecordedAgain> {
  const trial = await runner.record(spec, { ...options, purpose: 'recording' });
  const told = trial.reasons.find(({ code }) => code === 'program-unrepeatable');
  const reason =
    told ?? because('program-unrepeatable', { difference: `trace ${trial.traceHash} instead of ${traceHash}` });
  if (trial.outcome !== 'violation') {
    discardTrials(options.store, [trial.stored.id]);
    return { kept: null, inexact: trial.outcome === 'broken' ? trial.summary : reason.text };
  }
  if (told === undefined && trial.traceHash === traceHash) return { kept: trial, inexact: null };
  if (told === undefined) withReason(trial, reason, options.store);
  return { kept: trial, inexact: reason.text };
}
