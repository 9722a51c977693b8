/**
 * Searches simulate their trials without recording them. This runs a failing one again to store it, and compares the
 * traces and answers of both runs to check that it reproduces exactly.
 */

import { because } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import { findNondeterminism, type TrialIdentity } from '../../trial/determinism.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { Runner, RunnerTrialOptions } from '../runner.ts';
import type { RecordedTrial } from '../summary.ts';

export interface RecordingResult {
  /** Null if this run did not fail. What the clients saw in the first one still stands. */
  readonly kept: RecordedTrial | null;
  /** How the second run differed from the first; null if it reproduced exactly. */
  readonly inexact: string | null;
}

export async function recordAgain(
  spec: CompleteSpec,
  earlier: TrialIdentity,
  runner: Runner,
  options: Pick<RunnerTrialOptions, 'tally' | 'origin' | 'signal' | 'stacksSignal'> & {
    readonly store: ResultsDatabase;
  },
): Promise<RecordingResult> {
  const trial = await runner.record(spec, { ...options, earlier, purpose: 'recording' });
  const reason =
    trial.reasons.find(({ code }) => code === 'program-unrepeatable') ??
    (await findNondeterminism(spec, trial, earlier));
  if (trial.outcome === 'violation') return { kept: trial, inexact: reason?.text ?? null };
  discardTrials(options.store, [trial.stored.id]);
  const { text } = reason ?? because('program-unrepeatable', { difference: 'another verdict' });
  return { kept: null, inexact: trial.outcome === 'broken' ? trial.summary : text };
}
