/**
 * The main loop of a queue worker. It polls Redis for offered runs (hunts or nightly runs; see board.ts), checks that
 * it has the same code as the sender, and takes that run's BullMQ jobs until the offer is withdrawn. It serves one run
 * at a time, until it is told to stop. A job that is cut short returns to the queue.
 */

import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Job, WaitingError, Worker } from 'bullmq';
import { z } from 'zod';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import { HEARTBEAT_MS, KEY_PREFIX, OfferBoard } from './board.ts';
import { connectQueue, LIMITS, type QueueConnection, type QueueOptions } from './connection.ts';
import { type CodeIdentity, computeCodeIdentity, identitySchema, whyIncompatible } from './identity.ts';
import { withLease } from './lease.ts';
import { decodePayload, encodePayload } from './payload.ts';

/** The worker's side of a hunt or a nightly run. */
export interface Assignment {
  readonly title: string;
  /** How many jobs to take at once at present. */
  capacity(): number;
  /** Settles only once the trial has ended, at most 7 s after `signal` is aborted. */
  run(job: unknown, signal: AbortSignal): Promise<object>;
  close(): Promise<void>;
}

export interface WorkerOptions extends QueueOptions {
  /** The user's files that jobs may use. */
  readonly files: readonly UserFileRecord[];
  readonly signal: AbortSignal;
  /** Prepares for the offered work. Throws to refuse it. */
  readonly accept: (work: unknown, signal: AbortSignal) => Promise<Assignment>;
}

/** A job may stall many times, because losing a machine is not the job's fault. */
const STALL_SETTINGS = { maxStalledCount: 10, runRetryDelay: 1000 };
const STOP_MS = 15_000;
const offerSchema = z.object({ identity: identitySchema, work: z.unknown(), isExclusive: z.boolean().optional() });

export async function runWorker(options: WorkerOptions): Promise<void> {
  const { signal } = options;
  const connection = await connectQueue(options);
  const working = new QueueWorker(connection, options).serveAll();
  try {
    await Promise.race([working, new Promise((resolve) => signal.addEventListener('abort', resolve))]);
    await withTimeout(working, STOP_MS, 'stopped without Redis; other workers will take over the unfinished jobs');
  } finally {
    connection.redis.disconnect();
  }
}

class QueueWorker {
  readonly #name = `${hostname()}-${randomBytes(3).toString('hex')}`;
  readonly #identityAtStart: CodeIdentity;
  readonly #connection: QueueConnection;
  readonly #board: OfferBoard;
  readonly #options: WorkerOptions;
  readonly #activeJobs = new Set<Promise<unknown>>();

  constructor(connection: QueueConnection, options: WorkerOptions) {
    this.#connection = connection;
    this.#board = new OfferBoard(connection.redis);
    this.#options = options;
    this.#identityAtStart = computeCodeIdentity(options.files);
  }

  async serveAll(): Promise<void> {
    const { signal, notify } = this.#options;
    const refusals = new Map<string, string>();
    notify(`worker ${this.#name} is waiting for work`);
    while (!signal.aborted) {
      const offers = await this.#board.offers();
      for (const run of refusals.keys()) if (!offers.has(run)) refusals.delete(run);
      for (const [run, offer] of offers) {
        const refusal = refusals.get(run) ?? (await this.#serve(run, offer));
        if (refusal === null) break;
        if (!refusals.has(run)) notify(`refused: ${refusal}`);
        refusals.set(run, refusal);
        await this.#board.answer(run, this.#name, { capacity: 0, refusal });
      }
      await sleep(HEARTBEAT_MS);
    }
  }

  /** Works on a run until it ends. Returns the reason if it refuses. */
  async #serve(run: string, offer: string): Promise<string | null> {
    const { signal, accept, notify } = this.#options;
    const runEnded = new AbortController();
    setMaxListeners(0, runEnded.signal);
    let assignment: Assignment | undefined;
    const sendHeartbeat = async (): Promise<void> => {
      const capacity = assignment?.capacity() ?? 0;
      if (!(await this.#board.answer(run, this.#name, { capacity, refusal: null }).catch(() => false)))
        runEnded.abort();
    };
    const stop = (): void => runEnded.abort();
    signal.addEventListener('abort', stop);
    const timer = setInterval(() => this.#connection.outage === null && void sendHeartbeat(), HEARTBEAT_MS);
    try {
      const { identity, work, isExclusive = false } = decodePayload('offer', offer, offerSchema);
      this.#requireSameCode(identity);
      assignment = await accept(work, runEnded.signal);
      await sendHeartbeat();
      if (runEnded.signal.aborted || signal.aborted) return null;
      notify(`joined ${assignment.title}`);
      notify(
        `left ${assignment.title}; jobs done: ${await this.#takeJobs(run, assignment, isExclusive, runEnded.signal)}`,
      );
      return null;
    } catch (error) {
      return runEnded.signal.aborted ? null : messageOf(error).slice(0, 2000);
    } finally {
      clearInterval(timer);
      signal.removeEventListener('abort', stop);
      const closed = Promise.allSettled(this.#activeJobs).then(() => assignment?.close());
      await Promise.all([this.#board.leave(run, this.#name), closed]);
    }
  }

  /** Resolves to null as soon as the run is over, so that its sender need not wait for the trial to stop. */
  #raceWithRunEnd(job: Promise<object>, runEnded: AbortSignal): Promise<object | null> {
    return new Promise((resolve, reject) => {
      const abandon = (): void => resolve(null);
      runEnded.addEventListener('abort', abandon);
      this.#activeJobs.add(job);
      job.then(resolve, reject).finally(() => {
        runEnded.removeEventListener('abort', abandon);
        this.#activeJobs.delete(job);
      });
    });
  }

  #requireSameCode(identity: CodeIdentity): void {
    const difference = whyIncompatible(identity, computeCodeIdentity(this.#options.files));
    if (difference !== null) throw new Error(difference);
    if (whyIncompatible({ ...identity, commit: null }, this.#identityAtStart) !== null)
      throw new Error("the worker's files have changed since it loaded them: restart it");
  }

  async #takeJobs(run: string, assignment: Assignment, isExclusive: boolean, runEnded: AbortSignal): Promise<number> {
    const { redis } = this.#connection;
    const { lockMs, silenceMs } = this.#options.limits ?? LIMITS;
    let done = 0;
    const attempts = new Map<Job['id'], AbortController>();
    const cancel = (id: Job['id']): void => attempts.get(id)?.abort();
    const processJob = async (job: Job, token?: string): Promise<string> => {
      // A job that lost its lock can come back here before a renewal has failed. BullMQ then forgets the earlier
      // attempt, and would never cancel it.
      cancel(job.id);
      const attempt = new AbortController();
      attempts.set(job.id, attempt);
      const stop = AbortSignal.any([runEnded, attempt.signal]);
      const perform = (signal: AbortSignal) => assignment.run(job.data, signal);
      try {
        stop.throwIfAborted();
        const result = await (isExclusive
          ? withLease(redis, this.#options, stop, perform)
          : this.#raceWithRunEnd(perform(stop), runEnded));
        if (result !== null && !stop.aborted) return encodePayload('result', result);
      } catch (error) {
        if (!stop.aborted) throw error;
      } finally {
        if (attempts.get(job.id) === attempt) attempts.delete(job.id);
      }
      // Discard any partial result, and return the job to the queue.
      if (!runEnded.aborted) this.#options.notify(`job ${job.id} lost its lock, and will run again`);
      await job.moveToWait(token);
      throw new WaitingError();
    };
    // A blocking wait for jobs (`drainDelay`, in seconds) lasts half of the time after which Redis counts as
    // unavailable.
    const times = { lockDuration: lockMs, stalledInterval: Math.ceil(0.3 * lockMs), drainDelay: silenceMs / 2000 };
    const settings = {
      ...STALL_SETTINGS,
      ...times,
      connection: redis,
      prefix: KEY_PREFIX,
      concurrency: assignment.capacity(),
    };
    const worker = new Worker(run, processJob, settings)
      .on('lockRenewalFailed', (ids) => ids.forEach(cancel))
      .on('error', () => {})
      .on('completed', () => done++)
      .on('failed', (job, error) => this.#options.notify(`job ${job?.id} failed: ${error.message}`));
    while (!runEnded.aborted) {
      worker.concurrency = assignment.capacity();
      await sleep(HEARTBEAT_MS, null, { signal: runEnded }).catch(() => {});
    }
    await worker.close(this.#connection.outage !== null);
    return done;
  }
}
