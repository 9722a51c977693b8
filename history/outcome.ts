/** Maps outcomes to exit codes. Shared by the CLI, the nightly run and CI. */

import { OUTCOMES, type TrialOutcome } from './trial-records.ts';

export const EXIT_USAGE = 64;
export const EXIT_INTERRUPTED = 130;

/** Returns 0 for pass, 1 for violation, 2 for unknown, 3 for vacuous and 4 for broken. */
export function exitCodeOf(outcome: TrialOutcome): number {
  return OUTCOMES.indexOf(outcome);
}

export const WORST_FIRST: readonly TrialOutcome[] = ['violation', 'broken', 'unknown', 'vacuous', 'pass'];

/** The worst of several outcomes. An empty list is vacuous. */
export function worstOf(outcomes: readonly TrialOutcome[]): TrialOutcome {
  return WORST_FIRST.find((outcome) => outcomes.includes(outcome)) ?? 'vacuous';
}
