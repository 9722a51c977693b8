/**
 * Finds periods in which several nodes report being leader. Raft allows this, but it is a good place to look for bugs.
 */

import type { NodeSpan } from './timeline.ts';

/** A period in which two or more nodes each consider themselves leader. */
export interface LeaderOverlap {
  readonly from: number;
  readonly to: number;
  /** The leaders and their terms, e.g. "n2 t4, n1 t5". */
  readonly description: string;
}

/** Counts only leaders that are up and not paused, and that belong to the same group, such as a shard. */
export function findConcurrentLeaders(spans: ReadonlyMap<string, readonly NodeSpan[]>): LeaderOverlap[] {
  const leaderSpans = [...spans.values()]
    .flat()
    .filter((span) => span.up && !span.paused && span.role === 'leader' && span.to > span.from);
  const boundaries = [...new Set(leaderSpans.flatMap((span) => [span.from, span.to]))].sort((a, b) => a - b);
  const overlaps: LeaderOverlap[] = [];
  for (let i = 0; i + 1 < boundaries.length; i++) {
    const from = boundaries[i] as number;
    const to = boundaries[i + 1] as number;
    const leading = leaderSpans.filter((span) => span.from <= from && span.to >= to);
    const concurrent = leading.filter((span) => leading.some((other) => other !== span && other.group === span.group));
    if (concurrent.length < 2) continue;
    const description = concurrent
      .map(({ node, term }) => (term === null ? node : `${node} in term ${term}`))
      .join(', ');
    const previous = overlaps.at(-1);
    if (previous !== undefined && previous.to === from && previous.description === description)
      overlaps[overlaps.length - 1] = { ...previous, to };
    else overlaps.push({ from, to, description });
  }
  return overlaps;
}
