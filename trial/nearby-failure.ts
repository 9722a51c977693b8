/** Any change of the code may shift the events of a seed, so a failure that one seed no longer shows is looked for in the next ones. */

import { type Oracle, oracleOf, sameOracle } from './oracle.ts';
import { simulateTrial } from './simulate.ts';
import type { CompleteSpec } from './spec.ts';

/** Seeds that are tried, from the spec's own. */
export const NEARBY_SEEDS = 30;

/** A simulated trial like this one that fails by the oracle; null if none is found before `isOver`. */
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
      // An invariant may see the mistake before the harm that it was found by.
      if (sameOracle(now, oracle) || now?.violation === 'invariant') return nearby;
    }
  return null;
}
