/**
 * Decides when waiting commands and reads go to the core as one batch. A batch costs a sync on every node and a message
 * to and from every follower, whatever its size, so throughput depends on few, large batches.
 *
 * Only new work waits. Votes, acknowledgements and answers leave with the event that caused them.
 */

import type { Host } from './host.ts';

/** A batch of this size shows that many clients are active. Fewer would only lose time by lingering. */
const LARGE_BATCH = 8;
/** Time for the clients that were just answered to send their next requests. */
const LINGER_NS = 1_000_000;

export interface LeaderLoad {
  /** Commands that wait for the next batch. */
  readonly queued: number;
  /** Commands of earlier batches that have not been applied yet. */
  readonly inFlight: number;
  readonly isSyncing: boolean;
}

export class BatchTimer {
  readonly #host: Pick<Host, 'after'>;
  readonly #waitMaxNs: number;
  readonly #begin: () => void;
  /** Timers can't be cancelled, so those of earlier batches are ignored. */
  #batch = 0;
  #shortestWaitNs = Number.POSITIVE_INFINITY;
  #size = 0;
  #previousSize = 0;

  constructor(host: Pick<Host, 'after'>, waitMaxNs: number, begin: () => void) {
    this.#host = host;
    this.#waitMaxNs = waitMaxNs;
    this.#begin = begin;
  }

  /** Call after each event while work waits. `load` is null unless this node leads. */
  arm(load: LeaderLoad | null): void {
    this.#size = load?.queued ?? 0;
    const waitNs = load === null ? 0 : this.#waitNs(load);
    if (waitNs >= this.#shortestWaitNs) return;
    this.#shortestWaitNs = waitNs;
    const batch = this.#batch;
    // Even a wait of 0 collects all input that has already arrived.
    this.#host.after(waitNs, () => {
      if (batch !== this.#batch) return;
      this.#batch++;
      this.#shortestWaitNs = Number.POSITIVE_INFINITY;
      this.#previousSize = this.#size;
      this.#begin();
    });
  }

  #waitNs({ queued, inFlight, isSyncing }: LeaderLoad): number {
    // Batches are pipelined, but a small one behind a large one first gets time to grow.
    if (isSyncing || queued < inFlight) return this.#waitMaxNs;
    return Math.max(queued, this.#previousSize) >= LARGE_BATCH ? Math.min(LINGER_NS, this.#waitMaxNs) : 0;
  }
}
