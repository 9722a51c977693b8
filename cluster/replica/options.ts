/** A replica's startup options. Plain data: it travels to a child process as JSON. */

import type { RaftLimits } from '../raft/options.ts';
import type { RaftNodeId } from '../raft/types.ts';

export interface ReplicaOptions {
  readonly id: RaftNodeId;
  /**
   * Initial voters, the same list on every founding node. Empty for a node that joins later: it waits, with no vote,
   * until a leader adds it.
   */
  readonly founders: readonly RaftNodeId[];
  /**
   * False once the replica has reported a status in an earlier run. A founder that has run before and finds an empty
   * disk has lost its data, so it halts rather than risk voting twice. A kill before the first report loses nothing,
   * because a replica stays silent until its identity is durable.
   */
  readonly firstStart: boolean;
  /** Length of one tick of the core on the node's own clock. */
  readonly tickNs: number;
  /** The heartbeat interval, in ticks. */
  readonly heartbeatTicks: number;
  /** Election timeouts are drawn from electionTicks..2 * electionTicks - 1. */
  readonly electionTicks: number;
  /** 'lease' trusts clocks to drift apart by no more than maxClockDriftPpm; see `leaseTicks` in ../raft/rules.ts. */
  readonly reads: 'read-index' | 'lease';
  readonly maxClockDriftPpm: number;
  /** The log is compacted into a snapshot when it has grown by this many bytes since the last one. */
  readonly snapshotThresholdBytes: number;
  readonly snapshotChunkBytes: number;
  /** Commands and reads may wait up to a tick, to share syncs and messages; see batch-timer.ts. */
  readonly batching?: boolean;
  readonly limits: ReplicaLimits;
  /** Names from the catalogue of planted bugs; empty for a correct replica. */
  readonly bugs: readonly string[];
}

export interface ReplicaLimits extends RaftLimits {
  /** A command larger than this (as JSON) is refused with too-large. */
  readonly commandBytesMax: number;
  /** The maximum number of open sessions. Opening one more closes the least recently used. */
  readonly sessionsMax: number;
}

export const DEFAULT_LIMITS: ReplicaLimits = {
  commandBytesMax: 1 << 20,
  appendEntriesMax: 512,
  appendBytesMax: 1 << 20,
  inflightMax: 64,
  pendingMax: 4096,
  uncommittedMax: 8192,
  sessionsMax: 4096,
};

export const DEFAULT_TIMING = { tickNs: 10_000_000, heartbeatTicks: 5, electionTicks: 30 } as const;
