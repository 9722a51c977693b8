/** When answers that lack a write show that it is gone, and not merely that one node is behind. */

import { ended, type Operation } from '../../../history/operation.ts';
import { attendance } from '../nodes/timeline.ts';
import { lookupOf } from '../sentence/context.ts';
import type { TrialData } from '../trial-data.ts';

/** `misses` are answers that began after the write was acknowledged, and lack it. */
type Test = (write: Operation, misses: readonly Operation[]) => boolean;

export interface Evidence {
  /** Whether the history ends with final reads. */
  readonly isComplete: boolean;
  /**
   * Whether a leader lacks the write, or a majority of the nodes. The node that acknowledged it may only have passed it on, so its word counts
   * only if no other node `isHolding` the write, by its last answer.
   */
  readonly speaksForStore: (write: Operation, misses: readonly Operation[], isHolding: boolean) => boolean;
  /** Whether every node had restarted before the first miss, or a new leader missed it again after the old one had stopped. */
  readonly hasRestarted: Test;
}

export function evidenceOf(data: TrialData): Evidence {
  const { spans } = lookupOf(data);
  const { nodes } = data.trial;
  const size = Math.max(nodes.length, new Set(data.operations.map(({ node }) => node)).size);
  const leads = (one: Operation): boolean => attendance(spans, one).call?.role === 'leader';
  return {
    isComplete: data.verdict.judging?.cutShort !== true,
    speaksForStore: (write, misses, isHolding) =>
      misses.some((miss) => (miss.node === write.node && !isHolding) || leads(miss)) ||
      2 * new Set(misses.map(({ node }) => node)).size > size,
    hasRestarted(write, [first, second]) {
      if (first === undefined || spans.size === 0) return false;
      const hasStopped = (node: string): boolean =>
        (spans.get(node) ?? []).some(({ up, from }) => !up && from >= write.invokedAt && from < ended(first));
      return (
        nodes.every(hasStopped) ||
        (second !== undefined && hasStopped(write.node ?? '') && leads(write) && leads(first))
      );
    },
  };
}
