/** Startup options of the Raft core. */

import type { RaftMark } from './marks.ts';
import type { RaftRules } from './rules.ts';
import type { RaftNodeId } from './types.ts';

export interface RaftOptions {
  readonly id: RaftNodeId;
  /** The heartbeat interval, in ticks. */
  readonly heartbeatTicks: number;
  /** Election timeouts are drawn from electionTicks..2 * electionTicks - 1. */
  readonly electionTicks: number;
  readonly reads: 'read-index' | 'lease';
  /** Bound on how far any node's clock may run fast or slow; lease reads are safe only within it. */
  readonly maxClockDriftPpm: number;
  /** The maximum length of a snapshot chunk, in UTF-16 code units. */
  readonly snapshotChunkBytes: number;
  readonly limits: RaftLimits;
  /** An unsigned 32-bit number that depends on nothing but the node, its start, `purpose` and `which` (Host.random). */
  readonly random: (purpose: string, which: number) => number;
  /** Called for each interesting state reached (marks.ts). */
  readonly mark: (name: RaftMark) => void;
  /** CORRECT_RULES, possibly modified by a planted bug. See `rulesFor` in cluster/bugs/catalogue.ts. */
  readonly rules: RaftRules;
}

export interface RaftLimits {
  /** Maximum number and total size of entries in one AppendEntries. */
  readonly appendEntriesMax: number;
  readonly appendBytesMax: number;
  /** The maximum number of AppendEntries in flight to one follower. */
  readonly inflightMax: number;
  /** How many proposals and reads may wait at one node. Further ones are refused as `overloaded`. */
  readonly pendingMax: number;
  /** How many uncommitted entries a leader may hold. Further proposals are refused as `overloaded`. */
  readonly uncommittedMax: number;
}
