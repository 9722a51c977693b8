/**
 * How senders and workers find each other. Each hunt or night is a *run* with a BullMQ queue of its own, so a worker
 * that refuses a run never takes its jobs. The sender keeps an offer alive, and the workers stop when it is gone.
 */

import type { Redis } from 'ioredis';
import { z } from 'zod';

export const PREFIX = 'ordeal';
/** How often offers and answers are renewed and read. */
export const BEAT_MS = 500;
const OFFER_MS = 30_000;
const ANSWER_MS = 10_000;
const ABANDONED_MS = 7 * 24 * 3600 * 1000;

const answerSchema = z.object({
  /** How many jobs the worker takes at once. */
  capacity: z.number().int().min(0).max(10_000),
  refusal: z.string().max(4000).nullable(),
});

export type Answer = z.output<typeof answerSchema>;

const RUNS = `${PREFIX}:runs`;
const offerKey = (run: string): string => `${PREFIX}:offer:${run}`;
const answersKey = (run: string): string => `${PREFIX}:answers:${run}`;

/**
 * One step, so that a late answer leaves nothing behind. The time is Redis's, because the machines' clocks may differ.
 */
const ANSWER_IF_OFFERED = `
  if redis.call('EXISTS', KEYS[1]) == 0 then return 0 end
  redis.call('HSET', KEYS[2], ARGV[1], redis.call('TIME')[1] .. ' ' .. ARGV[2])
  return 1`;

export class Board {
  readonly #redis: Redis;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  async offer(run: string, text: string): Promise<void> {
    await Promise.all([this.#redis.zadd(RUNS, Date.now(), run), this.#redis.set(offerKey(run), text, 'PX', OFFER_MS)]);
  }

  async withdraw(run: string): Promise<void> {
    await this.#redis.del(offerKey(run));
  }

  async forget(run: string): Promise<void> {
    await Promise.all([this.#redis.del(answersKey(run)), this.#redis.zrem(RUNS, run)]);
  }

  /** The runs that nobody has resumed for a week. */
  abandoned(): Promise<string[]> {
    return this.#redis.zrangebyscore(RUNS, 0, Date.now() - ABANDONED_MS);
  }

  /** The offers by run, the most recently renewed first. */
  async offers(): Promise<Map<string, string>> {
    const runs = await this.#redis.zrevrange(RUNS, 0, 99);
    const texts = runs.length === 0 ? [] : await this.#redis.mget(runs.map(offerKey));
    return new Map(runs.flatMap((run, at) => (texts[at] ? [[run, texts[at]]] : [])));
  }

  /** False if the run is no longer offered. */
  async answer(run: string, worker: string, answer: Answer): Promise<boolean> {
    const keys = [offerKey(run), answersKey(run)];
    return (await this.#redis.eval(ANSWER_IF_OFFERED, 2, ...keys, worker, JSON.stringify(answer))) === 1;
  }

  async leave(run: string, worker: string): Promise<void> {
    await this.#redis.hdel(answersKey(run), worker);
  }

  /** The answers of the workers that are alive, by name. */
  async answers(run: string): Promise<Map<string, Answer>> {
    const [[now], all] = await Promise.all([this.#redis.time(), this.#redis.hgetall(answersKey(run))]);
    const answers = new Map<string, Answer>();
    for (const [worker, text] of Object.entries(all)) {
      const isFresh = (Number(now) - Number.parseInt(text, 10)) * 1000 <= ANSWER_MS;
      if (isFresh) answers.set(worker, answerSchema.parse(JSON.parse(text.slice(text.indexOf(' ')))));
      else await this.leave(run, worker);
    }
    return answers;
  }
}
