/**
 * Raft's safety rules, for any implementation. They read only what figure 2 of the paper gives every node, and no
 * message or file. The built-in cluster (cluster/invariants) and a user's node (systems/define/raft) are both checked
 * by them.
 */

import type { InvariantFacts } from '../../history/schemas/anomaly-facts.ts';
import type { NodeId } from '../world.ts';
import type { ObservedNode } from './observed-node.ts';

/**
 * Hooks that run after an event. In each, `node.view` is the state after the event, and the node's other fields are
 * from before it.
 */
export interface RaftRule {
  /** The node has been restored from its disk. */
  started?(node: ObservedNode): void;
  /** Term, vote or role have changed. */
  statusChanged?(node: ObservedNode): void;
  /** The log has changed from index `from` on. */
  logChanged?(node: ObservedNode, from: number): void;
  becameLeader?(node: ObservedNode): void;
  /** The commit index has risen above `from`. */
  committed?(node: ObservedNode, from: number): void;
}

export interface ViolationReporter {
  /** Nanoseconds since the trial began. */
  readonly now: number;
  /**
   * The facts `term`, `index` and `sinceAt` (the time of the earlier of two conflicting events) select the messages
   * that a report shows.
   */
  reportViolation(rule: string, summary: string, nodes: readonly NodeId[], facts: InvariantFacts): void;
}

export interface RaftGroup extends ViolationReporter {
  readonly nodes: readonly ObservedNode[];
  /**
   * A majority of the nodes. It is 0 once members have changed or a disk was damaged, which turns off the rules that
   * count nodes.
   */
  readonly majority: number;
}

export const formatNodeIds = (nodes: readonly ObservedNode[]): string => nodes.map(({ id }) => id).join(', ') || 'none';
