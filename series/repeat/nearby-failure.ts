/** Searches the next few seeds for a failure that its own seed no longer shows. Any code change can shift a seed's events. */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { type Oracle, sameOracle } from '../../trial/verdict/oracle.ts';
import type { Runner } from '../runner.ts';
import { runSeries, type SeriesOptions } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally, type TallyOptions } from '../tally.ts';

/** How many seeds to try, starting with the spec's own. */
export const NEARBY_SEEDS = 30;
/** For nights and bisecting. A bug that hits 1 % of the seeds then shows with a chance of 95 %. */
export const MANY_NEARBY_SEEDS = 300;

export interface NearbyOptions extends Pick<SeriesOptions, 'signal'>, Pick<TallyOptions, 'parent'> {
  /** Counted from the spec's own. */
  readonly seeds?: { readonly from: number; readonly count: number } | undefined;
  /** A narrower test than the oracle for whether a run shows the recorded failure. */
  readonly isAlike?: ((trial: TrialSummary) => boolean) | undefined;
}

export interface Nearby {
  /** How many seeds reached a verdict with all their operations. */
  readonly tried: number;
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
  { parent, isAlike, seeds = { from: 0, count: NEARBY_SEEDS }, ...limits }: NearbyOptions = {},
): Promise<Nearby> {
  const seeded = Array.from({ length: seeds.count }, (_, at) => ({ ...spec, seed: spec.seed + seeds.from + at }));
  const picked = spec.operations === null || seeds.from > 0 ? [] : seeded.slice(0, NEARBY_SEEDS);
  // A different order of events may need some of the operations that shrinking removed.
  const variants = [...picked, ...seeded.map((one) => ({ ...one, operations: null }))];
  const endsAt = (trial: TrialSummary): boolean =>
    isAlike?.(trial) ?? (sameOracle(trial.oracle, oracle) || trial.oracle?.violation === 'invariant');
  const tally = new Tally({ repeats: oracle, parent });
  await runSeries(variants, runner.executor(spec.world, { purpose: 'repeat' }), {
    ...limits,
    tally,
    endsAt,
    inOrder: true,
  });
  const finds = [...tally.finds.keys()];
  const find = finds.find(endsAt) ?? finds[0];
  const tried = Math.max(0, tally.trials - tally.spoiled.length - picked.length);
  return { tally, tried, spec: find?.spec ?? null, isAlike: find !== undefined && endsAt(find) };
}
