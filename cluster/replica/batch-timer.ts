/**
 * Decides when waiting commands and reads go to the Raft core as one batch. A batch costs a sync on every node and a
 * message to and from every follower, whatever its size, so throughput depends on few, large batches.
 *
 * Only new work waits. Votes, acknowledgements and answers leave with the event that caused them.
 */

import type { ReplicaHost } from './host.ts';

export interface LeaderLoad {
  /** Commands that wait for the next batch. */
  readonly queued: number;
  /** Commands of earlier batches that have not been applied yet. */
  readonly inFlight: number;
  readonly isSyncing: boolean;
}

export class BatchTimer {
  readonly #host: Pick<ReplicaHost, 'after'>;
  readonly #waitMaxNs: number;
  readonly #beginBatch: () => void;
  /** Timers can't be cancelled, so those of earlier batches are ignored. */
  #batch = 0;
  #shortestWaitNs = Number.POSITIVE_INFINITY;

  constructor(host: Pick<ReplicaHost, 'after'>, waitMaxNs: number, beginBatch: () => void) {
    this.#host = host;
    this.#waitMaxNs = waitMaxNs;
    this.#beginBatch = beginBatch;
  }

  /** Call after each event while work waits. `load` is null unless this node leads. */
  arm(load: LeaderLoad | null): void {
    const waitNs = load === null ? 0 : this.#waitNs(load);
    if (waitNs >= this.#shortestWaitNs) return;
    this.#shortestWaitNs = waitNs;
    const batch = this.#batch;
    // Even a wait of 0 collects all input that has already arrived.
    this.#host.after(waitNs, () => {
      if (batch !== this.#batch) return;
      this.#batch++;
      this.#shortestWaitNs = Number.POSITIVE_INFINITY;
      this.#beginBatch();
    });
  }

  #waitNs({ queued, inFlight, isSyncing }: LeaderLoad): number {
    // Batches are pipelined, but a small one behind a large one first gets time to grow.
    return isSyncing || queued < inFlight ? this.#waitMaxNs : 0;
  }
}
