/** Names shared by everything in cluster/: nodes, log positions, and replica status. */

/** A node's name, such as "n1". It stays the same for as long as the node keeps its disk. */
export type NodeId = string;

/**
 * Roles of a Raft server (Ongaro and Ousterhout 2014, section 5.1), with PreVote's extra state (Ongaro 2014, section
 * 9.6).
 */
export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'learner';

/** A replica's self-reported status, for progress lines, node events and evidence of faults. */
export interface ReplicaStatus {
  readonly id: NodeId;
  readonly role: Role;
  readonly term: number;
  readonly leader: NodeId | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
}

/** A message between nodes: JSON-compatible data with a type and a term, so that worlds can count and describe it. */
export interface PeerFrame {
  readonly type: string;
  readonly term: number;
}
