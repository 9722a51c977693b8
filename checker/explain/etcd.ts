/** etcd: an answer that contradicts the order that the revisions give. */

import { followKeys } from '../models/etcd/follow.ts';
import type { EtcdTimeline } from '../models/etcd/revisions.ts';
import type { Timeline } from '../porcupine-ts/src/timeline.ts';
import { type Call, type Found, found, type Part } from './part.ts';

export function revisionAnomaly({ isOver }: Part, timeline: Timeline<unknown, unknown>): Found | null {
  const keys = followKeys(timeline as EtcdTimeline, isOver);
  if (keys === null || !('culprit' in keys)) return null;
  const { culprit, summary, others } = keys;
  const proof = [...new Set([culprit, ...others])].sort((a, b) => a.call - b.call);
  return found('contradicts-revisions', { read: culprit.id }, { summary }, proof as readonly Call[]);
}
