/** Searches the next few seeds for a failure that its own seed no longer shows. Any code change can shift a seed's events. */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { type Oracle, sameOracle } from '../../trial/verdict/oracle.ts';
import type { Runner } from '../runner.ts';
import { runSeries, type SeriesOptions } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally, type TallyOptions } from '../tally.ts';

/** How many seeds to try, starting with the spec's own. */
export const NEARBY_SEEDS = 30;

export interface Nearby {
  readonly tally: Tally;
  /** The variant that failed, if one did. */
  readonly spec: CompleteSpec | null;
  readonly isAlike: boolean;
}

/** Ends at a variant that fails the same check or breaks an invariant, which may catch the bug before the original symptom appears. */
export async function nearbyFailure(
  spec: CompleteSpec,
  oracle: Oracle,
  runner: Runner,
  { parent, ...limits }: Pick<SeriesOptions, 'signal'> & Pick<TallyOptions, 'parent'> = {},
): Promise<Nearby> {
  // A different order of events may need some of the operations that shrinking removed.
  const variants = [...new Set([spec.operations, null])].flatMap((operations) =>
    Array.from({ length: NEARBY_SEEDS }, (_, at) => ({ ...spec, seed: spec.seed + at, operations })),
  );
  const endsAt = (trial: TrialSummary): boolean =>
    sameOracle(trial.oracle, oracle) || trial.oracle?.violation === 'invariant';
  const tally = new Tally({ repeats: oracle, parent });
  await runSeries(variants, runner.executor(spec.world, { purpose: 'repeat' }), {
    ...limits,
    tally,
    endsAt,
    inOrder: true,
  });
  const finds = [...tally.finds.keys()];
  const find = finds.find(endsAt) ?? finds[0];
  return { tally, spec: find?.spec ?? null, isAlike: find !== undefined && endsAt(find) };
}
