/**
 * Tests that tell a lost write from a stale read. A read that lacks a write may come from a node that is merely behind,
 * so a report says "lost" only with further evidence.
 */

import { findServingStates } from '../../../diagnosis/nodes/timeline.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { isRead } from '../../../history/operation-names.ts';
import { trialIndexesOf } from '../sentence/context.ts';
import type { TrialData } from '../trial-data.ts';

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
  /**
   * Whether every node had restarted before the first miss, or a new leader missed it again after the old one had
   * stopped.
   */
  readonly isMissingAfterRestart: (write: Operation, misses: readonly Operation[]) => boolean;
}

/** `lagging` are the nodes that missed a write and then served it. */
export function buildLossEvidence(data: TrialData, lagging = new Set<string | null>()): LossEvidence {
  const { reportedSpans: spans } = trialIndexesOf(data);
  const { nodes } = data.trial;
  const clusterSize = Math.max(nodes.length, new Set(data.operations.map(({ node }) => node)).size);
  const countNodes = (calls: readonly Operation[], except: ReadonlySet<string | null>): number =>
    new Set(calls.map(({ node }) => node).filter((node) => !except.has(node))).size;
  const reads = data.operations.filter(({ f, outcome }) => isRead(f) && outcome === 'ok');
  const punctualCount = countNodes(reads, lagging);
  const laggingNodes = punctualCount > 0 ? lagging : new Set<string | null>();
  const witnessCount = laggingNodes.size > 0 ? punctualCount : clusterSize;
  const wasSentToLeader = (operation: Operation): boolean =>
    findServingStates(spans, operation).call?.role === 'leader';
  const hasStopped = (node: string, write: Operation, read: Operation): boolean =>
    (spans.get(node) ?? []).some(({ up, from }) => !up && from >= write.invokedAt && from < endTimeOf(read));
  return {
    // `judging` holds the checker's settings; `cutShort` means that the trial stopped before its final reads were over.
    endsWithFinalReads: data.verdict.judging?.cutShort !== true,
    isAfterFaults: ({ invokedAt }) => data.faults.every(({ endedAt }) => endedAt !== null && endedAt <= invokedAt),
    areFromLeaderOrMajority: (misses) =>
      misses.some(wasSentToLeader) || 2 * countNodes(misses, laggingNodes) > witnessCount,
    laggingNodes,
    isMissingAfterRestart(write, [firstMiss, secondMiss]) {
      if (firstMiss === undefined || spans.size === 0) return false;
      if (nodes.every((node) => hasStopped(node, write, firstMiss))) return true;
      return (
        secondMiss !== undefined &&
        hasStopped(write.node ?? '', write, firstMiss) &&
        wasSentToLeader(write) &&
        wasSentToLeader(firstMiss)
      );
    },
  };
}
