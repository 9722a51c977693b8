/**
 * A view of the Raft core's transient states, counters and queues. In the simulator, cluster/invariants checks that
 * each of them ends or drains.
 */

import type { CatchUp, Core } from './core.ts';
import type { FollowerProgress } from './progress.ts';
import type { RaftNodeId } from './types.ts';

export interface RaftBacklog {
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
  /** The index of a snapshot that has arrived in part. */
  readonly incomingIndex: number | null;
  /**
   * Messages, including those that must wait for a sync (`promises`), and finished reads that the caller has not taken.
   */
  readonly outbox: number;
  readonly followers: ReadonlyMap<
    RaftNodeId,
    Readonly<Pick<FollowerProgress, 'state' | 'match' | 'next' | 'inflight'>>
  >;
}

export function backlogOf(core: Core): RaftBacklog {
  return {
    transferTo: core.transferTo,
    catchUp: core.catchUp,
    departed: core.removalNoticesLeft.size,
    leaderReads: core.reads.size,
    waitingReads: core.reads.waiting.length,
    forwardedReads: core.forwarded.size,
    incomingIndex: core.incoming?.meta.index ?? null,
    outbox: core.messages.length + core.promises.length + core.readsDone.length + core.readsRefused.length,
    followers: core.progress,
  };
}
