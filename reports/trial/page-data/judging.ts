/**
 * Recovers from a verdict how its history was checked. A report needs that to know whether it can sample keys
 * independently, search for their linearization orders, and offer a download that gets the same verdict.
 */

import { isWeakConsistency } from '../../../checker/expectations.ts';
import type { HistoryModel } from '../../../checker/models/history-model.ts';
import { LINEARIZABLE_MODELS } from '../../../checker/models/registry.ts';
import type { Judging, Verdict } from '../../../checker/verdict.ts';
import type { TrialData } from '../trial-data.ts';

/** The checker's settings. Verdicts of earlier versions lack them, but name their model and expected consistency. */
export function judgingOf({ judging, model, isolation, promises }: Verdict): Judging {
  const expect = (isolation ?? promises)?.expected;
  return judging ?? { model, ...(expect && { expect }) };
}

/**
 * The model, if it is built in and checked each key for linearizability by itself. Null for transactions and all other
 * models.
 */
export function findPerKeyModel({ verdict, operations }: TrialData): HistoryModel | null {
  if (judgingOf(verdict).expect?.some(isWeakConsistency) || operations.some(({ f }) => f === 'txn')) return null;
  return LINEARIZABLE_MODELS.find(({ name }) => name === verdict.model) ?? null;
}
