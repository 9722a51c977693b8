/**
 * Runs the slow database operations of background-tasks.ts on one worker thread, with a bounded queue, a timeout and
 * caches.
 */

import { Piscina } from 'piscina';
import { ignoreLateReplies } from '../../checker/porcupine-ts/src/late-replies.ts';
import { StoreError } from '../../history/store/store-error.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { HeadedSentence } from '../../reports/trial/sentence/verdict.ts';
import { compiledPath } from '../../runtime/compiled.ts';
import { replaceEndedThread } from '../../runtime/process/thread-pool.ts';
import type { PrunePlan, PruneRule } from '../../series/prune.ts';
import { Problem } from '../problem.ts';
import type { TrialSeries } from './background-tasks.ts';

const WAITING_MAX = 16;
const TASK_MS_MAX = 60_000;
const HEAP_MB_MAX = 1024;
/** Maximum entries per cache. */
const CACHE_ENTRIES_MAX = 300;

export class BackgroundTasks {
  readonly #resultsFolder: string;
  readonly #pool: Piscina;
  /** Safe to cache: a finished trial's series stay the same, even if it is judged again. */
  readonly #seriesCache = new Map<string, TrialSeries>();
  readonly #sentenceCache = new Map<string, HeadedSentence | null>();

  constructor(resultsFolder: string) {
    this.#resultsFolder = resultsFolder;
    this.#pool = new Piscina({
      filename: compiledPath('background-tasks.mjs'),
      // The thread stays, because loading its code takes several times as long as a usual task.
      minThreads: 1,
      maxThreads: 1,
      maxQueue: WAITING_MAX,
      // A thread that waits with Atomics collects no garbage, and would keep the memory of its largest task.
      atomics: 'disabled',
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
    }).on('error', ignoreLateReplies);
  }

  /** Resolves once the thread has loaded its code. */
  async waitUntilReady(): Promise<void> {
    await this.#run('doNothing', {});
  }

  async packBundle(trial: string): Promise<Uint8Array> {
    return (await this.#run('packTrial', { trial })) as Uint8Array;
  }

  /** Returns the names of the trials that still existed. */
  async deleteTrials(trials: readonly string[]): Promise<string[]> {
    const deleted = (await this.#run('deleteTrials', { trials })) as string[];
    for (const trial of deleted) this.invalidate(trial);
    return deleted;
  }

  async planPrune(rule: PruneRule): Promise<PrunePlan> {
    return (await this.#run('findOldTrials', { rule })) as PrunePlan;
  }

  /** Returns a trial's time series. For a running trial, they cover the time so far. */
  computeTrialSeries({ id, state }: TrialRow): Promise<TrialSeries> {
    const compute = async () => (await this.#run('computeTrialSeries', { trial: id })) as TrialSeries;
    return state === 'finished' ? getOrCompute(this.#seriesCache, id, compute) : compute();
  }

  /** Describes a trial's verdict in one sentence. Returns null if there is no verdict yet. */
  describeVerdict(trial: string): Promise<HeadedSentence | null> {
    return getOrCompute(
      this.#sentenceCache,
      trial,
      async () => (await this.#run('describeVerdict', { trial })) as HeadedSentence | null,
    );
  }

  /** Invalidates the caches after a trial was rejudged or deleted. */
  invalidate(trial: string): void {
    this.#seriesCache.delete(trial);
    this.#sentenceCache.delete(trial);
  }

  async close(): Promise<void> {
    await this.#pool.destroy();
  }

  async #run(name: string, args: object): Promise<unknown> {
    if (this.#pool.queueSize >= WAITING_MAX)
      throw new Problem(503, 'busy', 'too many requests of this kind are waiting: try again later', { retryAfter: 5 });
    const signal = AbortSignal.timeout(TASK_MS_MAX);
    try {
      return await this.#pool.run({ store: this.#resultsFolder, ...args }, { name, signal });
    } catch (error) {
      replaceEndedThread(this.#pool);
      if (signal.aborted)
        throw new Problem(503, 'took-too-long', `this took longer than ${TASK_MS_MAX / 1000} s and was cancelled`);
      if (error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY')
        throw new Problem(503, 'too-large', 'this trial is too large for the service: use the command line');
      throw restoreStoreError(error);
    }
  }
}

/** Restores the StoreError class, which is lost between threads. */
function restoreStoreError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  const { storeErrorCode } = (error.cause ?? {}) as { storeErrorCode?: StoreError['code'] };
  return storeErrorCode === undefined ? error : new StoreError(storeErrorCode, error.message);
}

async function getOrCompute<T>(cache: Map<string, T>, key: string, compute: () => Promise<T>): Promise<T> {
  const cached = cache.get(key);
  if (cached !== undefined) return cached;
  const value = await compute();
  const [oldest] = cache.keys();
  if (cache.size >= CACHE_ENTRIES_MAX && oldest !== undefined) cache.delete(oldest);
  cache.set(key, value);
  return value;
}
