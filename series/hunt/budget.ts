/**
 * Enforces the time budget of a hunt (a search through many seeds). No job starts after the budget, and those that
 * still run at the cutoff, a grace period later, are aborted. An aborted job is normally left out of the result. But
 * one that had overrun far more than any finished job may hide a hang, so it is reported as overdue and keeps the hunt
 * from passing.
 */

import { abortAfter } from '../../runtime/abort-after.ts';
import type { JobExecutor, JobSignals } from '../series.ts';
import type { TrialSummary } from '../summary.ts';

/**
 * The time from the end of the budget to the cutoff. A trial may need as long again to stop, and a hunt must end within
 * 15 s of its budget.
 */
export const GRACE_MS = 7000;
/**
 * A trial that tests something new may be planned to end this long after the budget. If it hangs, it is still overdue
 * at the cutoff.
 */
export const UNTESTED_EXTRA_MS = 2000;
/** A job is overdue if its overrun exceeds both `minMs` and `factor` times the longest overrun of a finished job. */
const OVERDUE = { minMs: GRACE_MS - UNTESTED_EXTRA_MS, factor: 1.5 };

/** Aborted when a hunt that begins now must stop whatever it still runs. */
export const createCutoffSignal = (budgetMs: number | undefined): AbortSignal =>
  budgetMs === undefined ? new AbortController().signal : abortAfter(budgetMs + GRACE_MS);

export interface CutoffOptions<Job> {
  readonly cutoff: AbortSignal;
  /** How long the job runs by design. */
  plannedMs(job: Job): number;
  /** Called for a job that was aborted at the cutoff, and was not overdue. */
  onStopped(job: Job): void;
  /**
   * The result of a job that ran far longer beyond its planned time than any other. It may have been about to show an
   * outage or a hang.
   */
  overdue(job: Job, seconds: number): TrialSummary;
}

export function withCutoff<Job>(executor: JobExecutor<Job>, options: CutoffOptions<Job>): JobExecutor<Job> {
  const { cutoff } = options;
  let longestOverrunMs = 0;
  const running = new Set<AbortController>();
  const stopAll = (): void => {
    for (const stop of running) stop.abort();
  };
  cutoff.addEventListener('abort', stopAll);

  async function run(job: Job, { signal, closing, ...given }: JobSignals): Promise<readonly TrialSummary[]> {
    // `AbortSignal.any` would leave a reference in `cutoff` for each of millions of seeds.
    const stop = new AbortController();
    signal.addEventListener('abort', () => stop.abort());
    let startedAt = performance.now();
    let stoppedAt: number | undefined;
    stop.signal.addEventListener('abort', () => {
      stoppedAt = performance.now();
    });
    const onTaken = (): void => {
      startedAt = performance.now();
      given.onTaken?.();
    };
    running.add(stop);
    const trials = await executor.run(job, { signal: stop.signal, closing, onTaken });
    running.delete(stop);
    const overrunMs = (stoppedAt ?? performance.now()) - startedAt - options.plannedMs(job);
    if (trials.length > 0) longestOverrunMs = Math.max(longestOverrunMs, overrunMs);
    if (trials.length > 0 || signal.aborted || !cutoff.aborted) return trials;
    if (overrunMs > Math.max(OVERDUE.minMs, OVERDUE.factor * longestOverrunMs))
      return [options.overdue(job, Math.round(overrunMs / 1000))];
    options.onStopped(job);
    return [];
  }
  return { capacity: () => (cutoff.aborted ? 0 : executor.capacity()), run };
}
