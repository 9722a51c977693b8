/** How many clean replays it takes to close a violation, and what they prove. */

import { readReproCounts } from '../../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import { type FailureHistory, isSameCommit } from '../../../reports/nightly/failure-history.ts';
import { formatCount, pluralize } from '../../../runtime/text.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { describeCertainty, type FailureRate, planTries, sumRates, type TryPlan } from '../../repro/certainty.ts';

/** With this chance, the clean runs would have shown a bug of the rate that a closing names. */
const CONFIDENCE = 0.95;
/** No number of runs is likely to show a bug this rare, so it gets as many as are allowed. */
const RAREST: FailureRate = { same: 1, tries: 1e9 };

/**
 * Every run of code that had the bug: those of nightly runs, and those with which shrinking and `repro` have measured
 * its trials. `inherited` is the rate that is stored with the trial of a replay. It covers the same runs, also
 * those of nights that are no longer stored.
 */
export function sumFailedCodeRuns(
  { rate, occurrences }: FailureHistory,
  { directory }: ResultsDatabase,
  stored: ReadonlySet<string>,
  inherited?: FailureRate,
): FailureRate {
  const measured = occurrences.flatMap(({ run, items }) =>
    [...new Set(items.filter(({ kind }) => kind !== 'replay').map(({ trial }) => trial))]
      .flatMap((trial) => (trial !== null && stored.has(trial) ? readReproCounts(directory, trial) : []))
      // What the nightly run itself has measured counts also for uncommitted code, and without git.
      .filter(({ same, commit, at }) => same > 0 || isSameCommit(commit, run.commit) || at <= (run.endedAt ?? 0)),
  );
  const sum = sumRates([rate, ...measured]);
  return inherited !== undefined && inherited.tries > sum.tries ? inherited : sum;
}

/** The first find may have been one in thousands. It shows that the bug exists, but not that it is frequent. */
export const withoutFirstFind = ({ same, tries }: FailureRate): FailureRate | undefined =>
  same > 1 ? { same: same - 1, tries: tries - 1 } : undefined;

/** `mayBeUnchanged`: nothing shows that the code has changed, and without git nothing shows that it has not. */
export function planClosing(spec: CompleteSpec, rate: FailureRate, mayBeUnchanged: boolean): TryPlan {
  const recurrences = withoutFirstFind(rate) ?? (mayBeUnchanged ? RAREST : undefined);
  const withFind = planTries({ spec, rate }, 'high');
  const withoutFind = planTries({ spec, rate: recurrences }, 'high');
  return withFind.tries > withoutFind.tries ? withFind : withoutFind;
}

/** `why` is the explanation that `repro` would give. */
export function describeClosing(cleanRuns: number, why: string): string {
  // The lowest rate p that is ruled out solves (1 - p) ** cleanRuns = 1 - confidence.
  const oneIn = Math.floor(1 / (1 - (1 - CONFIDENCE) ** (1 / cleanRuns)));
  const rarity = oneIn < 2 ? 'does not show in most runs' : `shows in fewer than 1 run of ${formatCount(oneIn)}`;
  // Without a rate, the explanation would only say the same in other words.
  const rest = why.replace(describeCertainty(undefined, cleanRuns), 'it had failed only once');
  return `${pluralize(cleanRuns, 'clean replay')} could have missed a bug that ${rarity}; ${rest}`;
}
