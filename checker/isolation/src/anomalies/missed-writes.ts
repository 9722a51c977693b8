/**
 * Builds the graphs in which anomalies.ts looks for an example, once read atomic or causal consistency is known to be
 * broken.
 *
 * Both levels are broken when a reader misses a write that is visible to it: a path of wr, process or realtime edges
 * leads from the writer to the reader, and an rw edge leads back. That is a G-single cycle, but not every G-single
 * cycle will do, because at these levels a ww edge does not make its source visible. So these graphs leave out the ww
 * edges.
 */

import { Budget } from '../budget.ts';
import { type Visibility, visibilityRuleAt } from '../graph/cycle-levels.ts';
import { Edges, LINK, RW, WW } from '../graph/edges.ts';
import { makeSessionsTransitive } from '../graph/session-edges.ts';
import { findVisibleOverwrites } from '../graph/visible-overwrites.ts';
import type { Strength } from '../levels/levels.ts';
import type { CycleGraph } from './anomalies.ts';

/** Only this many stale readers get rw edges, which bounds the search for the shortest cycle. */
const STALE_READERS_MAX = 100;

/**
 * For list-append: the visibility graph, plus rw edges from each stale reader to the writers of all the elements that
 * it missed. `count` is the number of stale readers.
 * @param isTransitive true for causal, false for read atomic
 * @param strength whether session order and real time make transactions visible too
 */
export const buildMissedAppendGraph = (
  visibility: Visibility,
  isTransitive: boolean,
  strength: Strength,
): { readonly edges: Edges; readonly count: number } => {
  const edges = copyWithoutWwEdges(visibility.edges);
  const staleReaders = new Set<number>();
  // The budget is unlimited because a violation needs its example even if time is up. The same search has already
  // decided the level once within the budget.
  findVisibleOverwrites(
    visibility.edges,
    visibility.overwritten,
    visibilityRuleAt(strength, isTransitive),
    new Budget(),
    (version, reader) => {
      if (staleReaders.has(reader)) return;
      staleReaders.add(reader);
      if (staleReaders.size > STALE_READERS_MAX) return;
      // One helper node stands for all overwriters: reader -rw-> helper -link-> each writer.
      const overwriters = edges.addHelperNode();
      edges.add(reader, overwriters, RW);
      visibility.overwritten.forEachOverwriter(version, (writer) => {
        if (writer !== reader) edges.add(overwriters, writer, LINK);
        return true;
      });
    },
  );
  return { edges, count: staleReaders.size };
};

/**
 * For registers, whose graph has its rw edges already. The ww edges are kept aside in `writeOrder`, where they tell
 * which key an rw edge is about.
 */
export const buildMissedWriteGraph = ({ edges, numberInHistory }: CycleGraph): CycleGraph => ({
  edges: makeSessionsTransitive(copyWithoutWwEdges(edges)),
  numberInHistory,
  writeOrder: edges,
});

const copyWithoutWwEdges = (graph: Edges): Edges => {
  const edges = new Edges(graph.transactions);
  edges.nodes = graph.nodes;
  for (let edge = 0; edge < graph.length; edge++)
    if (graph.kinds.values[edge] !== WW)
      edges.add(graph.sources.values[edge]!, graph.targets.values[edge]!, graph.kinds.values[edge]!);
  return edges;
};
