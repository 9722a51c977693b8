/** Any code change may shift a seed's events, so when a seed no longer fails, we search the following seeds for the failure. */

import { type Oracle, oracleOf, sameOracle } from './oracle.ts';
import { simulateTrial } from './simulate.ts';
import type { CompleteSpec } from './spec.ts';

/** How many seeds to try, starting with the spec's own. */
export const NEARBY_SEEDS = 30;

/** A variant of the spec that fails with the same oracle, or an invariant; null if none is found before `isOver`. */
export async function nearbyFailure(
  spec: CompleteSpec,
  oracle: Oracle,
  isOver: () => boolean = () => false,
): Promise<CompleteSpec | null> {
  // Shrinking kept only the operations that one order of events needed; another order may need the others.
  for (const operations of new Set([spec.operations, null]))
    for (let seed = spec.seed; seed < spec.seed + NEARBY_SEEDS && !isOver(); seed++) {
      const nearby = { ...spec, seed, operations };
      const now = oracleOf((await simulateTrial(nearby, { details: false })).verdict);
      // An invariant may catch the bug before the original symptom appears.
      if (sameOracle(now, oracle) || now?.violation === 'invariant') return nearby;
    }
  return null;
}
