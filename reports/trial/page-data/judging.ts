/**
 * Recovers from a verdict how its history was checked. A report needs that to know whether it can sample keys
 * independently, search for their linearization orders, and offer a download that gets the same verdict.
 */

import { isWeakConsistency } from '../../../checker/expectations.ts';
import type { HistoryModel } from '../../../checker/models/history-model.ts';
import { LINEARIZABLE_MODELS } from '../../../checker/models/registry.ts';
import type { Judging, Verdict } from '../../../checker/verdict.ts';
import { isTransaction } from '../../../history/declarations/questions.ts';
import type { TrialData } from '../trial-data.ts';

export const checkerSettingsOf = ({ model, judging = { model } }: Verdict): Judging => judging;

/**
 * Returns the data model if it is built in and each key was checked for linearizability independently. Returns null for
 * transactions, weaker consistency models and user-defined models.
 */
export function findPerKeyModel({ verdict, operations }: TrialData): HistoryModel | null {
  if (checkerSettingsOf(verdict).expect?.some(isWeakConsistency) || operations.some(isTransaction)) return null;
  return LINEARIZABLE_MODELS.find(({ name }) => name === verdict.model) ?? null;
}
