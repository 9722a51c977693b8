/** Startup options of the Raft core. */

import type { RaftMark } from './marks.ts';
import type { RaftRules } from './rules.ts';
import type { NodeId } from './types.ts';

export interface RaftOptions {
  readonly id: NodeId;
  /** The heartbeat interval, in ticks. */
  readonly heartbeatTicks: number;
  /** Election timeouts are drawn from electionTicks..2 * electionTicks - 1. */
  readonly electionTicks: number;
  readonly reads: 'read-index' | 'lease';
  /** Bound on how far any node's clock may run fast or slow; lease reads are safe only within it. */
  readonly maxClockDriftPpm: number;
  /** UTF-16 code units of snapshot text in one message. */
  readonly snapshotChunkBytes: number;
  readonly limits: RaftLimits;
  /** An unsigned 32-bit number that depends on nothing but the node, its start, `purpose` and `which` (Host.random). */
  readonly random: (purpose: string, which: number) => number;
  /** Called for each interesting state reached (marks.ts). */
  readonly mark: (name: RaftMark) => void;
  /** CORRECT_RULES, or those with a planted bug merged in (cluster/bugs/catalogue.ts, rulesFor). */
  readonly rules: RaftRules;
}

export interface RaftLimits {
  /** Maximum number and total size of entries in one AppendEntries. */
  readonly appendEntriesMax: number;
  readonly appendBytesMax: number;
  /** AppendEntries in flight to one follower. */
  readonly inflightMax: number;
  /** Proposals and reads waiting at one node; more are refused with overloaded. */
  readonly pendingMax: number;
  /** Entries that a leader has appended but not committed; more are refused with overloaded. */
  readonly uncommittedMax: number;
}
