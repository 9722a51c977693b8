/**
 * Raft's safety rules, for any implementation. They read only what figure 2 of the paper gives every node, and no
 * message or file. The built-in cluster (cluster/invariants) and a user's node (systems/define/raft) are both checked
 * by them.
 */

import type { Json } from '../../history/operation.ts';
import type { NodeId } from '../world.ts';
import type { Mirror } from './mirror.ts';

/**
 * Hooks that run after an event. In each, `node.view` is the state after the event, and the node's other fields are
 * from before it.
 */
export interface Rule {
  /** The node has been restored from its disk. */
  started?(node: Mirror): void;
  /** Term, vote or role have changed. */
  statusChanged?(node: Mirror): void;
  /** The log has changed from index `from` on. */
  logChanged?(node: Mirror, from: number): void;
  becameLeader?(node: Mirror): void;
  /** The commit index has risen above `from`. */
  committed?(node: Mirror, from: number): void;
}

export interface Referee {
  /** Nanoseconds since the trial began. */
  readonly now: number;
  /**
   * Reports a violation. The facts `term`, `index` and `sinceAt` (when its first half happened) select the messages
   * that a report shows.
   */
  broken(rule: string, summary: string, nodes: readonly NodeId[], facts: { readonly [name: string]: Json }): void;
}

export interface RaftGroup extends Referee {
  readonly nodes: readonly Mirror[];
  /**
   * A majority of the nodes. It is 0 once members have changed or a disk was damaged, which turns off the rules that
   * count nodes.
   */
  readonly majority: number;
}

export const namesOf = (nodes: readonly Mirror[]): string => nodes.map(({ id }) => id).join(', ') || 'none';
