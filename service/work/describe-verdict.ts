/** Describes a trial's verdict in one sentence, loading as little of its record as possible. */

import { normaliseAsJudged } from '../../diagnosis/record.ts';
import type { Operation } from '../../history/operation.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { summarizeVerdict } from '../../reports/trial/sentence/short-verdict.ts';
import { buildHeadedVerdict, type HeadedSentence } from '../../reports/trial/sentence/verdict.ts';
import { asVerdict } from '../../trial/stored.ts';
import { loadTrialSummary } from '../../trial/trial-report.ts';

/**
 * The `body` is the report's short sentence, for the pages. Returns null if the trial has no verdict. Operations and
 * node events are needed only for a violation.
 */
export function describeStoredVerdict(
  database: ResultsDatabase,
  trial: TrialRow,
  operations: readonly Operation[],
  nodeEvents: readonly NodeEvent[],
): HeadedSentence | null {
  if (asVerdict(trial.verdict) === null || trial.outcome === null) return null;
  const summary = loadTrialSummary(database, trial);
  // The checker treated operations with malformed results as indeterminate, so the sentence must too.
  const operationsAsJudged = normaliseAsJudged(operations, summary.verdict);
  // The I/O events show which file lost a value.
  const io = operations.length === 0 ? {} : { io: database.readIoRecord(trial.id) };
  const data = { ...summary, ...io, operations: operationsAsJudged, nodeEvents, messages: [], logs: [], repeat: [] };
  return { ...buildHeadedVerdict(data), body: summarizeVerdict(data).sentence };
}
