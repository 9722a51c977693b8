/**
 * The statistics of flaky failures: how many clean reruns it takes to call one gone, and what a given number of them
 * proves. `ordeal repro`, bisecting, the corpus and nightly replays all use it.
 */

import { readReproCounts } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { pluralize } from '../../reports/wording.ts';
import { testedCommit } from '../../trial/provenance.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';

/** While the bug was present, `same` of `tries` runs reproduced the failure. */
export interface FailureRate {
  readonly same: number;
  readonly tries: number;
}

export const CONFIDENCE = 0.95;
const TRIES_MIN = 3;
const TRIES_MAX = 100;

/**
 * Sums the reruns of code that had the bug: series that failed, and series at the recorded commit. Null if none failed.
 */
export function readFailureRate(database: ResultsDatabase, trial: TrialRow): FailureRate | null {
  const recordedCommit = testedCommit(trial.provenance);
  const counts = readReproCounts(database.directory, trial.id).filter(
    ({ same, commit }) => same > 0 || (commit !== null && commit === recordedCommit && !commit.endsWith('-dirty')),
  );
  const sum = (field: keyof FailureRate): number => counts.reduce((total, count) => total + count[field], 0);
  return sum('same') === 0 ? null : { same: sum('same'), tries: sum('tries') };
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

export function computeTriesNeeded(rate: FailureRate | null, confidence = CONFIDENCE): number {
  if (rate === null) return PROCESS_TRIES;
  let tries = TRIES_MIN;
  while (tries < TRIES_MAX && computeDetectionChance(rate, tries) < confidence) tries++;
  return tries;
}

/** The lowest failure rate p that so many clean runs rule out. It solves (1 - p) ** runs = 1 - CONFIDENCE. */
const percentRuledOut = (runs: number): number => Math.ceil(100 * (1 - (1 - CONFIDENCE) ** (1 / runs)));

/** Says what so many clean seeds near a simulated failure prove. */
export function describeCleanSeeds(seeds: number, rate: FailureRate | null = null): string {
  if (rate === null)
    return `${pluralize(seeds, 'nearby seed')} can rule out only a bug that hits ${percentRuledOut(seeds)} % of them or more (95 % confidence)`;
  const percent = Math.min(99, Math.floor(100 * computeDetectionChance(rate, seeds)));
  return `it failed on ${rate.same} of ${pluralize(rate.tries, 'nearby seed')} before, so ${seeds} would show an unfixed bug ${percent} % of the time`;
}

/** Says what so many clean runs prove. */
export function describeCertainty(rate: FailureRate | null, runs: number): string {
  const tries = `${runs} ${runs === 1 ? 'try' : 'tries'}`;
  if (rate === null) {
    const ruledOut = percentRuledOut(runs);
    const advice = ruledOut > 10 ? `; 10 % takes --tries ${Math.ceil(Math.log(1 - CONFIDENCE) / Math.log(0.9))}` : '';
    return `its failure rate is unknown: ${tries} can rule out only a rate of ${ruledOut} % or more (95 % confidence)${advice}`;
  }
  const chance = computeDetectionChance(rate, runs);
  const advice =
    chance < CONFIDENCE && runs < computeTriesNeeded(rate)
      ? `; to be surer, use --tries ${computeTriesNeeded(rate)}`
      : '';
  const percent = Math.min(99, Math.floor(100 * chance));
  return `it failed in ${rate.same} of ${pluralize(rate.tries, 'run')} before, so ${tries} would show an unfixed bug ${percent} % of the time${advice}`;
}
