/** When answers that lack a write show that it is gone, and not merely that one node is behind. */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { attendance } from '../nodes/timeline.ts';
import { lookupOf } from '../sentence/context.ts';
import type { TrialData } from '../trial-data.ts';

/** `misses` are answers that began after a write was acknowledged, and lack it. */
export interface Evidence {
  /** Whether the history ends with final reads. */
  readonly isComplete: boolean;
  /**
   * Whether they come from a leader, or from a majority of the nodes. Even the node that acknowledged a write may only
   * have passed it on.
   */
  readonly speakForStore: (misses: readonly Operation[]) => boolean;
  /**
   * Whether every node had restarted before the first miss, or a new leader missed it again after the old one had
   * stopped.
   */
  readonly hasRestarted: (write: Operation, misses: readonly Operation[]) => boolean;
}

export function evidenceOf(data: TrialData): Evidence {
  const { spans } = lookupOf(data);
  const { nodes } = data.trial;
  const size = Math.max(nodes.length, new Set(data.operations.map(({ node }) => node)).size);
  const leads = (one: Operation): boolean => attendance(spans, one).call?.role === 'leader';
  const hasStopped = (node: string, write: Operation, read: Operation): boolean =>
    (spans.get(node) ?? []).some(({ up, from }) => !up && from >= write.invokedAt && from < endTimeOf(read));
  return {
    isComplete: data.verdict.judging?.cutShort !== true,
    speakForStore: (misses) => misses.some(leads) || 2 * new Set(misses.map(({ node }) => node)).size > size,
    hasRestarted(write, [first, second]) {
      if (first === undefined || spans.size === 0) return false;
      if (nodes.every((node) => hasStopped(node, write, first))) return true;
      return second !== undefined && hasStopped(write.node ?? '', write, first) && leads(write) && leads(first);
    },
  };
}
