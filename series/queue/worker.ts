/** A worker serves one run at a time, until it is told to stop. */

import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Job, WaitingError, Worker } from 'bullmq';
import type { Redis } from 'ioredis';
import { z } from 'zod';
import { inTime } from '../../runtime/in-time.ts';
import { messageOf } from '../../runtime/user-answers.ts';
import type { GivenFile } from '../../trial/spec/definitions.ts';
import { BEAT_MS, Board, PREFIX } from './board.ts';
import { connectQueue } from './connection.ts';
import { differenceOf, type Identity, identitySchema, ownIdentity } from './identity.ts';
import { decode, encode } from './payload.ts';

/** The worker's side of a hunt or a night. */
export interface Assignment {
  readonly title: string;
  /** How many jobs to take at once at present. */
  capacity(): number;
  run(job: unknown, signal: AbortSignal): Promise<object>;
  close(): Promise<void>;
}

export interface WorkerOptions {
  readonly url: string;
  /** The user's files that jobs may use. */
  readonly files: readonly GivenFile[];
  readonly signal: AbortSignal;
  readonly tell: (text: string) => void;
  /** Prepares for the offered work. Throws to refuse it. */
  readonly accept: (work: unknown, signal: AbortSignal) => Promise<Assignment>;
}

/** Jobs run in other threads and processes, so locks are renewed on time and can be short. Losing a machine is not the job's fault. */
const STALLS = { lockDuration: 10_000, stalledInterval: 3000, maxStalledCount: 10, runRetryDelay: 1000 };
const STOP_MS = 15_000;
const offerSchema = z.object({ identity: identitySchema, work: z.unknown() });

export async function work(options: WorkerOptions): Promise<void> {
  const { signal, tell } = options;
  const redis = await connectQueue(options.url);
  const working = new QueueWorker(redis, options).serveAll();
  redis.on('reconnecting', () => redis.listeners('ready').includes(back) || lost());
  const back = (): void => tell('Redis is back');
  const lost = (): void => {
    tell('the connection to Redis is lost; waiting for it');
    redis.once('ready', back);
  };
  try {
    await Promise.race([working, new Promise((resolve) => signal.addEventListener('abort', resolve))]);
    await inTime(working, STOP_MS, 'stopped without Redis; other workers will take over the unfinished jobs');
  } finally {
    redis.disconnect();
  }
}

class QueueWorker {
  readonly #name = `${hostname()}-${randomBytes(3).toString('hex')}`;
  readonly #loaded: Identity;
  readonly #redis: Redis;
  readonly #board: Board;
  readonly #options: WorkerOptions;

  constructor(redis: Redis, options: WorkerOptions) {
    this.#redis = redis;
    this.#board = new Board(redis);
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
    let assignment: Assignment | undefined;
    const answer = async (): Promise<void> => {
      const capacity = assignment?.capacity() ?? 0;
      if (!(await this.#board.answer(run, this.#name, { capacity, refusal: null }).catch(() => false))) over.abort();
    };
    const stop = (): void => over.abort();
    signal.addEventListener('abort', stop);
    const timer = setInterval(() => this.#redis.status === 'ready' && void answer(), BEAT_MS);
    try {
      assignment = await accept(this.#workOf(offer), over.signal);
      await answer();
      if (over.signal.aborted || signal.aborted) return null;
      tell(`joined ${assignment.title}`);
      tell(`left ${assignment.title}; jobs done: ${await this.#takeJobs(run, assignment, over.signal)}`);
      return null;
    } catch (error) {
      return over.signal.aborted ? null : messageOf(error).slice(0, 2000);
    } finally {
      clearInterval(timer);
      signal.removeEventListener('abort', stop);
      await Promise.all([this.#board.leave(run, this.#name), assignment?.close()]);
    }
  }

  #workOf(offer: string): unknown {
    const { identity, work } = decode('offer', offer, offerSchema);
    const difference = differenceOf(identity, ownIdentity(this.#options.files));
    if (difference !== null) throw new Error(difference);
    if (differenceOf({ ...identity, commit: null }, this.#loaded) !== null)
      throw new Error("the worker's files have changed since it loaded them: restart it");
    return work;
  }

  async #takeJobs(run: string, assignment: Assignment, over: AbortSignal): Promise<number> {
    let done = 0;
    const process = async (job: Job, token?: string, signal: AbortSignal = over): Promise<string> => {
      const result = over.aborted ? null : await assignment.run(job.data, signal);
      if (!over.aborted) return encode('result', result);
      // A job that was cut short goes back whole.
      await job.moveToWait(token);
      throw new WaitingError();
    };
    const settings = { ...STALLS, connection: this.#redis, prefix: PREFIX, concurrency: assignment.capacity() };
    // BullMQ passes a signal only to a function that declares three parameters.
    const worker = new Worker(run, (job, token, signal) => process(job, token, signal), settings)
      .on('error', () => {})
      .on('completed', () => done++)
      .on('failed', (job, error) => this.#options.tell(`job ${job?.id} failed: ${error.message}`));
    while (!over.aborted) {
      worker.concurrency = assignment.capacity();
      await sleep(BEAT_MS, null, { signal: over }).catch(() => {});
    }
    worker.cancelAllJobs();
    await worker.close(this.#redis.status !== 'ready');
    return done;
  }
}
