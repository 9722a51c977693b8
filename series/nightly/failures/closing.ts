/** How many clean replays it takes to close a failure, and what they prove. */

import { formatCount, pluralize } from '../../../runtime/text.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { FailureRate, TryPlan } from '../../repro/certainty.ts';
import { describeCertainty, planTries } from '../../repro/certainty.ts';

/** With this chance, the clean runs would have shown a bug of the rate that a closing names. */
const CONFIDENCE = 0.95;

/** No number of runs is likely to show a bug this rare, so it gets as many as are allowed. */
const RAREST: FailureRate = { same: 1, tries: 1e9 };

/** A find may have been one in thousands. Only reruns that fail show that a bug is frequent. */
export const planClosing = (spec: CompleteSpec, rate: FailureRate | undefined): TryPlan =>
  planTries({ spec, rate: rate?.same ? rate : RAREST }, 'high');

/** `why` is the explanation that `repro` would give. */
export function describeClosing(cleanRuns: number, why: string): string {
  // The lowest rate p that is ruled out solves (1 - p) ** cleanRuns = 1 - confidence.
  const oneIn = Math.floor(1 / (1 - (1 - CONFIDENCE) ** (1 / cleanRuns)));
  const rarity = oneIn < 2 ? 'does not show in most runs' : `shows in fewer than 1 run of ${formatCount(oneIn)}`;
  // Without a rate, the explanation would only say the same in other words.
  const rest = why.replace(describeCertainty(undefined, cleanRuns), 'no rerun had shown how often it fails');
  return `${pluralize(cleanRuns, 'clean replay')} could have missed a bug that ${rarity}; ${rest}`;
}
