/** Runs trials on processes side by side, as many as the machine carries. Each ends at its first violation. */

import { availableParallelism } from 'node:os';
import { filesOf, systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isDoubtful, type PooledTrial, settled } from './blame.ts';
import { Admission, watchLoad } from './machine-load.ts';
import { Runner } from './runner.ts';

export interface PoolOptions {
  readonly signal?: AbortSignal;
  /** Once this is aborted, the trial does not begin any more. */
  readonly closing?: AbortSignal;
  /** Waiting trials begin in the order of their rank, lowest first. Default: 0. */
  readonly rank?: number;
  readonly onlyStart?: boolean;
}

interface Waiting extends PoolOptions {
  readonly isAlone: boolean;
  admit(mayRun: boolean): void;
}

/** Trials mostly wait, for timeouts and elections. */
const TRIALS_PER_CORE_MAX = 6;
const OVERLOADED_SHARE = 0.4;

export class TrialPool {
  readonly #admission: Admission;
  readonly #stopWatching: () => void;
  readonly #runners = new Set<Runner>();
  #idle: Runner[] = [];
  #waiting: Waiting[] = [];
  #running = 0;
  #begun = 0;
  #isExclusive = false;
  #isClosed = false;
  #overloadedMs = 0;

  constructor(max = TRIALS_PER_CORE_MAX * availableParallelism(), watch = watchLoad) {
    this.#admission = new Admission(max);
    this.#stopWatching = watch((sample) => {
      if (sample.isOverloaded) this.#overloadedMs += sample.ms;
      this.#admission.take(sample, this.#running);
      this.#admitNext();
    });
  }

  /** How many trials may run at once at present. */
  get capacity(): number {
    return this.#admission.limit;
  }

  /** Resolves to null if the trial was stopped or never began. */
  async run(spec: CompleteSpec, options: PoolOptions = {}): Promise<PooledTrial | null> {
    // Trials on an existing cluster would suffer each other's faults.
    const first = await this.#runOnce(spec, options, systemOf(spec).existingCluster !== undefined);
    if (first === null || !isDoubtful(spec, first.trial, first.hadCompany)) return first?.trial ?? null;
    const { closing: _, ...regardless } = options;
    const alone = await this.#runOnce(spec, { ...regardless, rank: -1 }, true);
    return alone && settled(spec, first.trial, alone.trial);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopWatching();
    this.#admitNext();
    await Promise.all([...this.#runners].map((runner) => runner.close()));
  }

  async #runOnce(spec: CompleteSpec, options: PoolOptions, isAlone: boolean) {
    const mayRun = await new Promise<boolean>((admit) => {
      this.#waiting.push({ ...options, isAlone, admit });
      this.#admitNext();
    });
    if (!mayRun) return null;
    const { signal, onlyStart = false } = options;
    this.#idle = this.#idle.filter(({ isReusable }) => isReusable);
    const runner = this.#idle.pop() ?? new Runner();
    this.#runners.add(runner);
    const [began, overloadedMs, begun, running] = [performance.now(), this.#overloadedMs, this.#begun, this.#running];
    const summary = await runner.run({ spec, files: filesOf(spec), onlyStart }, signal);
    const overloaded = this.#overloadedMs - overloadedMs > OVERLOADED_SHARE * (performance.now() - began);
    const hadCompany = running > 1 || this.#begun > begun;
    if (runner.isReusable) this.#idle.push(runner);
    else await runner.close().then(() => this.#runners.delete(runner));
    this.#running--;
    // The caller first gets the chance to stop other trials, or to ask for a more urgent one.
    setImmediate(() => this.#admitNext());
    return signal?.aborted || this.#isClosed ? null : { trial: { ...summary, overloaded }, hadCompany };
  }

  #admitNext(): void {
    const isOff = ({ signal, closing }: Waiting) => this.#isClosed || signal?.aborted || closing?.aborted;
    for (const waiting of this.#waiting.filter(isOff)) waiting.admit(false);
    this.#waiting = this.#waiting.filter((waiting) => !isOff(waiting)).sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      if (this.#running > 0 && (this.#isExclusive || next.isAlone || this.#running >= this.capacity)) return;
      this.#waiting.shift();
      this.#isExclusive = next.isAlone;
      this.#running++;
      this.#begun++;
      next.admit(true);
    }
  }
}
