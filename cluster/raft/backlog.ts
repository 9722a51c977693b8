/** The core's transient states, counters and queues, for the invariants that check that each ends or drains. */

import type { CatchUp, Core } from './core.ts';
import type { Progress } from './progress.ts';
import type { NodeId } from './types.ts';

export interface RaftBacklog {
  readonly transferTo: NodeId | null;
  /** The same object for as long as one change waits for its new voters. */
  readonly catchUp: Readonly<CatchUp> | null;
  /** How many removed nodes are still being notified. */
  readonly departed: number;
  readonly leaderReads: number;
  /** Those of `leaderReads` that are not yet part of a round. */
  readonly waitingReads: number;
  readonly forwardedReads: number;
  /** The index of a snapshot that has arrived in part. */
  readonly incomingIndex: number | null;
  /** Messages and finished reads that the caller has not taken. */
  readonly outbox: number;
  readonly followers: ReadonlyMap<NodeId, Readonly<Pick<Progress, 'state' | 'match' | 'next' | 'inflight'>>>;
}

export function backlogOf(core: Core): RaftBacklog {
  return {
    transferTo: core.transferTo,
    catchUp: core.catchUp,
    departed: core.departed.size,
    leaderReads: core.reads.size,
    waitingReads: core.reads.waiting.length,
    forwardedReads: core.forwarded.size,
    incomingIndex: core.incoming?.meta.index ?? null,
    outbox: core.messages.length + core.promises.length + core.readsDone.length + core.readsRefused.length,
    followers: core.progress,
  };
}
