/**
 * The queues of pending linearizable reads (dissertation, section 6.4), which read-index.ts drives. The leader notes
 * its commit index, then makes sure that it still leads: by a round of messages that a quorum acknowledges, or by a
 * lease that such a round gave it. A follower asks its leader for the index. Many reads share one round and one
 * request.
 */

import type { RaftNodeId } from './types.ts';

/**
 * A read at the leader: a local one, with the caller's id for it in `context`, or a follower's batch of reads, with the
 * follower's incarnation in `life`.
 */
export type LeaderRead =
  | { readonly from: null; readonly context: number }
  | { readonly from: RaftNodeId; readonly life: number; readonly batch: number };

/** Maximum number of unacknowledged rounds to remember. */
const ROUNDS_KEPT_MAX = 1024;

interface Round {
  readonly round: number;
  readonly index: number;
  readonly reads: readonly LeaderRead[];
}

/** Reads at a leader, and the rounds that confirm its leadership. */
export class LeaderReads {
  /** Reads that are not yet part of a round. */
  waiting: LeaderRead[] = [];
  /** The newest round begun in this term; every message to a follower carries it. */
  round = 0;
  #unconfirmed: Round[] = [];
  /** Tick at which each round from #firstRound on began; older ones can't matter any more. */
  #startedAt: number[] = [];
  #firstRound = 1;

  /** The number of unanswered reads. A follower's batch counts as one. */
  get size(): number {
    let size = this.waiting.length;
    for (const round of this.#unconfirmed) size += round.reads.length;
    return size;
  }

  get hasUnconfirmed(): boolean {
    return this.#unconfirmed.length > 0;
  }

  /** Starts a round and attaches the waiting reads to it, unless their read index `index` is null. */
  begin(tick: number, index: number | null): void {
    this.round++;
    this.#startedAt.push(tick);
    if (this.#startedAt.length > ROUNDS_KEPT_MAX) {
      this.#startedAt.shift();
      this.#firstRound++;
    }
    if (index === null || this.waiting.length === 0) return;
    this.#unconfirmed.push({ round: this.round, index, reads: this.waiting });
    this.waiting = [];
  }

  /** A quorum acknowledged rounds up to `round`: calls `release` for each read that this confirms. */
  confirm(round: number, release: (read: LeaderRead, index: number) => void): void {
    while (this.#unconfirmed.length > 0 && (this.#unconfirmed[0] as Round).round <= round) {
      const { index, reads } = this.#unconfirmed.shift() as Round;
      for (const read of reads) release(read, index);
    }
    while (this.#firstRound < round && this.#startedAt.length > 1) {
      this.#startedAt.shift();
      this.#firstRound++;
    }
  }

  /** The tick in which a round began, or null if it is not known (any more). */
  startedAt(round: number): number | null {
    return this.#startedAt[round - this.#firstRound] ?? null;
  }

  /** Ends the term: returns all reads that were not answered. */
  close(): LeaderRead[] {
    const unanswered = this.#unconfirmed.flatMap((round) => round.reads).concat(this.waiting);
    this.waiting = [];
    this.#unconfirmed = [];
    this.#startedAt = [];
    this.#firstRound = 1;
    this.round = 0;
    return unanswered;
  }
}

interface SentBatch {
  readonly contexts: readonly number[];
  ticks: number;
}

/** Reads that a non-leader forwards to the leader. */
export class ForwardedReads {
  #waiting: number[] = [];
  #sentBatches = new Map<number, SentBatch>();
  #batch = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The number of the newest batch, or null if every batch has been answered. */
  get pendingBatch(): number | null {
    return this.#size > this.#waiting.length ? this.#batch : null;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  add(context: number): void {
    this.#waiting.push(context);
    this.#size++;
  }

  /** Puts all waiting reads into one batch and returns its number. */
  startBatch(): number {
    this.#batch++;
    this.#sentBatches.set(this.#batch, { contexts: this.#waiting, ticks: 0 });
    this.#waiting = [];
    return this.#batch;
  }

  /** Marks a batch as answered and returns its reads. Returns none for a duplicate answer. */
  completeBatch(batch: number): readonly number[] {
    const sent = this.#sentBatches.get(batch);
    if (sent === undefined) return [];
    this.#sentBatches.delete(batch);
    this.#size -= sent.contexts.length;
    return sent.contexts;
  }

  /**
   * Advances time: calls `resend` for each unanswered batch every `resendTicks`, and returns the reads that have waited
   * `giveUpTicks`.
   */
  tick(count: number, resendTicks: number, giveUpTicks: number, resend: (batch: number) => void): readonly number[] {
    if (this.#sentBatches.size === 0) return [];
    const expired: number[] = [];
    for (const [batch, sent] of this.#sentBatches) {
      const before = Math.floor(sent.ticks / resendTicks);
      sent.ticks += count;
      if (sent.ticks >= giveUpTicks) expired.push(...this.completeBatch(batch));
      else if (Math.floor(sent.ticks / resendTicks) > before) resend(batch);
    }
    return expired;
  }

  /** Ticks until `tick` next resends or abandons a batch; Infinity if none is outstanding. */
  ticksUntilDue(resendTicks: number, giveUpTicks: number): number {
    let due = Number.POSITIVE_INFINITY;
    if (this.#sentBatches.size === 0) return due;
    for (const { ticks } of this.#sentBatches.values())
      due = Math.min(due, giveUpTicks - ticks, resendTicks - (ticks % resendTicks));
    return due;
  }

  /** Removes and returns all reads. Called when the node loses its leader. */
  close(): readonly number[] {
    if (this.#size === 0) return [];
    const unanswered = [...this.#sentBatches.values()].flatMap((sent) => sent.contexts).concat(this.#waiting);
    this.#sentBatches.clear();
    this.#waiting = [];
    this.#size = 0;
    return unanswered;
  }
}
