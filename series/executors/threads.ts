/**
 * The runner's pool of worker threads, for simulated trials that are not recorded. Threads start on first use and are
 * reused from one series to the next. Their code is in thread-main.ts.
 */

import type { Piscina } from 'piscina';
import { ignoreLateReplies } from '../../checker/porcupine-ts/src/late-replies.ts';
import { because, reasonFor } from '../../history/reasons/reason.ts';
import { compiledPath } from '../../runtime/compiled.ts';
import { replaceEndedThread } from '../../runtime/process/thread-pool.ts';
import { type ImageCache, openImageCache } from '../../trial/images/cache.ts';
import { usesImages } from '../../trial/images/moments.ts';
import { filesOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import type { ThreadTask } from './thread-main.ts';
import type { SummaryExtras } from './unrecorded-run.ts';

/**
 * A runaway thread fails instead of exhausting the machine. The young generation holds several trials, so it is
 * collected less often.
 */
const MEMORY_LIMITS = { maxOldGenerationSizeMb: 2000, maxYoungGenerationSizeMb: 96 };
/** A trial that is no longer wanted may still finish, because ending its thread would throw away the compiled code. */
const STOP_GRACE_MS = 1000;
/** `setTimeout` fires at once if it is given a longer delay. */
const TIMER_MAX_MS = 2 ** 31 - 1;

export class TrialThreadPool {
  readonly count: number;
  /** The `onTaken` of each trial that has not ended. The first `count` have a thread, and the others wait in turn. */
  readonly #underWay: (() => void)[] = [];
  #pool: Promise<Piscina> | null = null;
  #images: ReturnType<typeof openImageCache> | undefined;
  readonly #onPreflightError: (error: string) => void;

  constructor(count: number, onPreflightError: (error: string) => void = () => {}) {
    this.#onPreflightError = onPreflightError;
    this.count = count;
  }

  /** A trial whose thread crashes or hangs is broken. Resolves to null if it was stopped without a failure. */
  async run(
    spec: CompleteSpec,
    limitMs: number,
    signal: AbortSignal | undefined,
    {
      withExecution,
      examines,
      preflight,
      onTaken = () => {},
    }: SummaryExtras & Pick<ThreadTask, 'preflight'> & { readonly onTaken?: (() => void) | undefined } = {},
  ): Promise<TrialSummary | null> {
    const filename = compiledPath('trial-thread.mjs');
    const options = {
      filename,
      name: 'simulate',
      minThreads: 0,
      maxThreads: this.count,
      idleTimeout: 60_000,
      resourceLimits: MEMORY_LIMITS,
    };
    this.#pool ??= import('piscina').then(({ Piscina }) =>
      new Piscina(options)
        .on('error', ignoreLateReplies)
        .on('message', (message) => message?.preflightError && this.#onPreflightError(message.preflightError)),
    );
    const mayReadStack = examines && worldKindOf(spec) === 'servers';
    const hasFailed = mayReadStack ? new Uint8Array(new SharedArrayBuffer(1)) : undefined;
    const task: ThreadTask = {
      spec: JSON.stringify(spec),
      files: filesOf(spec),
      withExecution,
      examines,
      preflight,
      hasFailed,
    };
    if (usesImages(spec)) this.#images ??= openImageCache();
    const termination = new AbortController();
    const timers = [setTimeout(() => termination.abort(), Math.min(limitMs, TIMER_MAX_MS))];
    const stop = (): void => void timers.push(setTimeout(() => termination.abort(), STOP_GRACE_MS));
    signal?.addEventListener('abort', stop);
    this.#underWay.push(onTaken);
    if (this.#underWay.length <= this.count) onTaken();
    try {
      const [pool, images] = await Promise.all([this.#pool, this.findImages(spec)]);
      return signal?.aborted ? null : await pool.run({ ...task, images }, { signal: termination.signal });
    } catch (error) {
      this.#pool.then(replaceEndedThread, () => {});
      if (signal?.aborted)
        return hasFailed?.[0] ? summarizeWithoutVerdict(spec, 'unknown', because('failure-unidentified')) : null;
      const hung = because('item-hung', { why: `its time of ${Math.round(limitMs / 1000)} s was over` });
      return summarizeWithoutVerdict(spec, 'broken', termination.signal.aborted ? hung : reasonFor(error));
    } finally {
      const position = this.#underWay.indexOf(onTaken);
      this.#underWay.splice(position, 1);
      if (position < this.count) this.#underWay[this.count - 1]?.();
      signal?.removeEventListener('abort', stop);
      for (const timer of timers) clearTimeout(timer);
    }
  }

  /** The cache of the threads' images, if it may have one for this trial. */
  async findImages(spec: CompleteSpec): Promise<ImageCache | undefined> {
    return this.#images && usesImages(spec) ? (await this.#images)?.cache : undefined;
  }

  async close(): Promise<void> {
    await (await this.#pool)?.destroy();
    (await this.#images)?.close();
  }
}
