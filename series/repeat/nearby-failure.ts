/** Searches the next few seeds for a failure that its own seed no longer shows. Any code change can shift a seed's events. */

import { simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { type Oracle, oracleOf, sameOracle } from '../../trial/verdict/oracle.ts';

/** How many seeds to try, starting with the spec's own. */
export const NEARBY_SEEDS = 30;

/** Finds a variant of the spec that fails the same check or breaks an invariant. Returns null if none is found in time. */
export async function nearbyFailure(
  spec: CompleteSpec,
  oracle: Oracle,
  isOver: () => boolean = () => false,
): Promise<CompleteSpec | null> {
  // Also try with all operations restored. A different order of events may need some that shrinking removed.
  for (const operations of new Set([spec.operations, null]))
    for (let seed = spec.seed; seed < spec.seed + NEARBY_SEEDS && !isOver(); seed++) {
      const nearby = { ...spec, seed, operations };
      const now = oracleOf((await simulateTrial(nearby, { details: false })).verdict);
      // An invariant may catch the bug before the original symptom appears.
      if (sameOracle(now, oracle) || now?.violation === 'invariant') return nearby;
    }
  return null;
}
