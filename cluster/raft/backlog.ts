/**
 * A view of the Raft core's transient states, counters and queues. In the simulator, cluster/invariants checks that
 * each of them ends or drains.
 */

import type { CatchUp, Core } from './core.ts';
import type { FollowerProgress } from './progress.ts';
import type { RaftNodeId } from './types.ts';

export type FollowerView = Readonly<
  Pick<FollowerProgress, 'state' | 'match' | 'next' | 'inflight' | 'ackedRound' | 'active' | 'transfer'>
>;

export interface RaftBacklog {
  /** How often this node has started PreVote. */
  readonly preVoteRounds: number;
  /** The latest round of messages that this leader has begun. */
  readonly round: number;
  /** The target of a leadership transfer that is under way. */
  readonly transferTo: RaftNodeId | null;
  /** The same object for as long as one change waits for its new voters. */
  readonly catchUp: Readonly<CatchUp> | null;
  /** How many removed nodes are still being notified. */
  readonly departed: number;
  /** How many reads wait for this leader to confirm its leadership. */
  readonly leaderReads: number;
  /** Those of `leaderReads` that are not yet part of a round. */
  readonly waitingReads: number;
  /** How many of this follower's reads wait for a read index from the leader. */
  readonly forwardedReads: number;
  /** The number of the request in which it has asked for that index. */
  readonly forwardedBatch: number | null;
  /** The index of a snapshot that has arrived in part. */
  readonly incomingIndex: number | null;
  /**
   * Messages, including those that must wait for a sync (`promises`), and finished reads that the caller has not taken.
   */
  readonly outbox: number;
  readonly followers: ReadonlyMap<RaftNodeId, FollowerView>;
  /** The answers that this candidate or pre-candidate has counted. */
  readonly votes: ReadonlyMap<RaftNodeId, boolean>;
}

/** Reads the live state, because invariants look at a field or two after every event of a simulated world. */
export class CoreBacklog implements RaftBacklog {
  private readonly core: Core;

  constructor(core: Core) {
    this.core = core;
  }

  get preVoteRounds(): number {
    return this.core.preVoteRounds;
  }

  get round(): number {
    return this.core.reads.round;
  }

  get transferTo(): RaftNodeId | null {
    return this.core.transferTo;
  }

  get catchUp(): Readonly<CatchUp> | null {
    return this.core.catchUp;
  }

  get departed(): number {
    return this.core.removalNoticesLeft.size;
  }

  get leaderReads(): number {
    return this.core.reads.size;
  }

  get waitingReads(): number {
    return this.core.reads.waiting.length;
  }

  get forwardedReads(): number {
    return this.core.forwarded.size;
  }

  get forwardedBatch(): number | null {
    return this.core.forwarded.pendingBatch;
  }

  get incomingIndex(): number | null {
    return this.core.incoming?.meta.index ?? null;
  }

  get followers(): RaftBacklog['followers'] {
    return this.core.progress;
  }

  get votes(): RaftBacklog['votes'] {
    return this.core.votes;
  }

  get outbox(): number {
    const { messages, promises, readsDone, readsRefused } = this.core;
    return messages.length + promises.length + readsDone.length + readsRefused.length;
  }
}
