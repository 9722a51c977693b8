/**
 * Explains a violation in an etcd history, for explain.ts. It repeats the analysis of revisions
 * (models/etcd/follow.ts), and reports the answer that contradicts them. Null if that analysis finds no contradiction.
 */

import { followKeys } from '../models/etcd/follow.ts';
import type { EtcdTimeline } from '../models/etcd/revisions.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import { type CheckedCall, type ClassifiedAnomaly, classifyAs, type RejectedPartition } from './detection.ts';

export function findRevisionAnomaly(
  { isOutOfTime }: RejectedPartition,
  timeline: Timeline<unknown, unknown>,
): ClassifiedAnomaly | null {
  const analysis = followKeys(timeline as EtcdTimeline, isOutOfTime);
  if (analysis === null || !('culprit' in analysis)) return null;
  const { culprit, summary, others } = analysis;
  const proof = [...new Set([culprit, ...others])].sort((a, b) => a.call - b.call);
  return classifyAs('contradicts-revisions', { read: culprit.id }, { summary }, proof as readonly CheckedCall[]);
}
