/**
 * Enforces the time budget of a hunt (a search through many seeds). No job starts after the budget, and all that still
 * run at the cutoff, a grace period later, are aborted. Such a job counts only for a failure that it has seen. But one
 * that is waiting for the store may be about to show a hang, so seeds.ts counts it as unknown.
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
  /** Whether a job goes on after this cutoff, as it may hang or is checking a failure. Default: none does. */
  mayGoOn?(job: Job, ranMs: number, hasFailure: boolean): boolean;
  /** Returns what counts for a job that was aborted after so long, and has no result. */
  onStopped(job: Job, ranMs: number): readonly TrialSummary[];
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
    let ranMs = 0;
    const cutOff = (): void => {
      ranMs = performance.now() - startedAt;
      if (!options.mayGoOn?.(job, ranMs, hasFailure)) stop.abort();
    };
    running.add(cutOff);
    const trials = await executor.run(job, { signal: stop.signal, closing, onTaken, onFailure });
    running.delete(cutOff);
    return trials.length === 0 && cutoff.aborted && !signal.aborted ? options.onStopped(job, ranMs) : trials;
  }
  return { capacity: () => (cutoff.aborted ? 0 : executor.capacity()), run };
}
