/**
 * Repeats a new failure on processes in the nightly run that found it, which may be the only run of that code. A find
 * alone does not tell a frequent bug from a rare one, and a rare one would be closed by the next unrelated commit.
 */

import { traitsOf } from '../../../world/traits.ts';
import type { KeptFind } from '../../finds/kept-find.ts';
import { readRecordedFailure, saveFailureRate } from '../../repro/recorded-failure.ts';
import { repeatTrial } from '../../repro/repeat-trial.ts';
import type { ItemContext } from '../item.ts';

/** After this many clean runs, closing takes the most replays that are allowed, so further runs would add nothing. */
const RUNS_MAX = 10;
const RECURRENCES_ENOUGH = 2;

/** Stores the counts with the trial, so call it before the bundle is written. Never rejects. */
export async function measureFind(
  { find, trial, shrunk }: Pick<KeptFind, 'find' | 'trial' | 'shrunk'>,
  budgetMs: number,
  context: Pick<ItemContext, 'store' | 'runner' | 'signal' | 'definitions' | 'onProgress'>,
): Promise<void> {
  const { store: database, runner, signal, definitions, onProgress } = context;
  // Shrinking has measured the smaller trial, and that is the one that will be replayed.
  if (shrunk !== null || traitsOf(find).isDeterministic || signal.aborted) return;
  try {
    const row = { ...database.getTrial(trial.id), definitions };
    const failure = readRecordedFailure(database, row);
    // The last run must also end within the budget.
    const startWithinMs = budgetMs - failure.spec.timeMs;
    if (startWithinMs <= 0) return;
    const runs = await repeatTrial(failure.spec, RUNS_MAX, {
      runner,
      signal,
      failure,
      budgetMs: startWithinMs,
      isEnough: ({ same }) => same >= RECURRENCES_ENOUGH,
      onTry: ({ same, tries }) => onProgress(`measuring the failure rate: ${same} of ${tries}`),
    });
    saveFailureRate(database, row, failure.oracle, runs);
  } catch {
    // The violation stands even if measuring fails.
  }
}
