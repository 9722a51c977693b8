/** How many clean runs it takes to call a failure gone, when it recurs only sometimes. */

import { readReproCounts } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { plural } from '../../reports/wording.ts';
import { testedCommit } from '../../trial/provenance.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';

/** How often the failure occurred while its bug was there. */
export interface KnownRate {
  readonly same: number;
  readonly tries: number;
}

export const CONFIDENCE = 0.95;
const TRIES_MIN = 3;
const TRIES_MAX = 100;

/**
 * Sums the reruns of code that had the bug: series that failed, and series at the recorded commit. Null if none failed.
 */
export function knownRate(store: ResultsDatabase, trial: TrialRow): KnownRate | null {
  const recorded = testedCommit(trial.provenance);
  const counts = readReproCounts(store.directory, trial.id).filter(
    ({ same, commit }) => same > 0 || (commit !== null && commit === recorded && !commit.endsWith('-dirty')),
  );
  const sum = (field: keyof KnownRate): number => counts.reduce((total, count) => total + count[field], 0);
  return sum('same') === 0 ? null : { same: sum('same'), tries: sum('tries') };
}

/**
 * The chance that an unfixed bug shows in so many runs. Laplace's rule of succession allows for a rate that rests on
 * few runs.
 */
export function chanceToShow({ same, tries }: KnownRate, runs: number): number {
  let hidden = 1;
  for (let run = 0; run < runs; run++) hidden *= (tries - same + 1 + run) / (tries + 2 + run);
  return 1 - hidden;
}

export function triesFor(rate: KnownRate | null, confidence = CONFIDENCE): number {
  if (rate === null) return PROCESS_TRIES;
  let tries = TRIES_MIN;
  while (tries < TRIES_MAX && chanceToShow(rate, tries) < confidence) tries++;
  return tries;
}

const percentRuledOut = (runs: number): number => Math.ceil(100 * (1 - (1 - CONFIDENCE) ** (1 / runs)));

/** Says what so many clean seeds near a simulated failure prove. */
export function describeCleanSeeds(seeds: number, rate: KnownRate | null = null): string {
  if (rate === null)
    return `${plural(seeds, 'nearby seed')} can rule out only a bug that hits ${percentRuledOut(seeds)} % of them or more (95 % confidence)`;
  const percent = Math.min(99, Math.floor(100 * chanceToShow(rate, seeds)));
  return `it failed on ${rate.same} of ${plural(rate.tries, 'nearby seed')} before, so ${seeds} would show an unfixed bug ${percent} % of the time`;
}

/** Says what so many clean runs prove. */
export function describeCertainty(rate: KnownRate | null, runs: number): string {
  const tries = `${runs} ${runs === 1 ? 'try' : 'tries'}`;
  if (rate === null) {
    const ruledOut = percentRuledOut(runs);
    const more = ruledOut > 10 ? `; 10 % takes --tries ${Math.ceil(Math.log(1 - CONFIDENCE) / Math.log(0.9))}` : '';
    return `its failure rate is unknown: ${tries} can rule out only a rate of ${ruledOut} % or more (95 % confidence)${more}`;
  }
  const chance = chanceToShow(rate, runs);
  const more = chance < CONFIDENCE && runs < triesFor(rate) ? `; to be surer, use --tries ${triesFor(rate)}` : '';
  const percent = Math.min(99, Math.floor(100 * chance));
  return `it failed in ${rate.same} of ${plural(rate.tries, 'run')} before, so ${tries} would show an unfixed bug ${percent} % of the time${more}`;
}
