/**
 * Searches nearby seeds for a simulated failure that its own seed no longer shows. Any code change can shift a seed's
 * events, so one clean rerun does not show that the bug is fixed. `ordeal repro`, nightly replays and the corpus use
 * this.
 */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { isSameOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { buildNeighbourSpec, NEARBY_SEEDS, SERVER_SEEDS_MIN } from '../corpus/fit-entry.ts';
import type { Runner } from '../runner.ts';
import { runSeries, type SeriesOptions } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally, type TallyOptions } from '../tally.ts';
import { CONFIDENCE, computeTriesNeeded, type FailureRate } from './certainty.ts';

/** A bug that hits 1 % of the seeds then shows with a chance of 95 %. */
const UNATTENDED_SEEDS = 300;
const UNATTENDED_SERVER_SEEDS = 100;
/**
 * Inconclusive trials of simulated servers are replaced, up to this many runs for each conclusive one that is needed.
 */
const RUNS_PER_SEED_MAX = 3;

/**
 * How many clean seeds show that a simulated failure is gone. Unattended uses (nightly runs, bisecting) need more
 * confidence than `repro`.
 */
export function computeSeedsNeeded(
  spec: CompleteSpec,
  rate: FailureRate | null,
  mode: 'attended' | 'unattended',
): number {
  const { simulatesServers } = trialTraits(spec);
  if (simulatesServers && rate !== null)
    return Math.max(SERVER_SEEDS_MIN, computeTriesNeeded(rate, mode === 'attended' ? CONFIDENCE : 0.99));
  if (mode === 'attended') return NEARBY_SEEDS;
  return simulatesServers ? UNATTENDED_SERVER_SEEDS : UNATTENDED_SEEDS;
}

/**
 * Yields variations of a trial of simulated servers, until the tally has enough conclusive ones. Each value of `from`
 * selects a separate range of variations.
 */
export function* generateNeighbours(spec: CompleteSpec, from: number, tally: Tally): Generator<CompleteSpec> {
  const runsMax = RUNS_PER_SEED_MAX * tally.missing;
  for (let n = 1; n <= runsMax && tally.missing > 0 && tally.outcomes.broken === 0; n++)
    yield buildNeighbourSpec(spec, from * RUNS_PER_SEED_MAX * UNATTENDED_SERVER_SEEDS + n);
}

export interface NearbyOptions extends Pick<SeriesOptions, 'signal' | 'budgetMs'>, Pick<TallyOptions, 'parent'> {
  /** The seeds to try, as offsets from the spec's seed. */
  readonly seeds?: { readonly from: number; readonly count: number } | undefined;
  /** A narrower test than the oracle for whether a run shows the recorded failure. */
  readonly isAlike?: ((trial: TrialSummary) => boolean) | undefined;
}

export interface NearbySearchResult {
  /** How many seeds reached a verdict with all their operations. For servers: how many proved something. */
  readonly tried: number;
  readonly tally: Tally;
  /** The variant that failed, if one did. */
  readonly spec: CompleteSpec | null;
  /** Whether that variant shows the recorded failure, rather than another one. */
  readonly isAlike: boolean;
}

/**
 * Ends at a variant that fails the same check or breaks an invariant, which may catch the bug before the original
 * symptom appears.
 */
export async function searchNearbySeeds(
  spec: CompleteSpec,
  oracle: Oracle,
  runner: Runner,
  { parent, isAlike, seeds = { from: 0, count: NEARBY_SEEDS }, ...limits }: NearbyOptions = {},
): Promise<NearbySearchResult> {
  const seeded = Array.from({ length: seeds.count }, (_, offset) => ({
    ...spec,
    seed: spec.seed + seeds.from + offset,
  }));
  const shrunkVariants = spec.operations === null || seeds.from > 0 ? [] : seeded.slice(0, NEARBY_SEEDS);
  // A different order of events may need some of the operations that shrinking removed.
  const variants = [...shrunkVariants, ...seeded.map((variant) => ({ ...variant, operations: null }))];
  const endsAt = (trial: TrialSummary): boolean =>
    isAlike?.(trial) ?? (isSameOracle(trial.oracle, oracle) || trial.oracle?.violation === 'invariant');
  const { simulatesServers } = trialTraits(spec);
  const tally = new Tally({ originalOracle: oracle, parent, needed: simulatesServers ? seeds.count : 1 });
  const executor = runner.executor(spec.world, { purpose: 'repeat' });
  await runSeries(simulatesServers ? generateNeighbours(spec, seeds.from, tally) : variants, executor, {
    ...limits,
    onlyNeeded: simulatesServers,
    tally,
    endsAt,
    inOrder: true,
  });
  const finds = [...tally.finds.keys()];
  const find = finds.find(endsAt) ?? finds[0];
  const tried = simulatesServers
    ? tally.counted
    : Math.max(0, tally.trials - tally.brokenOrUnknown.length - shrunkVariants.length);
  return { tally, tried, spec: find?.spec ?? null, isAlike: find !== undefined && endsAt(find) };
}
