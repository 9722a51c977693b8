/**
 * The statistics of flaky failures: how many clean tries it takes to call one gone, and what they prove. A *try* is a
 * conclusive run of the recorded trial or of a neighbour, which has another seed and timing. Try 0 is the recorded
 * trial. In the simulator, all further tries are neighbours; on processes, only the last few are.
 */

import { pluralize } from '../../runtime/text.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';

/** While the bug was present, `same` of `tries` runs reproduced the failure. */
export interface FailureRate {
  readonly same: number;
  readonly tries: number;
}

export function sumRates(rates: readonly FailureRate[]): FailureRate {
  const sum = (field: keyof FailureRate): number => rates.reduce((total, rate) => total + rate[field], 0);
  return { same: sum('same'), tries: sum('tries') };
}

/** The chance that an unfixed bug shows. Somebody waits for `repro`; unattended commands need the high one. */
const CONFIDENCE = { normal: 0.95, high: 0.99 };
export type Confidence = keyof typeof CONFIDENCE;

/** By the cost of a run. Inconclusive runs are replaced, up to `runsPerTry` runs for each try. */
const LIMITS = {
  processes: { triesMin: 3, triesMax: 100, triesWithoutRate: { normal: PROCESS_TRIES, high: 20 }, runsPerTry: 2 },
  servers: { triesMin: 5, triesMax: 100, triesWithoutRate: { normal: 30, high: 100 }, runsPerTry: 3 },
  // A program's failure rate may drop with any build, even of the same source.
  programs: { triesMin: 100, triesMax: 1000, triesWithoutRate: { normal: 30, high: 300 }, runsPerTry: 10 },
  hosted: { triesMin: 30, triesMax: 1000, triesWithoutRate: { normal: 30, high: 300 }, runsPerTry: 10 },
};
const NEARBY_TRIES_ON_PROCESSES = 2;
/**
 * Keeps the neighbours of different parts apart: it exceeds every `runsPerTry`. As a prime, it skips no stretch factor.
 */
const NEIGHBOURS_PER_TRY = 11;

export const limitsOf = (spec: CompleteSpec) => LIMITS[worldKindOf(spec)];

export interface TryRange {
  readonly from: number;
  readonly count: number;
}

export interface TryPlan {
  readonly tries: number;
  /** On processes: how many of the tries are neighbours. Default: none. */
  readonly nearbyTries?: number | undefined;
  /** The tries to run now, if they take turns over several nightly runs. */
  readonly part?: TryRange | undefined;
  /** How many of the tries earlier nightly runs have passed. */
  readonly cleanBefore?: number;
}

export function planTries(
  { spec, rate }: { readonly spec: CompleteSpec; readonly rate?: FailureRate | undefined },
  confidence: Confidence,
): TryPlan {
  const { triesMin, triesMax, triesWithoutRate } = limitsOf(spec);
  let tries = rate === undefined ? triesWithoutRate[confidence] : triesMin;
  while (rate !== undefined && tries < triesMax && computeDetectionChance(rate, tries) < CONFIDENCE[confidence])
    tries++;
  if (isSimulated(spec)) return { tries };
  return { tries: tries + NEARBY_TRIES_ON_PROCESSES, nearbyTries: NEARBY_TRIES_ON_PROCESSES };
}

/** Splits the tries that are due into repeats and neighbours. If no repeat is due, one runs anyway, `uncounted`. */
export function countRuns(spec: CompleteSpec, { tries, nearbyTries = 0, part, cleanBefore = 0 }: TryPlan) {
  const from = part?.from ?? Math.min(cleanBefore, tries - 1);
  const end = part ? from + part.count : tries;
  const nearbyFrom = isSimulated(spec) ? 1 : Math.max(1, tries - nearbyTries);
  return {
    repeats: Math.max(1, Math.min(end, nearbyFrom) - from),
    uncounted: from < nearbyFrom ? 0 : 1,
    neighbours: Math.max(0, end - Math.max(from, nearbyFrom)),
    // Neighbour 0 keeps the seed, which is worth trying if it gets removed operations back.
    firstNeighbour: (spec.operations === null ? 1 : 0) + NEIGHBOURS_PER_TRY * Math.max(0, from - nearbyFrom),
  };
}

/** The trial before shrinking is longer, and its rate is unknown. It gets the fewest tries; a part gets its share. */
export function countOriginalRuns(original: CompleteSpec, { tries, part }: TryPlan) {
  const total = Math.ceil((Math.min(tries, limitsOf(original).triesMin) * (part?.count ?? tries)) / tries);
  return countRuns(original, { tries: total, nearbyTries: 1 });
}

/**
 * The probability that an unfixed bug shows at least once in so many runs. By Laplace's rule of succession, which
 * allows for a rate that rests on few runs, the next run is clean with probability (clean runs + 1) / (all runs + 2).
 */
export function computeDetectionChance({ same, tries }: FailureRate, runs: number): number {
  let allCleanChance = 1;
  for (let run = 0; run < runs; run++) allCleanChance *= (tries - same + 1 + run) / (tries + 2 + run);
  return 1 - allCleanChance;
}

/** Says what so many clean tries prove. */
export function describeCertainty(rate: FailureRate | undefined, count: number): string {
  const tries = pluralize(count, 'replay');
  if (rate === undefined) {
    // The lowest failure rate p that is ruled out solves (1 - p) ** count = 1 - confidence.
    const ruledOut = Math.ceil(100 * (1 - (1 - CONFIDENCE.normal) ** (1 / count)));
    return `its failure rate is unknown: ${tries} can rule out only a rate of ${ruledOut} % or more (95 % confidence)`;
  }
  const percent = Math.min(99, Math.floor(100 * computeDetectionChance(rate, count)));
  return `it failed in ${rate.same} of ${pluralize(rate.tries, 'replay')} before, so ${tries} would show an unfixed bug ${percent} % of the time`;
}
