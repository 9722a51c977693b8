/** Runs the variants of one simulated failure. They are deterministic, so each spec runs only once. */

import { hash } from 'node:crypto';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { Runner } from '../runner.ts';
import type { TrialSummary } from '../summary.ts';
import type { Tally } from '../tally.ts';

export interface TryOptions {
  readonly tally: Tally;
  readonly signal: AbortSignal;
  /** Gives a violation its `fingerprints`, and a crash its native stack. */
  readonly examines?: boolean | undefined;
}

/** Resolves to null if the run was stopped. */
export type TryRun = (spec: CompleteSpec, options: TryOptions) => Promise<TrialSummary | null>;

export function createTryRun(runner: Runner): TryRun {
  const results = new Map<string, TrialSummary>();
  return async (spec, { examines = false, ...options }) => {
    const key = hash('sha256', JSON.stringify(spec), 'base64');
    const known = results.get(key);
    if (known && (!examines || known.outcome !== 'violation' || known.fingerprints)) return known;
    const run = await runner.run(spec, { ...options, examines, purpose: 'shrinking', withExecution: true });
    if (run === null || options.signal.aborted) return run;
    // Only a failing run's details are read, and a search makes thousands of others.
    const { execution: _, ...brief } = run;
    results.set(key, run.outcome === 'violation' ? run : brief);
    return run;
  };
}
