/** Maps outcomes to exit codes. Shared by the CLI, the nightly run and CI. */

import type { TrialOutcome } from './trial-records.ts';

export const EXIT_USAGE = 64;
export const EXIT_INTERRUPTED = 130;

/** Returns 0 for pass, 1 for violation, 2 for unknown, 3 for vacuous and 4 for broken. */
export function exitCodeOf(outcome: TrialOutcome): number {
  switch (outcome) {
    case 'pass':
      return 0;
    case 'violation':
      return 1;
    case 'unknown':
      return 2;
    case 'vacuous':
      return 3;
    case 'broken':
      return 4;
  }
}

/** The worst of several outcomes: violation, then broken, unknown, vacuous, pass. An empty list is vacuous. */
export function worstOf(outcomes: readonly TrialOutcome[]): TrialOutcome {
  const byUrgency: readonly TrialOutcome[] = ['violation', 'broken', 'unknown', 'vacuous', 'pass'];
  return byUrgency.find((outcome) => outcomes.includes(outcome)) ?? 'vacuous';
}
