/** Changes a trial's result after further trials, in the store and its report too. */

import type { CrossWorldResult, Verdict } from '../../checker/verdict.ts';
import { because, buildVerdictReasons, type Reason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { shortened } from '../../reports/wording.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { type TrialSummary, withoutVerdict } from '../summary.ts';

/** Takes back the accusation. The trial is then undecided, and never a pass. */
export function withdrawn(trial: TrialSummary, reason: Reason, store: ResultsDatabase | undefined): TrialSummary {
  const { operations, ok, virtualNs, traceHash, overloaded, stored, worlds } = trial;
  const kept = {
    operations,
    ok,
    virtualNs,
    traceHash,
    overloaded,
    ...(stored && { stored }),
    ...(worlds && { worlds }),
  };
  const changes = { ...buildVerdictReasons([reason]), anomalies: [], keys: [], valid: 'unknown' } as const;
  return saved({ ...withoutVerdict(trial, 'unknown', reason), ...kept }, store, changes);
}

export function withWorlds(
  trial: TrialSummary,
  worlds: CrossWorldResult,
  store: ResultsDatabase | undefined,
): TrialSummary {
  const compared = { ...trial, worlds };
  if (!worlds.withdrawn) return saved(compared, store);
  const failure = shortened(trial.summary, 400);
  return withdrawn(compared, because('worlds-disagree', { name: trial.shape ?? '', failure }), store);
}

/** Adds to the stored verdict, whose outcome stays. */
export function withReason(trial: TrialSummary, reason: Reason, store: ResultsDatabase): TrialSummary {
  const reasons = [reason, ...trial.reasons];
  return saved({ ...trial, reasons }, store, buildVerdictReasons(reasons));
}

function saved(trial: TrialSummary, store: ResultsDatabase | undefined, changes: Partial<Verdict> = {}): TrialSummary {
  const { stored, outcome, worlds } = trial;
  if (stored === undefined || store === undefined) return trial;
  const verdict = { ...parseStoredVerdict(store.getTrial(stored.id)), ...changes, outcome, ...(worlds && { worlds }) };
  store.saveVerdict(stored.id, outcome, verdict);
  return { ...trial, stored: { ...stored, ...writeReport(store, stored.id) } };
}
