/** How a report's history was judged, as far as the page's data depends on it. */

import { isWeakConsistency } from '../../../checker/expectations.ts';
import type { HistoryModel } from '../../../checker/models/history-model.ts';
import { LINEARIZABLE_MODELS } from '../../../checker/models/registry.ts';
import type { Judging, Verdict } from '../../../checker/verdict.ts';
import type { TrialData } from '../trial-data.ts';

/** Verdicts of earlier versions do not say, but name their model and promise. */
export function judgingOf({ judging, model, isolation, promises }: Verdict): Judging {
  const expect = (isolation ?? promises)?.expected;
  return judging ?? { model, ...(expect && { expect }) };
}

/**
 * The model, if it is built in and checked each key for linearizability by itself. Null for transactions and all other
 * models.
 */
export function modelOfEachKey({ verdict, operations }: TrialData): HistoryModel | null {
  if (judgingOf(verdict).expect?.some(isWeakConsistency) || operations.some(({ f }) => f === 'txn')) return null;
  return LINEARIZABLE_MODELS.find(({ name }) => name === verdict.model) ?? null;
}
