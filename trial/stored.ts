/** Parses the verdict and the spec of a stored trial. */

import type { Verdict } from '../checker/verdict.ts';
import { verdictSchema } from '../checker/verdict-schema.ts';
import type { Json, Operation } from '../history/operation.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { StoreError } from '../history/store/store-error.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';
import { historySourceOf } from './imported/history-source.ts';
import { InputError } from './input-error.ts';
import { isReplTrial } from './repl/record.ts';
import type { WithDefinitions } from './spec/definitions.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { parseSpec } from './spec/spec.ts';
import { parseStoredFacts } from './verdict/stored-facts.ts';

/** A stored verdict as it is, apart from facts of a wrong type; null if it is missing or invalid. */
export function asVerdict(stored: unknown): Verdict | null {
  return verdictSchema.safeParse(stored).success ? parseStoredFacts(stored as Verdict) : null;
}

/** Validates a trial that is read from a bundle (an exported trial). Throws StoreError. */
export function requireValidVerdict(trial: TrialRow): void {
  if (asVerdict(trial.verdict)?.outcome !== trial.outcome)
    throw new StoreError('not-a-store', `the bundle's trial ${trial.id} has an invalid verdict`);
}

/** The verdict of a trial. Throws InputError if it is missing or malformed. */
export function parseStoredVerdict(trial: TrialRow): Verdict {
  if (trial.verdict === null)
    throw new InputError(`trial ${trial.id} has no verdict yet: \`${ordealCommand('report', trial.id)}\` judges it`);
  const { error } = verdictSchema.safeParse(trial.verdict);
  if (error !== undefined)
    throw new InputError(
      `the stored verdict of trial ${trial.id} is invalid (${error.issues.map(({ path }) => path.join('.') || 'top level').join(', ')} ` +
        'missing or wrong): somebody changed the results folder; take the trial from a bundle or a backup',
    );
  return trial.verdict as unknown as Verdict;
}

/**
 * Saves the verdict on a history that was stored first, and marks its trial as finished. By default it lasted until its
 * last event.
 */
export function saveVerdictAndFinish(
  database: ResultsDatabase,
  id: string,
  verdict: Verdict,
  operations: readonly Operation[],
): void {
  const lastEventNs = operations.reduce(
    (latest, operation) => Math.max(latest, operation.completedAt ?? operation.invokedAt),
    0,
  );
  database.saveVerdict(id, verdict.outcome, verdict);
  database.finishTrial(id, { durationNs: database.getTrial(id).durationNs ?? lastEventNs, outcome: verdict.outcome });
}

/**
 * Like `parseStoredSpec`, but with the recovery time for which the trial waited. It also accepts a REPL session, which
 * can be judged but not rerun.
 */
export function parseSpecForJudging(trial: TrialRow & WithDefinitions): CompleteSpec {
  const recorded = trial.spec && { ...(trial.spec as { readonly [field: string]: Json }), systemRecoveryMs: null };
  // The system's file may have asked for namespaces only since the trial ran.
  if (!isReplTrial(trial))
    return parseStoredSpec({ ...trial, spec: recorded && { network: 'proxies', ...(recorded as object) } });
  const { byHand: _, electionTimeoutMs: _timeout, ...spec } = recorded as { readonly [field: string]: Json };
  return { ...parseStoredSpec({ ...trial, spec }), byHand: true };
}

/** The complete spec of a recorded trial. Throws InputError if it is missing or this version cannot run it. */
export function parseStoredSpec(trial: Pick<TrialRow, 'id' | 'spec' | 'workload'> & WithDefinitions): CompleteSpec {
  if (trial.spec === null || historySourceOf(trial) !== null)
    throw new InputError(`trial ${trial.id} is a history without a spec: it can be judged, but not replayed`);
  try {
    return parseSpec({ ...(trial.spec as object), definitions: trial.definitions });
  } catch (error) {
    if (error instanceof InputError) throw new InputError(`trial ${trial.id} can't be replayed: ${error.message}`);
    throw error;
  }
}
