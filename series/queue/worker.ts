/** A worker serves one run at a time, until it is told to stop. */

import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Job, WaitingError, Worker } from 'bullmq';
import { z } from 'zod';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import { BEAT_MS, Board, PREFIX } from './board.ts';
import { type Connection, connectQueue, LIMITS, type QueueOptions } from './connection.ts';
import { differenceOf, type Identity, identitySchema, ownIdentity } from './identity.ts';
import { withLease } from './lease.ts';
import { decode, encode } from './payload.ts';

/** The worker's side of a hunt or a night. */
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

/** Losing a machine is not the job's fault. */
const STALLS = { maxStalledCount: 10, runRetryDelay: 1000 };
const STOP_MS = 15_000;
const offerSchema = z.object({ identity: identitySchema, work: z.unknown(), isExclusive: z.boolean().optional() });

export async function work(options: WorkerOptions): Promise<void> {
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
  readonly #loaded: Identity;
  readonly #connection: Connection;
  readonly #board: Board;
  readonly #options: WorkerOptions;
  readonly #performing = new Set<Promise<unknown>>();

  constructor(connection: Connection, options: WorkerOptions) {
    this.#connection = connection;
    this.#board = new Board(connection.redis);
    this.#options = options;
    this.#loaded = ownIdentity(options.files);
  }

  async serveAll(): Promise<void> {
    const { signal, tell } = this.#options;
    const refusals = new Map<string, string>();
    tell(`worker ${this.#name} is waiting for work`);
    while (!signal.aborted) {
      const offers = await this.#board.offers();
      for (const run of refusals.keys()) if (!offers.has(run)) refusals.delete(run);
      for (const [run, offer] of offers) {
        const refusal = refusals.get(run) ?? (await this.#serve(run, offer));
        if (refusal === null) break;
        if (!refusals.has(run)) tell(`refused: ${refusal}`);
        refusals.set(run, refusal);
        await this.#board.answer(run, this.#name, { capacity: 0, refusal });
      }
      await sleep(BEAT_MS);
    }
  }

  /** Works on a run until it ends. Returns the reason if it refuses. */
  async #serve(run: string, offer: string): Promise<string | null> {
    const { signal, accept, tell } = this.#options;
    const over = new AbortController();
    setMaxListeners(0, over.signal);
    let assignment: Assignment | undefined;
    const answer = async (): Promise<void> => {
      const capacity = assignment?.capacity() ?? 0;
      if (!(await this.#board.answer(run, this.#name, { capacity, refusal: null }).catch(() => false))) over.abort();
    };
    const stop = (): void => over.abort();
    signal.addEventListener('abort', stop);
    const timer = setInterval(() => this.#connection.outage === null && void answer(), BEAT_MS);
    try {
      const { identity, work, isExclusive = false } = decode('offer', offer, offerSchema);
      this.#expectSameCode(identity);
      assignment = await accept(work, over.signal);
      await answer();
      if (over.signal.aborted || signal.aborted) return null;
      tell(`joined ${assignment.title}`);
      tell(`left ${assignment.title}; jobs done: ${await this.#takeJobs(run, assignment, isExclusive, over.signal)}`);
      return null;
    } catch (error) {
      return over.signal.aborted ? null : messageOf(error).slice(0, 2000);
    } finally {
      clearInterval(timer);
      signal.removeEventListener('abort', stop);
      const closed = Promise.allSettled(this.#performing).then(() => assignment?.close());
      await Promise.all([this.#board.leave(run, this.#name), closed]);
    }
  }

  /** Resolves to null as soon as the run is over, so that its sender need not wait for the trial to stop. */
  #unlessOver(job: Promise<object>, over: AbortSignal): Promise<object | null> {
    return new Promise((resolve, reject) => {
      const giveBack = (): void => resolve(null);
      over.addEventListener('abort', giveBack);
      this.#performing.add(job);
      job.then(resolve, reject).finally(() => {
        over.removeEventListener('abort', giveBack);
        this.#performing.delete(job);
      });
    });
  }

  #expectSameCode(identity: Identity): void {
    const difference = differenceOf(identity, ownIdentity(this.#options.files));
    if (difference !== null) throw new Error(difference);
    if (differenceOf({ ...identity, commit: null }, this.#loaded) !== null)
      throw new Error("the worker's files have changed since it loaded them: restart it");
  }

  async #takeJobs(run: string, assignment: Assignment, isExclusive: boolean, over: AbortSignal): Promise<number> {
    const { redis } = this.#connection;
    const { lockMs, silenceMs } = this.#options.limits ?? LIMITS;
    let done = 0;
    // BullMQ passes a signal only to a function that declares three parameters.
    const process = async (job: Job, token?: string, cancelled?: AbortSignal): Promise<string> => {
      const stop = AbortSignal.any([over, cancelled ?? over]);
      const perform = (signal: AbortSignal) => assignment.run(job.data, signal);
      try {
        stop.throwIfAborted();
        const result = await (isExclusive
          ? withLease(redis, this.#options, stop, perform)
          : this.#unlessOver(perform(stop), over));
        if (result !== null && !stop.aborted) return encode('result', result);
      } catch (error) {
        if (!stop.aborted) throw error;
      }
      // A job that was cut short goes back whole.
      if (!over.aborted) this.#options.tell(`job ${job.id} lost its lock, and will run again`);
      await job.moveToWait(token);
      throw new WaitingError();
    };
    // A wait for jobs must end before it looks like a silent server.
    const times = { lockDuration: lockMs, stalledInterval: Math.ceil(0.3 * lockMs), drainDelay: silenceMs / 2000 };
    const settings = { ...STALLS, ...times, connection: redis, prefix: PREFIX, concurrency: assignment.capacity() };
    const worker: Worker = new Worker(run, process, settings)
      .on('lockRenewalFailed', (ids) => ids.map((id) => worker.cancelJob(id)))
      .on('error', () => {})
      .on('completed', () => done++)
      .on('failed', (job, error) => this.#options.tell(`job ${job?.id} failed: ${error.message}`));
    while (!over.aborted) {
      worker.concurrency = assignment.capacity();
      await sleep(BEAT_MS, null, { signal: over }).catch(() => {});
    }
    await worker.close(this.#connection.outage !== null);
    return done;
  }
}
