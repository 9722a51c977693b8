/**
 * The coordinator's side of the Redis queue: offers one run (a hunt or a nightly run) to the workers, adds its jobs to
 * a BullMQ queue, and collects their results. A heartbeat renews the offer, reads the workers' answers (board.ts), and
 * reconciles the pending jobs with Redis.
 *
 * A run's name is a hash of its work, job ids are deterministic, and results stay in Redis until the run ends. So a job
 * that ran twice has one result, and repeating an interrupted command resumes it.
 */

import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, QueueEvents } from 'bullmq';
import { pluralize } from '../../runtime/text.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import type { RunExclusively } from '../runner.ts';
import type { JobSignals } from '../series.ts';
import { HEARTBEAT_MS, KEY_PREFIX, OfferBoard, type WorkerAnswer } from './board.ts';
import { connectQueue, LIMITS, type QueueConnection, type QueueOptions } from './connection.ts';
import { computeCodeIdentity } from './identity.ts';
import { withLease } from './lease.ts';
import { encodePayload } from './payload.ts';

export interface SenderOptions extends QueueOptions {
  /** The user's files, which the workers must have too. */
  readonly files: readonly UserFileRecord[];
}

/** An encoded result, or why all attempts failed. Null if nobody did the job. */
export type JobOutcome = { readonly result: unknown } | { readonly problem: string } | null;

/** `signal` ends the job at once, whereas `closing` only cancels it if no worker has taken it. */
interface PendingJob extends JobSignals {
  readonly data: string;
  resolve(end: JobOutcome): void;
  reject(error: unknown): void;
}

const RETRIES = { attempts: 3, backoff: { type: 'exponential', delay: 1000 } };
const REDIS_WAIT_MS = 10_000;
const SHUTDOWN_GRACE_MS = 3000;

export class Sender {
  /** Whether Redis held results of an earlier command. */
  isResumed = false;
  readonly #connection: QueueConnection;
  readonly #options: Required<SenderOptions>;
  readonly #isExclusive: boolean;
  readonly #board: OfferBoard;
  readonly #queue: Queue;
  readonly #events: QueueEvents;
  readonly #offer: string;
  readonly #pending = new Map<string, PendingJob>();
  readonly refusals = new Set<string>();
  readonly #timer = setInterval(() => this.#onHeartbeat(), HEARTBEAT_MS);
  #answers: readonly WorkerAnswer[] = [];
  #workerSeenAt = performance.now();
  #redisRepliedAt = performance.now();
  #reconciledAt = performance.now();
  #renewing: Promise<void> | null = null;

  /** With `isExclusive`, only one job runs at a time, on all workers together. */
  static async open(work: object, options: SenderOptions, isExclusive = false): Promise<Sender> {
    const offer = encodePayload('offer', { identity: computeCodeIdentity(options.files), work, isExclusive });
    const sender = new Sender(await connectQueue(options), offer, options, isExclusive);
    try {
      await withTimeout(sender.#prepare(), 6 * REDIS_WAIT_MS, 'Redis is unavailable');
    } catch (error) {
      await sender.close(false);
      throw createGiveUpError(error);
    }
    return sender;
  }

  private constructor(connection: QueueConnection, offer: string, options: SenderOptions, isExclusive: boolean) {
    const run = createHash('sha256').update(offer).digest('hex').slice(0, 16);
    const shared = { connection: connection.redis, prefix: KEY_PREFIX };
    this.#connection = connection;
    this.#options = { limits: LIMITS, ...options };
    this.#isExclusive = isExclusive;
    this.#board = new OfferBoard(connection.redis);
    this.#offer = offer;
    // A lost connection shows in `status`, and a refused command rejects.
    this.#queue = new Queue(run, { ...shared, defaultJobOptions: RETRIES }).on('error', () => {});
    this.#events = new QueueEvents(run, { ...shared, blockingTimeout: this.#options.limits.silenceMs / 2 })
      .on('error', () => {})
      .on('active', ({ jobId }) => this.#pending.get(jobId)?.onTaken?.())
      .on('completed', ({ jobId, returnvalue }) => this.#pending.get(jobId)?.resolve({ result: returnvalue }));
  }

  /** How many jobs the workers take at once. */
  get capacity(): number {
    return this.#answers.reduce((sum, { capacity }) => sum + capacity, 0);
  }

  /** For the progress line. */
  get status(): string {
    if (this.#connection.outage !== null) return 'waiting for Redis to come back';
    const refused = this.#answers.filter(({ refusal }) => refusal !== null).length;
    const workers = this.#answers.length - refused;
    const others = refused === 0 ? '' : ` (${refused} refused)`;
    return workers === 0
      ? `no worker is there${others}: start \`ordeal worker\``
      : pluralize(workers, 'worker') + others;
  }

  /** Rejects if Redis refuses the job, or if no worker comes for a long time. */
  run(id: string, job: object, signals: JobSignals): Promise<JobOutcome> {
    return new Promise<JobOutcome>((resolve, reject) => {
      const pending = { ...signals, data: encodePayload('job', job), resolve, reject };
      this.#pending.set(id, pending);
      this.#reconcileJob(id, pending).catch((error) => reject(createGiveUpError(error)));
    }).finally(() => {
      this.#pending.delete(id);
      // The caller first gets the chance to stop the next job.
      if (this.#isExclusive) setImmediate(() => this.#reconcileAll().catch((error) => this.#failAll(error)));
    });
  }

  /** Takes the workers' lease for this machine's own trials on an existing cluster, such as those of shrinking. */
  readonly runExclusively: RunExclusively = (signal, run) =>
    withLease(this.#connection.redis, this.#options, signal, run).catch((error) => {
      if (signal.aborted) return null;
      throw error;
    });

  /** Stops the workers. The results so far stay in Redis. */
  async withdraw(): Promise<void> {
    clearInterval(this.#timer);
    await withTimeout(this.#board.withdraw(this.#queue.name), REDIS_WAIT_MS, '').catch(() => {});
  }

  /** Call this only once the results are safely stored. An unfinished run stays in Redis, to be resumed. */
  async close(isFinished: boolean): Promise<void> {
    await this.withdraw();
    const removing = isFinished ? this.#removeRun() : Promise.resolve();
    const reportLeftover = (error: Error): void =>
      this.#options.notify(`the finished work could not be removed from Redis: ${error.message}`);
    if (this.#connection.outage === null)
      await withTimeout(removing, 6 * REDIS_WAIT_MS, 'no answer').catch(reportLeftover);
    else removing.catch(reportLeftover);
    await withTimeout(Promise.all([this.#events.close(), this.#queue.close()]), SHUTDOWN_GRACE_MS, '').catch(() => {});
    this.#connection.redis.disconnect();
  }

  async #prepare(): Promise<void> {
    for (const run of await this.#board.listAbandonedRuns()) {
      const queue = new Queue(run, { connection: this.#connection.redis, prefix: KEY_PREFIX });
      await queue.obliterate({ force: true }).finally(() => queue.close());
      await this.#board.forget(run);
    }
    await this.#events.waitUntilReady();
    const done = await this.#queue.getCompletedCount();
    this.isResumed = done > 0;
    if (this.isResumed) this.#options.notify(`resuming: ${pluralize(done, 'job')} of an earlier command had finished`);
    await this.#renewOffer();
  }

  /** Waits for the workers to leave first, because a BullMQ worker would create some keys again. */
  async #removeRun(): Promise<void> {
    const { name } = this.#queue;
    await this.#renewing;
    for (let ms = 0; ms < REDIS_WAIT_MS; ms += 100) {
      if ([...(await this.#board.answers(name)).values()].every(({ refusal }) => refusal !== null)) break;
      await sleep(100);
    }
    await this.#queue.obliterate({ force: true });
    await this.#board.forget(name);
  }

  #onHeartbeat(): void {
    const now = performance.now();
    const { silenceMs, aloneMs } = this.#options.limits;
    if (now - this.#redisRepliedAt > silenceMs) this.#answers = [];
    if (this.#answers.some(({ refusal }) => refusal === null)) this.#workerSeenAt = now;
    for (const [id, { signal, closing, resolve }] of this.#pending) {
      if (signal.aborted) this.#queue.remove(id).catch(() => {});
      if (signal.aborted || (closing.aborted && now - this.#workerSeenAt > SHUTDOWN_GRACE_MS)) resolve(null);
    }
    if (now - this.#workerSeenAt > aloneMs)
      this.#failAll(`${Math.round(aloneMs / 60_000)} minutes without a worker; ${this.status}`);
    this.#renewing ??= this.#renewOffer()
      .catch((error) => this.#failAll(error))
      .finally(() => {
        this.#renewing = null;
      });
  }

  #failAll(error: unknown): void {
    for (const { reject } of this.#pending.values()) reject(createGiveUpError(error));
  }

  async #renewOffer(): Promise<void> {
    await this.#board.offer(this.#queue.name, this.#offer);
    const answers = await this.#board.answers(this.#queue.name);
    this.#redisRepliedAt = performance.now();
    this.#answers = [...answers.values()];
    for (const [worker, { refusal }] of answers) {
      if (refusal === null || this.refusals.has(refusal)) continue;
      this.refusals.add(refusal);
      this.#options.notify(`worker ${worker} refuses: ${refusal}`);
    }
    const isClosing = [...this.#pending.values()].some(({ closing }) => closing.aborted);
    if (isClosing) await this.#queue.drain(true);
    // Events can be missed, and a restarted Redis may have lost jobs, so the jobs' states are also read.
    if (!isClosing && this.#redisRepliedAt - this.#reconciledAt < this.#options.limits.silenceMs / 2) return;
    this.#reconciledAt = this.#redisRepliedAt;
    await this.#reconcileAll();
  }

  async #reconcileAll(): Promise<void> {
    await Promise.all([...this.#pending].map(([id, pending]) => this.#reconcileJob(id, pending)));
  }

  /** Adds the job unless Redis has it or it must wait its turn, and takes its result if it has ended. */
  async #reconcileJob(id: string, { data, signal, closing, resolve }: PendingJob): Promise<void> {
    const isBehindOlderJob = this.#isExclusive && id !== this.#pending.keys().next().value;
    if (isBehindOlderJob && !closing.aborted) return;
    const job = await this.#queue.getJob(id);
    if (job === undefined && (closing.aborted || signal.aborted)) resolve(null);
    else if (job === undefined) await this.#queue.add('job', data, { jobId: id });
    else if (job.returnvalue) resolve({ result: job.returnvalue });
    else if (job.finishedOn !== undefined) resolve({ problem: String(job.failedReason).slice(0, 2000) });
  }
}

function createGiveUpError(cause: unknown): Error {
  return new Error(`gave up on the queue (${messageOf(cause)}); the same command resumes the work`);
}
