/** Applies a revision (trial/verdict/revisions.ts) to a finished trial: to its summary, stored verdict and report. */

import type { CrossWorldResult } from '../../checker/verdict.ts';
import { because, namesRefusedCall, type Reason } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { truncate } from '../../runtime/text.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { type WrittenReport, writeReport } from '../../trial/trial-report.ts';
import { type Revision, reviseVerdict } from '../../trial/verdict/revisions.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import { formatProcessFlags } from './udp-limits.ts';

export function reviseTrial(
  trial: TrialSummary,
  revision: Pick<Revision, 'withdrawal' | 'worlds'>,
  database: ResultsDatabase | undefined,
): TrialSummary {
  const { withdrawal, worlds } = revision;
  const { operations, ok, virtualNs, traceHash, overloaded, reruns, stored } = trial;
  const measured = { operations, ok, virtualNs, traceHash, overloaded, reruns, ...(stored && { stored }) };
  const judged = withdrawal ? summarizeWithoutVerdict(trial, 'unknown', withdrawal) : trial;
  const revised = { ...judged, ...measured, ...(worlds && { worlds }) };
  if (stored === undefined || database === undefined) return revised;
  return { ...revised, stored: { ...stored, ...reviseStoredTrial(database, stored.id, revision) } };
}

export function reviseStoredTrial(database: ResultsDatabase, id: string, revision: Revision): WrittenReport {
  const verdict = reviseVerdict(parseStoredVerdict(database.getTrial(id)), revision);
  database.saveVerdict(id, verdict.outcome, verdict);
  return writeReport(database, id);
}

export const applyWorldComparison = (trial: TrialSummary, worlds: CrossWorldResult, database?: ResultsDatabase) =>
  reviseTrial(trial, { worlds, withdrawal: worlds.withdrawn ? explainWithdrawal(trial, worlds) : undefined }, database);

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
