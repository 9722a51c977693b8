/**
 * Discovery between senders (commands that distribute work) and workers, through keys in Redis. Each hunt or nightly
 * run is a *run* with a BullMQ queue of its own, so a worker that refuses a run never takes its jobs.
 *
 * The sender publishes an *offer* that describes the run, and renews it before it expires. Workers stop when it is
 * gone. Each worker posts an *answer* as its heartbeat: its capacity, or why it refuses.
 */

import type { Redis } from 'ioredis';
import { z } from 'zod';

export const KEY_PREFIX = 'ordeal';
/** How often offers and answers are renewed and read. */
export const HEARTBEAT_MS = 500;
const OFFER_TTL_MS = 30_000;
const ANSWER_TTL_MS = 10_000;
const ABANDONED_MS = 7 * 24 * 3600 * 1000;

const answerSchema = z.object({
  /** How many jobs the worker takes at once. */
  capacity: z.number().int().min(0).max(10_000),
  refusal: z.string().max(4000).nullable(),
});

export type WorkerAnswer = z.output<typeof answerSchema>;

const RUNS_KEY = `${KEY_PREFIX}:runs`;
const offerKey = (run: string): string => `${KEY_PREFIX}:offer:${run}`;
const answersKey = (run: string): string => `${KEY_PREFIX}:answers:${run}`;

/**
 * An atomic script, so that an answer to a withdrawn offer leaves no key behind. It stores "SECONDS JSON" with Redis's
 * time, because the machines' clocks may differ.
 */
const ANSWER_IF_OFFERED = `
  if redis.call('EXISTS', KEYS[1]) == 0 then return 0 end
  redis.call('HSET', KEYS[2], ARGV[1], redis.call('TIME')[1] .. ' ' .. ARGV[2])
  return 1`;

export class OfferBoard {
  readonly #redis: Redis;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  async offer(run: string, text: string): Promise<void> {
    await Promise.all([
      this.#redis.zadd(RUNS_KEY, Date.now(), run),
      this.#redis.set(offerKey(run), text, 'PX', OFFER_TTL_MS),
    ]);
  }

  async withdraw(run: string): Promise<void> {
    await this.#redis.del(offerKey(run));
  }

  async forget(run: string): Promise<void> {
    await Promise.all([this.#redis.del(answersKey(run)), this.#redis.zrem(RUNS_KEY, run)]);
  }

  /** The runs that nobody has resumed for a week. */
  listAbandonedRuns(): Promise<string[]> {
    return this.#redis.zrangebyscore(RUNS_KEY, 0, Date.now() - ABANDONED_MS);
  }

  /** The offers by run, the most recently renewed first. */
  async offers(): Promise<Map<string, string>> {
    const runs = await this.#redis.zrevrange(RUNS_KEY, 0, 99);
    const texts = runs.length === 0 ? [] : await this.#redis.mget(runs.map(offerKey));
    return new Map(runs.flatMap((run, index) => (texts[index] ? [[run, texts[index]]] : [])));
  }

  /** False if the run is no longer offered. */
  async answer(run: string, worker: string, answer: WorkerAnswer): Promise<boolean> {
    const keys = [offerKey(run), answersKey(run)];
    return (await this.#redis.eval(ANSWER_IF_OFFERED, 2, ...keys, worker, JSON.stringify(answer))) === 1;
  }

  async leave(run: string, worker: string): Promise<void> {
    await this.#redis.hdel(answersKey(run), worker);
  }

  /** The answers of the workers that are alive, by name. */
  async answers(run: string): Promise<Map<string, WorkerAnswer>> {
    const [[now], all] = await Promise.all([this.#redis.time(), this.#redis.hgetall(answersKey(run))]);
    const answers = new Map<string, WorkerAnswer>();
    for (const [worker, text] of Object.entries(all)) {
      const isFresh = (Number(now) - Number.parseInt(text, 10)) * 1000 <= ANSWER_TTL_MS;
      if (isFresh) answers.set(worker, answerSchema.parse(JSON.parse(text.slice(text.indexOf(' ')))));
      else await this.leave(run, worker);
    }
    return answers;
  }
}
