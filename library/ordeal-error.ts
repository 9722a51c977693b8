/** Thrown when a check or a trial does not pass. Carries a one-sentence explanation and the path of the report. */

import type { Verdict } from '../checker/verdict.ts';
import type { TrialOutcome } from '../history/trial-records.ts';

export class OrdealError extends Error {
  override readonly name = 'OrdealError';
  /** Usually `'violation'`, but `'unknown'`, `'vacuous'` and `'broken'` also fail. */
  readonly outcome: Exclude<TrialOutcome, 'pass'>;
  /** What the checker found, as data. */
  readonly verdict: Verdict;
  /** Path of the HTML page; null if none could be written. */
  readonly report: string | null;

  constructor(sentence: string, verdict: Verdict, outcome: Exclude<TrialOutcome, 'pass'>, report: string | null) {
    super(report === null ? sentence : `${sentence}\nReport: ${report}`);
    this.outcome = outcome;
    this.verdict = verdict;
    this.report = report;
  }
}
