/**
 * Tests that tell a lost write from a stale read. A read that lacks a write may come from a node that is merely behind,
 * so a write counts as lost only with further evidence.
 */

import { isPlainRead } from '../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { Verdict } from '../verdict.ts';

/** What the caller knows about the nodes. A history alone does not show it. */
export interface ClusterFacts {
  readonly nodes: readonly string[];
  /** When the last fault ended; infinite if one never did. */
  readonly healedAt: number;
  /** Each time that a node went down. */
  readonly stops: readonly { readonly node: string; readonly from: number }[];
  readonly wasSentToLeader: (operation: Operation) => boolean;
}

/** `misses` are answers that began after a write was acknowledged, and lack it. */
export interface LossEvidence {
  /** Whether the history ends with final reads. */
  readonly endsWithFinalReads: boolean;
  /** Whether every fault had been healed when the read began. */
  readonly isAfterFaults: (read: Operation) => boolean;
  /**
   * Whether the misses come from a leader, or from a majority of the nodes that do not lag. A miss on the node that
   * acknowledged the write is not enough, since that node may only have forwarded it.
   */
  readonly areFromLeaderOrMajority: (misses: readonly Operation[]) => boolean;
  /** The nodes whose misses prove nothing, because they were seen to lag while others were not. */
  readonly laggingNodes: ReadonlySet<string | null>;
  /** Whether the node went down between the two operations. */
  readonly hasStopped: (node: string | null, write: Operation, read: Operation) => boolean;
  /**
   * Whether every node had restarted before the first miss, or a new leader missed it again after the old one had
   * stopped.
   */
  readonly isMissingAfterRestart: (write: Operation, misses: readonly Operation[]) => boolean;
}

/** `lagging` are the nodes that missed a write and then served it. */
export function buildLossEvidence(
  operations: readonly Operation[],
  { judging }: Verdict,
  { nodes, healedAt, stops, wasSentToLeader }: ClusterFacts,
  lagging = new Set<string | null>(),
): LossEvidence {
  const clusterSize = Math.max(nodes.length, new Set(operations.map(({ node }) => node)).size);
  const countNodes = (calls: readonly Operation[], except: ReadonlySet<string | null>): number =>
    new Set(calls.map(({ node }) => node).filter((node) => !except.has(node))).size;
  const reads = operations.filter((read) => isPlainRead(read) && read.outcome === 'ok');
  const punctualCount = countNodes(reads, lagging);
  const laggingNodes = punctualCount > 0 ? lagging : new Set<string | null>();
  const witnessCount = laggingNodes.size > 0 ? punctualCount : clusterSize;
  const hasStopped = (node: string | null, write: Operation, read: Operation): boolean =>
    stops.some((stop) => stop.node === node && stop.from >= write.invokedAt && stop.from < endTimeOf(read));
  return {
    // `judging` holds the checker's settings; `cutShort` means that the trial stopped before its final reads were over.
    endsWithFinalReads: judging?.cutShort !== true,
    isAfterFaults: ({ invokedAt }) => invokedAt >= healedAt,
    areFromLeaderOrMajority: (misses) =>
      misses.some(wasSentToLeader) || 2 * countNodes(misses, laggingNodes) > witnessCount,
    laggingNodes,
    hasStopped,
    isMissingAfterRestart(write, [firstMiss, secondMiss]) {
      if (firstMiss === undefined || stops.length === 0) return false;
      if (nodes.every((node) => hasStopped(node, write, firstMiss))) return true;
      return (
        secondMiss !== undefined &&
        hasStopped(write.node, write, firstMiss) &&
        wasSentToLeader(write) &&
        wasSentToLeader(firstMiss)
      );
    },
  };
}
