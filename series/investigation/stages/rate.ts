/**
 * Measures how often a failure shows, while its code is at hand. That sets how many clean replays close it. Without a
 * rate, it takes as many as for a rare bug.
 */

import { isSimulated } from '../../../world/name.ts';
import { readRecordedFailure } from '../../failure/stored.ts';
import { completeStoredRate } from '../../repro/measure-rate.ts';
import type { Stage } from '../find.ts';

export const rate: Stage = async (find, { store: database, runner, signal, endsAt, report }) => {
  const { trial } = find.shrunk ?? find;
  if (trial === null) return { isCutShort: true };
  if (find.failure?.fingerprint.outcome !== 'violation' || find.failure.rate?.same) return {};
  const row = { ...database.getTrial(trial.id), definitions: find.spec.definitions };
  const failure = readRecordedFailure(database, row);
  // The last run must also end within the budget.
  const budgetMs = endsAt - performance.now() - (isSimulated(row) ? 0 : failure.spec.timeMs);
  if (budgetMs <= 0) return { isCutShort: true };
  const options = { runner, signal, budgetMs, onProgress: (text: string) => report(text) };
  const { same } = await completeStoredRate(database, row, { ...failure, rate: undefined }, options);
  return { isCutShort: same === 0 && performance.now() >= endsAt - failure.spec.timeMs };
};
