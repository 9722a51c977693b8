/** Stops the trials that outlast a hunt's budget, and decides whether the hunt may pass without them. */

import { abortAfter } from '../../runtime/abort-after.ts';
import type { JobExecutor, JobSignals } from '../series.ts';
import type { TrialSummary } from '../summary.ts';

/** A trial may need as long again to stop, and a hunt must end within 15 s of its budget. */
export const GRACE_MS = 7000;
/**
 * A trial that tests something new may be planned to end this long after the budget. If it hangs, it is still overdue
 * at the cutoff.
 */
export const UNTESTED_EXTRA_MS = 2000;
const OVERDUE = { minMs: GRACE_MS - UNTESTED_EXTRA_MS, factor: 1.5 };

/** Aborted when a hunt that begins now must stop whatever it still runs. */
export const cutoffAfter = (budgetMs: number | undefined): AbortSignal =>
  budgetMs === undefined ? new AbortController().signal : abortAfter(budgetMs + GRACE_MS);

export interface Cutoff<Job> {
  readonly cutoff: AbortSignal;
  /** How long the job runs by design. */
  plannedMs(job: Job): number;
  /** The job was no slower than others. */
  onStopped(job: Job): void;
  /**
   * The result of a job that ran far longer beyond its planned time than any other. It may have been about to show an
   * outage or a hang.
   */
  overdue(job: Job, seconds: number): TrialSummary;
}

export function withCutoff<Job>(executor: JobExecutor<Job>, options: Cutoff<Job>): JobExecutor<Job> {
  const { cutoff } = options;
  let longestExtraMs = 0;
  const running = new Set<AbortController>();
  const stopAll = (): void => {
    for (const stop of running) stop.abort();
  };
  cutoff.addEventListener('abort', stopAll);

  async function run(job: Job, { signal, closing }: JobSignals): Promise<readonly TrialSummary[]> {
    // `AbortSignal.any` would leave a reference in `cutoff` for each of millions of seeds.
    const stop = new AbortController();
    signal.addEventListener('abort', () => stop.abort());
    let began = performance.now();
    let stoppedAt: number | undefined;
    stop.signal.addEventListener('abort', () => {
      stoppedAt = performance.now();
    });
    const onTaken = (): void => {
      began = performance.now();
    };
    running.add(stop);
    const trials = await executor.run(job, { signal: stop.signal, closing, onTaken });
    running.delete(stop);
    const extraMs = (stoppedAt ?? performance.now()) - began - options.plannedMs(job);
    if (trials.length > 0) longestExtraMs = Math.max(longestExtraMs, extraMs);
    if (trials.length > 0 || signal.aborted || !cutoff.aborted) return trials;
    if (extraMs > Math.max(OVERDUE.minMs, OVERDUE.factor * longestExtraMs))
      return [options.overdue(job, Math.round(extraMs / 1000))];
    options.onStopped(job);
    return [];
  }
  return { capacity: () => (cutoff.aborted ? 0 : executor.capacity()), run };
}
