/** A leader's replication state and flow control for one peer (modelled on etcd's tracker package). */

import type { Snapshot } from './ready.ts';

/**
 * probe: searching for the last matching entry, one message at a time. replicate: the logs match and entries are
 * pipelined. snapshot: the entries that the follower needs were compacted, so snapshot chunks are sent one at a time.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

export interface SnapshotTransfer {
  /** Held for the whole transfer, so that a newer snapshot does not mix with it. */
  readonly snapshot: Snapshot;
  offset: number;
  /** Whether a chunk is in flight, and for how many heartbeats. */
  outstanding: boolean;
  heartbeatsWaited: number;
}

export class FollowerProgress {
  state: ProgressState = 'probe';
  /** Highest index known to be durable on the peer and to match our log. Never decreases within a term. */
  match = 0;
  /** Next index to send, always beyond match. */
  next: number;
  /** Highest round the peer has acknowledged. */
  ackedRound = 0;
  /** Highest commit index sent to the peer. */
  sentCommit = 0;
  /** Whether the peer has responded since the last quorum check. */
  active = false;
  /** An AppendEntries has been sent. From then on, probes carry entries only if the peer is responding. */
  hasSentAppend = false;
  /** A probe is in flight. */
  paused = false;
  transfer: SnapshotTransfer | null = null;
  /** Last indexes of the messages in flight, oldest first. */
  #inflight: number[] = [];

  constructor(next: number) {
    this.next = next;
  }

  get inflight(): number {
    return this.#inflight.length;
  }

  /** Entries up to `last` were sent while replicating. */
  recordSent(last: number): void {
    this.next = last + 1;
    this.#inflight.push(last);
  }

  /** Everything up to `index` is acknowledged. Returns true if `match` advanced. */
  recordAck(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    if (this.next <= index) this.next = index + 1;
    while (this.#inflight.length > 0 && (this.#inflight[0] as number) <= index) this.#inflight.shift();
    return true;
  }

  becomeProbe(next: number): void {
    this.state = 'probe';
    this.next = next;
    this.paused = false;
    this.transfer = null;
    this.#inflight = [];
  }

  becomeReplicate(): void {
    this.state = 'replicate';
    this.next = this.match + 1;
    this.paused = false;
    this.transfer = null;
    this.#inflight = [];
  }

  becomeSnapshot(snapshot: Snapshot): void {
    this.state = 'snapshot';
    this.paused = false;
    this.transfer = { snapshot, offset: 0, outstanding: false, heartbeatsWaited: 0 };
    this.#inflight = [];
  }
}
