/** Hands out the jobs of a series, as many at once as its executor takes, and counts their trials in a tally. */

import { setMaxListeners } from 'node:events';
import { isCounted } from './purposes.ts';
import type { TrialSummary } from './summary.ts';
import type { Tally } from './tally.ts';

export interface JobSignals {
  /** Ends the job now. */
  readonly signal: AbortSignal;
  /** Once this is aborted, a job that is still waiting does not begin. */
  readonly closing: AbortSignal;
  /** A queue calls this when a worker takes the job. */
  readonly onTaken?: () => void;
}

/** A job is one trial on this machine, or a batch of seeds on a queue. */
export interface Executor<Job> {
  /** How many jobs should be under way at present. */
  capacity(): number;
  /** Resolves to the trials that came to an end, whatever they ran for. */
  run(job: Job, signals: JobSignals): Promise<readonly TrialSummary[]>;
}

export interface SeriesOptions {
  readonly tally: Tally;
  /** The series ends at the first trial for which this holds. */
  readonly endsAt?: (trial: TrialSummary) => boolean;
  /** The series ends once this holds of the trials that it has counted. */
  readonly isHopeless?: ((tally: Tally) => boolean) | undefined;
  /**
   * Counts the trials in the order of their jobs, so that the result does not depend on which core or machine was
   * fastest.
   */
  readonly inOrder?: boolean;
  /** Begins no more jobs than the tally still needs. */
  readonly onlyNeeded?: boolean;
  /** No job begins after this time. */
  readonly budgetMs?: number | null;
  /** Interrupts the series, which then cannot pass. */
  readonly signal?: AbortSignal | undefined;
  readonly onTrial?: (trial: TrialSummary) => void;
  /** Called after each job, and a few times a second. */
  readonly onProgress?: (() => void) | undefined;
}

const LOOK_EVERY_MS = 250;

/** `jobs` is read only when there is room for one more, so it may depend on the tally. */
export async function runSeries<Job>(
  jobs: Iterable<Job>,
  executor: Executor<Job>,
  options: SeriesOptions,
): Promise<Tally> {
  const { tally, endsAt = () => false, inOrder = false, signal } = options;
  const deadline = performance.now() + (options.budgetMs ?? Number.POSITIVE_INFINITY);
  const waiting = jobs[Symbol.iterator]();
  const running = new Map<number, AbortController>();
  const early = new Map<number, readonly TrialSummary[]>();
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  let begun = 0;
  let due = 0;
  let last = Number.POSITIVE_INFINITY;

  const endAfter = (number: number): void => {
    last = Math.min(last, number);
    for (const [other, stop] of running) if (other > number) stop.abort();
  };
  const count = (trials: readonly TrialSummary[]): void => {
    for (const trial of trials) {
      tally.add(trial);
      if (isCounted(trial)) options.onTrial?.(trial);
    }
    if (!options.isHopeless?.(tally)) return;
    tally.gaveUp = true;
    endAfter(-1);
  };
  const take = (number: number, trials: readonly TrialSummary[]): void => {
    running.delete(number);
    if (inOrder) early.set(number, trials);
    else count(trials);
    const end = trials.findIndex((trial) => isCounted(trial) && endsAt(trial));
    if (end >= 0 && inOrder) early.set(number, trials.slice(0, end + 1));
    if (end >= 0) endAfter(inOrder ? number : -1);
    for (; early.has(due) && due <= last; early.delete(due++)) count(early.get(due) ?? []);
  };

  let wake = (): void => {};
  const timer = setInterval(() => wake(), LOOK_EVERY_MS);
  try {
    await new Promise<void>((resolve, reject) => {
      const handOut = (): void => {
        if (performance.now() >= deadline || signal?.aborted) closing.abort();
        if (signal?.aborted) for (const stop of running.values()) stop.abort();
        while (begun <= last && !closing.signal.aborted && running.size < executor.capacity()) {
          if (options.onlyNeeded && running.size + early.size >= tally.missing) break;
          const { done, value: job } = waiting.next();
          if (done) break;
          const number = begun++;
          const stop = new AbortController();
          running.set(number, stop);
          executor
            .run(job, { signal: stop.signal, closing: closing.signal })
            .then((trials) => take(number, trials))
            .then(() => wake(), reject);
        }
        if (running.size === 0) resolve();
      };
      wake = () => {
        try {
          handOut();
          options.onProgress?.();
        } catch (error) {
          reject(error);
        }
      };
      wake();
    });
  } finally {
    clearInterval(timer);
    wake = () => {};
    endAfter(-1);
  }
  // These ended before their turn, which never came. A violation among them is still final.
  const uncounted = [...early].sort(([a], [b]) => a - b).flatMap(([, trials]) => trials);
  for (const trial of uncounted.filter(isCounted)) tally.addSurplus(trial);
  tally.interrupted ||= signal?.aborted ?? false;
  return tally;
}
