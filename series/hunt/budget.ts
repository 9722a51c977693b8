/**
 * Enforces the time budget of a hunt (a search through many seeds). No job starts after the budget, and those that
 * still run at the cutoff, a grace period later, are aborted and do not count. But a job that is waiting for the store
 * may be about to show a hang. It is left to its own deadline, because only that tells a hang from a slow store.
 * Nor is a job aborted while it checks a failure that it has seen.
 */

import { abortAfter } from '../../runtime/abort-after.ts';
import type { JobExecutor, JobSignals } from '../series.ts';
import type { TrialSummary } from '../summary.ts';

/**
 * The time from the end of the budget to the cutoff. A trial may need as long again to stop, and a hunt must end within
 * 15 s of its budget.
 */
export const GRACE_MS = 7000;
/** A trial that tests something new may be planned to end this long after the budget. */
export const UNTESTED_EXTRA_MS = 2000;

/** Aborted when a hunt that begins now must stop whatever it still runs. */
export const createCutoffSignal = (budgetMs: number | undefined): AbortSignal =>
  budgetMs === undefined ? new AbortController().signal : abortAfter(budgetMs + GRACE_MS);

export interface CutoffOptions<Job> {
  readonly cutoff: AbortSignal;
  /** Whether a job that has run for so long at the cutoff goes on to its own end. */
  mustFinish(job: Job, ranMs: number): boolean;
  /** Called for a job that was aborted at the cutoff, and had shown no failure. */
  onStopped(job: Job): void;
}

export function withCutoff<Job>(executor: JobExecutor<Job>, options: CutoffOptions<Job>): JobExecutor<Job> {
  const { cutoff } = options;
  // A listener for each job would exceed the limit of listeners, and `AbortSignal.any` would leave a reference in
  // `cutoff` for each of millions of seeds.
  const running = new Set<() => void>();
  cutoff.addEventListener('abort', () => {
    for (const cutOff of running) cutOff();
  });

  async function run(job: Job, { signal, closing, ...given }: JobSignals): Promise<readonly TrialSummary[]> {
    const stop = new AbortController();
    signal.addEventListener('abort', () => stop.abort());
    let startedAt = performance.now();
    const onTaken = (): void => {
      startedAt = performance.now();
      given.onTaken?.();
    };
    let hasFailure = false;
    const onFailure = (): void => {
      hasFailure = true;
      given.onFailure?.();
    };
    const cutOff = (): void => {
      if (!hasFailure && !options.mustFinish(job, performance.now() - startedAt)) stop.abort();
    };
    running.add(cutOff);
    const trials = await executor.run(job, { signal: stop.signal, closing, onTaken, onFailure });
    running.delete(cutOff);
    if (trials.length === 0 && cutoff.aborted && !signal.aborted) options.onStopped(job);
    return trials;
  }
  return { capacity: () => (cutoff.aborted ? 0 : executor.capacity()), run };
}
