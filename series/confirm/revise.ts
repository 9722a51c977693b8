/**
 * Revises a trial's verdict after further runs have cast doubt on it, for example a rerun on an idle machine. Each
 * function returns the new summary. If the trial is stored, it also updates the results database and rewrites the
 * report.
 */

import type { CrossWorldResult, Verdict } from '../../checker/verdict.ts';
import { because, buildVerdictReasons, namesRefusedCall, type Reason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { truncate } from '../../runtime/text.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import { formatProcessFlags } from './udp-limits.ts';

/** Withdraws a violation. The outcome becomes unknown, never a pass. */
export function withdrawViolation(
  trial: TrialSummary,
  reason: Reason,
  database: ResultsDatabase | undefined,
): TrialSummary {
  const { operations, ok, virtualNs, traceHash, overloaded, stored, worlds } = trial;
  const keptFields = {
    operations,
    ok,
    virtualNs,
    traceHash,
    overloaded,
    ...(stored && { stored }),
    ...(worlds && { worlds }),
  };
  const changes = { ...buildVerdictReasons([reason]), anomalies: [], keys: [], valid: 'unknown' } as const;
  return saveRevision({ ...summarizeWithoutVerdict(trial, 'unknown', reason), ...keptFields }, database, changes);
}

/**
 * Attaches the result of comparing the simulator with real processes, and withdraws the violation if that result says
 * so.
 */
export function applyWorldComparison(
  trial: TrialSummary,
  worlds: CrossWorldResult,
  database: ResultsDatabase | undefined,
): TrialSummary {
  const compared = { ...trial, worlds };
  if (!worlds.withdrawn) return saveRevision(compared, database);
  return withdrawViolation(compared, explainWithdrawal(trial, worlds), database);
}

function explainWithdrawal(trial: TrialSummary, worlds: CrossWorldResult): Reason {
  const { summary, shape, reasons } = trial;
  const failure = truncate(summary, 400);
  const refusals = reasons.filter((reason) => namesRefusedCall(reason) || reason.code === 'call-probed');
  const [latest] = refusals;
  if (latest === undefined) return because('worlds-disagree', { name: shape ?? '', failure });
  const calls = refusals.map(({ text }) => text).join('; ');
  const name = String(latest.data.name);
  const flags = formatProcessFlags(trial);
  return because('failed-after-refusal', { name, flags, calls, comparison: worlds.text, failure });
}

/** Adds a reason to the stored verdict, without changing its outcome. */
export function addReason(trial: TrialSummary, reason: Reason, database: ResultsDatabase): TrialSummary {
  const reasons = [reason, ...trial.reasons];
  return saveRevision({ ...trial, reasons }, database, buildVerdictReasons(reasons));
}

function saveRevision(
  trial: TrialSummary,
  database: ResultsDatabase | undefined,
  changes: Partial<Verdict> = {},
): TrialSummary {
  const { stored, outcome, worlds } = trial;
  if (stored === undefined || database === undefined) return trial;
  const verdict = {
    ...parseStoredVerdict(database.getTrial(stored.id)),
    ...changes,
    outcome,
    ...(worlds && { worlds }),
  };
  database.saveVerdict(stored.id, outcome, verdict);
  return { ...trial, stored: { ...stored, ...writeReport(database, stored.id) } };
}
