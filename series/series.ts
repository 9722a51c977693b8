/**
 * The scheduling loop of a series: many trials that get one outcome together, such as a hunt or the reruns of a
 * failure. It keeps an executor (this machine or a queue) supplied with jobs, and adds their trials to a tally.
 *
 * Jobs are numbered as they start. With `inOrder`, results wait in a reorder buffer until all earlier jobs are tallied,
 * and a trial that ends the series aborts only the later jobs. So the lowest failing seed wins, whichever finishes
 * first.
 */

import { setMaxListeners } from 'node:events';
import { isCounted } from './purposes.ts';
import type { TrialSummary } from './summary.ts';
import type { Tally } from './tally.ts';

export interface JobSignals {
  /** Ends the job now. */
  readonly signal: AbortSignal;
  /** Once this is aborted, a job that is still waiting does not begin. */
  readonly closing: AbortSignal;
  /** Called when a thread or a queue's worker takes the job, which may have had to wait. */
  readonly onTaken?: () => void;
  /** Called when the job has seen a failure, and goes on to check it. A handover to processes then waits for it. */
  readonly onFailure?: () => void;
}

/** A job is one trial on this machine, or a batch of seeds on a queue. */
export interface JobExecutor<Job> {
  /** How many jobs should be under way at present. */
  capacity(): number;
  /** Resolves to the trials that came to an end, whatever they ran for. */
  run(job: Job, signals: JobSignals): Promise<readonly TrialSummary[]>;
}

/** Work on the tally's trials that goes on beside the series, such as storing its violations. */
export interface FollowUp {
  /** How many trials wait for it. Meanwhile the series begins fewer jobs, and ends only with its budget. */
  readonly backlog: number;
  /** The series ends once this is false. */
  readonly wantsMore: boolean;
  /** Does only what cannot wait: it puts new failures into the list, so that a kill does not lose them. */
  listNew(): void;
  catchUp(): Promise<void>;
}

export interface SeriesOptions {
  readonly tally: Tally;
  readonly followUp?: FollowUp | undefined;
  /** So many jobs run even while the follow-up is behind. */
  readonly jobsMin?: number;
  /** The series ends at the first trial for which this holds. */
  readonly endsAt?: (trial: TrialSummary) => boolean;
  /** The series gives up once this holds, for example because every trial so far was broken. */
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

const POLL_INTERVAL_MS = 250;

/** `jobs` is read only when there is room for one more, so it may depend on the tally. */
export async function runSeries<Job>(
  jobs: Iterable<Job>,
  executor: JobExecutor<Job>,
  options: SeriesOptions,
): Promise<Tally> {
  const { tally, endsAt = () => false, inOrder = false, signal, followUp } = options;
  const deadline = performance.now() + (options.budgetMs ?? Number.POSITIVE_INFINITY);
  const pendingJobs = jobs[Symbol.iterator]();
  const running = new Map<number, AbortController>();
  const reorderBuffer = new Map<number, readonly TrialSummary[]>();
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  let nextToStart = 0;
  let nextToTally = 0;
  let lastWanted = Number.POSITIVE_INFINITY;

  // Aborts all jobs with a higher number, and starts no more. With -1, it aborts every job.
  const endAfter = (jobNumber: number): void => {
    lastWanted = Math.min(lastWanted, jobNumber);
    for (const [other, stop] of running) if (other > jobNumber) stop.abort();
  };
  const tallyTrials = (trials: readonly TrialSummary[]): void => {
    for (const trial of trials) {
      tally.add(trial);
      if (isCounted(trial)) options.onTrial?.(trial);
    }
    if (!options.isHopeless?.(tally)) return;
    tally.gaveUp = true;
    endAfter(-1);
  };
  const onJobFinished = (jobNumber: number, trials: readonly TrialSummary[]): void => {
    running.delete(jobNumber);
    if (inOrder) reorderBuffer.set(jobNumber, trials);
    else tallyTrials(trials);
    const endIndex = trials.findIndex((trial) => isCounted(trial) && endsAt(trial));
    if (endIndex >= 0 && inOrder) reorderBuffer.set(jobNumber, trials.slice(0, endIndex + 1));
    if (endIndex >= 0) endAfter(inOrder ? jobNumber : -1);
    for (; reorderBuffer.has(nextToTally) && nextToTally <= lastWanted; reorderBuffer.delete(nextToTally++))
      tallyTrials(reorderBuffer.get(nextToTally) ?? []);
  };

  // Half of the capacity is for jobs that only wait their turn, and would hold up each run of the follow-up.
  const countSlots = (): number => {
    const capacity = executor.capacity();
    if (!followUp?.backlog) return capacity;
    return Math.max(Math.floor(capacity / 2) - followUp.backlog, Math.min(capacity, options.jobsMin ?? 0));
  };

  let wake = (): void => {};
  const timer = setInterval(() => wake(), POLL_INTERVAL_MS);
  try {
    await new Promise<void>((resolve, reject) => {
      const followUpAndWake = (): void => {
        followUp?.catchUp().then(() => wake(), reject);
        wake();
      };
      const dispatchJobs = (): void => {
        if (performance.now() >= deadline || signal?.aborted) closing.abort();
        if (signal?.aborted) for (const stop of running.values()) stop.abort();
        if (followUp?.wantsMore === false) endAfter(-1);
        while (nextToStart <= lastWanted && !closing.signal.aborted && running.size < countSlots()) {
          if (options.onlyNeeded && running.size + reorderBuffer.size >= tally.missing) break;
          const { done, value: job } = pendingJobs.next();
          if (done) break;
          const jobNumber = nextToStart++;
          const stop = new AbortController();
          running.set(jobNumber, stop);
          executor
            .run(job, { signal: stop.signal, closing: closing.signal })
            .then((trials) => onJobFinished(jobNumber, trials))
            .then(followUpAndWake, reject);
        }
        if (running.size === 0 && (!followUp?.backlog || closing.signal.aborted)) resolve();
      };
      wake = () => {
        try {
          dispatchJobs();
          options.onProgress?.();
        } catch (error) {
          reject(error);
        }
      };
      followUpAndWake();
    });
  } finally {
    clearInterval(timer);
    wake = () => {};
    endAfter(-1);
  }
  // The series ended while these were still in the reorder buffer. A violation among them must not be lost.
  const uncounted = [...reorderBuffer].sort(([a], [b]) => a - b).flatMap(([, trials]) => trials);
  for (const trial of uncounted.filter(isCounted)) tally.addSurplus(trial);
  tally.interrupted ||= signal?.aborted ?? false;
  return tally;
}
