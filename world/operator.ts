/**
 * The administrative interface that faults use to query and change a system's leader and membership. A world knows only
 * nodes; their roles are specific to the system.
 */

import type { Clock, NodeId } from './world.ts';

/** A node's last reported status. It may be stale: a paused leader still appears to be leader. */
export interface NodeStatus {
  /** Faults recognise "leader" and "follower". Any other role is only displayed. */
  readonly role: string;
  /** Increases with each new leader. If two nodes claim to lead, the one with the higher term is the leader. */
  readonly term: number;
  /** The voters according to this node; empty if unknown. */
  readonly voters: readonly NodeId[];
  /**
   * Positions in the replicated log, for faults that wait for a critical moment; 0 if the system does not report them.
   */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
}

/** An administrative request to a node: change the membership, transfer leadership, or compact the log. */
export type AdminOrder =
  /** Replaces the set of voters. If `isHurried`, a store that takes one change at a time gets all removals at once. */
  | { readonly order: 'voters'; readonly voters: readonly NodeId[]; readonly isHurried?: boolean }
  | { readonly order: 'transfer'; readonly to: NodeId }
  | { readonly order: 'compact' };

export interface AdminAnswer {
  readonly accepted: boolean;
  readonly message: string;
  /** The node's leader hint, if it refused and knows a leader. */
  readonly leader: NodeId | null;
}

export const ADMIN_ABILITIES = ['membership', 'transfer', 'compact'] as const;
export type AdminAbility = (typeof ADMIN_ABILITIES)[number];

export interface PolledStatus {
  readonly node: NodeId;
  readonly role: string;
  readonly term: number | null;
  readonly group: string;
}

/** What polls have shown besides the changes, which are reported as they happen. */
export interface PollSummary {
  /** The polls that got the same answer as the one before, by how long before `finishPolls` they were sent. */
  readonly repeats: readonly { readonly status: PolledStatus; readonly askedAgoNs: readonly number[] }[];
  readonly final: readonly PolledStatus[];
}

export interface Operator {
  /** The kinds of order that the nodes support. */
  readonly abilities: readonly AdminAbility[];
  /** A user's hooks carry out the orders, so "accepted" only means that they returned. */
  readonly usesHooks?: boolean;
  /** The nodes may change the membership without an order. */
  readonly managesOwnMembers?: boolean;
  /**
   * Null before a node's first report. Always null if the system reports no status, in which case no fault can target
   * its leader.
   */
  status(node: NodeId): NodeStatus | null;
  /** Names the nodes that share a leader: those of one role, or of one shard. Without it, all do. */
  groupOf?(node: NodeId): string;
  /** False if neither this node nor any of its group can be expected to become leader. */
  mayLead?(node: NodeId): boolean;
  /** Why a node that a user's hooks were to add is still no member; null if there is none. */
  unfinishedChange?(): string | null;
  /** Present if the status is polled. Polls the running nodes now, and from then on at this interval. */
  pollEvery?(intervalMs: number): void;
  /** Present if the status is polled. Polls the running nodes one last time, and calls `done` within `timeoutNs`. */
  finishPolls?(timeoutNs: number, done: (summary: PollSummary) => void): void;
  /** Sends the order to one node, without retries. Calls `done` exactly once, within `timeoutNs`. */
  ask(node: NodeId, order: AdminOrder, timeoutNs: number, done: (answer: AdminAnswer) => void): void;
}

/** For nodes that report a status but support no administrative requests. */
export function createStatusOnlyOperator(clock: Clock, status: Operator['status']): Operator {
  const refused = { accepted: false, message: 'these nodes do not support admin requests', leader: null };
  return {
    abilities: [],
    status,
    ask: (_node, _order, _timeoutNs, done) => void clock.after(0, () => done(refused)),
  };
}
