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
  readonly forwardedReads: number;
  /** The index of a snapshot that has arrived in part. */
  readonly incomingIndex: number | null;
  readonly followers: ReadonlyMap<NodeId, Readonly<Pick<Progress, 'state' | 'match' | 'next' | 'inflight'>>>;
}

export function backlogOf(core: Core): RaftBacklog {
  return {
    transferTo: core.transferTo,
    catchUp: core.catchUp,
    departed: core.departed.size,
    leaderReads: core.reads.size,
    forwardedReads: core.forwarded.size,
    incomingIndex: core.incoming?.meta.index ?? null,
    followers: core.progress,
  };
}
