/**
 * Searches the next few seeds for a failure that its own seed no longer shows. Any code change can shift a seed's
 * events.
 */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { isSameOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { buildNeighbourSpec, NEARBY_SEEDS, SERVER_SEEDS_MIN } from '../corpus/fit-entry.ts';
import type { Runner } from '../runner.ts';
import { runSeries, type SeriesOptions } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally, type TallyOptions } from '../tally.ts';
import { CONFIDENCE, type KnownRate, triesFor } from './certainty.ts';

/** A bug that hits 1 % of the seeds then shows with a chance of 95 %. */
const MANY_NEARBY_SEEDS = 300;
const MANY_SERVER_SEEDS = 100;
/** For each seed of servers that must count, at most this many run. */
const RUNS_PER_SEED_MAX = 3;

/** How many clean seeds show that a simulated failure is gone. Nights and bisecting must be surer than `repro`. */
export function seedsNeeded(spec: CompleteSpec, rate: KnownRate | null, how: 'attended' | 'unattended'): number {
  const { simulatesServers } = trialTraits(spec);
  if (simulatesServers && rate !== null)
    return Math.max(SERVER_SEEDS_MIN, triesFor(rate, how === 'attended' ? CONFIDENCE : 0.99));
  if (how === 'attended') return NEARBY_SEEDS;
  return simulatesServers ? MANY_SERVER_SEEDS : MANY_NEARBY_SEEDS;
}

/** Yields trials near one of servers, until the tally has enough that count. Parts with another `from` get others. */
export function* untilNeighboursCount(spec: CompleteSpec, from: number, tally: Tally): Generator<CompleteSpec> {
  const runsMax = RUNS_PER_SEED_MAX * tally.missing;
  for (let n = 1; n <= runsMax && tally.missing > 0 && tally.outcomes.broken === 0; n++)
    yield buildNeighbourSpec(spec, from * RUNS_PER_SEED_MAX * MANY_SERVER_SEEDS + n);
}

export interface NearbyOptions extends Pick<SeriesOptions, 'signal' | 'budgetMs'>, Pick<TallyOptions, 'parent'> {
  /** Counted from the spec's own. */
  readonly seeds?: { readonly from: number; readonly count: number } | undefined;
  /** A narrower test than the oracle for whether a run shows the recorded failure. */
  readonly isAlike?: ((trial: TrialSummary) => boolean) | undefined;
}

export interface Nearby {
  /** How many seeds reached a verdict with all their operations. For servers: how many proved something. */
  readonly tried: number;
  readonly tally: Tally;
  /** The variant that failed, if one did. */
  readonly spec: CompleteSpec | null;
  readonly isAlike: boolean;
}

/**
 * Ends at a variant that fails the same check or breaks an invariant, which may catch the bug before the original
 * symptom appears.
 */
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
    isAlike?.(trial) ?? (isSameOracle(trial.oracle, oracle) || trial.oracle?.violation === 'invariant');
  const { simulatesServers } = trialTraits(spec);
  const tally = new Tally({ originalOracle: oracle, parent, needed: simulatesServers ? seeds.count : 1 });
  const executor = runner.executor(spec.world, { purpose: 'repeat' });
  await runSeries(simulatesServers ? untilNeighboursCount(spec, seeds.from, tally) : variants, executor, {
    ...limits,
    onlyNeeded: simulatesServers,
    tally,
    endsAt,
    inOrder: true,
  });
  const finds = [...tally.finds.keys()];
  const find = finds.find(endsAt) ?? finds[0];
  const tried = simulatesServers ? tally.counted : Math.max(0, tally.trials - tally.spoiled.length - picked.length);
  return { tally, tried, spec: find?.spec ?? null, isAlike: find !== undefined && endsAt(find) };
}
