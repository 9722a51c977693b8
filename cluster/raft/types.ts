/** Types shared by everything in cluster/, the built-in Raft store: node names, roles, status and messages. */

/** A node's name, such as "n1". It stays the same for as long as the node keeps its disk. */
export type RaftNodeId = string;

/**
 * Roles of a Raft server (Ongaro and Ousterhout 2014, section 5.1), with PreVote's extra state (Ongaro 2014, section
 * 9.6).
 */
export type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'learner';

/** A replica's self-reported status, for progress lines, node events and evidence of faults. */
export interface ReplicaStatus {
  readonly id: RaftNodeId;
  readonly role: RaftRole;
  readonly term: number;
  readonly leader: RaftNodeId | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly voters: readonly RaftNodeId[];
  readonly learners: readonly RaftNodeId[];
}

/**
 * A message between nodes: JSON-compatible data with a type and a term, so that the network can count and describe it.
 */
export interface RaftFrame {
  readonly type: string;
  readonly term: number;
}
