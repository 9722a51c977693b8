/**
 * Graphs whose cycles break read atomic or causal: a reader missed a write that it had to see. The order of writes
 * makes nothing visible.
 */

import type { CircleGraph } from './anomalies.ts';
import { Budget } from './budget.ts';
import { type Sight, seenAt } from './graph/cycle-levels.ts';
import { Edges, LINK, RW, WW } from './graph/edges.ts';
import { isReached } from './graph/reach.ts';
import type { Strength } from './levels.ts';
import { withSessions } from './sessions.ts';

/** The shortest cycle is sought among this many reads. */
const READS_MAX = 100;

/** For lists, a reader misses every later element, not only the next. Also counts the readers that missed one. */
export const missedAppends = (
  sight: Sight,
  isTransitive: boolean,
  strength: Strength,
): { readonly edges: Edges; readonly count: number } => {
  const edges = withoutWriteOrder(sight.edges);
  const readers = new Set<number>();
  // This pass has decided the level within the budget once, and a violation needs its example even if the budget is
  // spent by now.
  isReached(sight.edges, sight.overwritten, seenAt(strength, isTransitive), new Budget(), (version, reader) => {
    if (readers.has(reader)) return;
    readers.add(reader);
    if (readers.size > READS_MAX) return;
    const later = edges.helper();
    edges.add(reader, later, RW);
    sight.overwritten.writers(version, (writer) => {
      if (writer !== reader) edges.add(later, writer, LINK);
      return true;
    });
  });
  return { edges, count: readers.size };
};

export const missedWrites = ({ edges, original }: CircleGraph): CircleGraph => ({
  edges: withSessions(withoutWriteOrder(edges)),
  original,
  writeOrder: edges,
});

const withoutWriteOrder = (all: Edges): Edges => {
  const edges = new Edges(all.transactions);
  edges.nodes = all.nodes;
  for (let edge = 0; edge < all.length; edge++)
    if (all.kinds.values[edge] !== WW)
      edges.add(all.sources.values[edge]!, all.targets.values[edge]!, all.kinds.values[edge]!);
  return edges;
};
