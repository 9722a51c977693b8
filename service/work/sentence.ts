/** Describes a trial's verdict in one sentence, loading as little of its record as possible. */

import type { Operation } from '../../history/operation.ts';
import type { Store } from '../../history/store/store.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { type HeadedSentence, headedVerdict } from '../../reports/trial/sentence/sentence.ts';
import { asVerdict } from '../../trial/stored.ts';
import { trialHead } from '../../trial/trial-report.ts';

/** Returns null if the trial has no verdict. Operations and node events are needed only for a violation. */
export function sentenceOf(
  store: Store,
  trial: TrialRow,
  operations: readonly Operation[],
  nodeEvents: readonly NodeEvent[],
): HeadedSentence | null {
  if (asVerdict(trial.verdict) === null || trial.outcome === null) return null;
  return headedVerdict({ ...trialHead(store, trial), operations, nodeEvents, messages: [], logs: [], repeat: [] });
}
