/**
 * Settles version orders by reachability before the solver runs, after Cobra (Tan et al., 2020) and PolySI (Huang et
 * al., 2023). A chain is a run of consecutive versions of a key. Putting chain A before chain B adds a ww edge from A's
 * last writer to B's first, and rw edges from A's readers to that writer. If one of these would close a cycle, B must
 * precede A, and the edges of that order become known.
 *
 * Nodes are identified by their position in the layout, a topological order of the known edges. Reachability is known
 * only within a window of positions, so pairs that lie further apart are left to the solver.
 */

import type { Budget } from '../budget.ts';
import { RW, WW } from '../graph/edges.ts';
import { isCycleLevel } from '../graph/level-graph.ts';
import { type Layout, type Polygraph, sortChainsByKey } from './polygraph.ts';
import type { Reachability } from './reachability.ts';

/** Runs one round of pruning. Adds to the polygraph's edges, but only those that no known path implies. */
export const prunePolygraph = (
  { edges, chains }: Polygraph,
  layout: Layout,
  paths: Reachability,
  budget: Budget,
): void => {
  const { graph, positionOf } = layout;
  // The readers of chain c are at the indices from offsets[c] up to offsets[c + 1].
  const { offsets, targets: readers } = chains.readers;
  // Layout positions: by chain, where its incoming ww edges end and where its first and last writers commit; by reader,
  // its snapshot.
  const wwTarget = chains.firstWriter.map((writer) => positionOf[layout.wwTarget(writer)]!);
  const firstCommit = chains.firstWriter.map((writer) => positionOf[graph.commit(writer)]!);
  const lastCommit = chains.lastWriter.map((writer) => positionOf[graph.commit(writer)]!);
  const readerSnapshots = readers.map((reader) => positionOf[graph.snapshot(reader)]!);
  const hasRwEdges = isCycleLevel(layout.level);

  /** Whether the opposite order would close a cycle, by its ww edge or by one of its rw edges. */
  const mustPrecede = (before: number, after: number): boolean => {
    if (paths.reaches(wwTarget[before]!, lastCommit[after]!)) return true;
    budget.spend(1 + offsets[after + 1]! - offsets[after]!);
    for (let at = offsets[after]!; at < offsets[after + 1]!; at++)
      if (paths.reaches(firstCommit[before]!, readerSnapshots[at]!)) return true;
    return false;
  };
  const isOrdered = (before: number, after: number): boolean => paths.reaches(lastCommit[before]!, wwTarget[after]!);
  /** An edge is not worth adding if it may end outside the window, or if a known path implies it. */
  const isRedundant = (from: number, to: number): boolean =>
    to - from >= paths.guaranteedWindow || paths.reaches(from, to);
  const addOrderEdges = (before: number, after: number): void => {
    const writer = chains.firstWriter[after]!;
    const { length } = edges;
    for (let at = offsets[before]!; at < offsets[before + 1]!; at++) {
      // If the layout has no rw edges (parallel snapshot isolation), one matters only if it closes a cycle.
      const isNew = hasRwEdges
        ? !isRedundant(readerSnapshots[at]!, firstCommit[after]!)
        : paths.reaches(firstCommit[after]!, readerSnapshots[at]!);
      if (isNew && readers[at] !== writer) edges.add(readers[at]!, writer, RW);
    }
    // An example needs the ww edge to tell which key an rw edge is about.
    if (edges.length > length || !isRedundant(lastCommit[before]!, wwTarget[after]!))
      edges.add(chains.lastWriter[before]!, writer, WW);
  };

  const sorted = sortChainsByKey(chains, layout);
  /** For each index of `sorted`, the last index whose chain may still precede it. */
  const lastUnordered = new Int32Array(sorted.length);
  for (let at = sorted.length - 1; at >= 0 && budget.spend(10); at--) {
    const chain = sorted[at]!;
    const successors: number[] = [];
    let predecessors: number[] = [];
    lastUnordered[at] = at;
    for (let next = at + 1, end = sorted.length - 1; next <= end; next++) {
      const other = sorted[next]!;
      if (chains.key[other] !== chains.key[chain] || firstCommit[other]! - lastCommit[chain]! > paths.window) break;
      budget.spend(1 + successors.length + predecessors.length);
      if (mustPrecede(chain, other)) {
        // Whatever must follow the other chain follows this one too, and need not be examined.
        end = Math.min(end, lastUnordered[next]!);
        if (!successors.some((earlier) => isOrdered(earlier, other))) successors.push(other);
        continue;
      }
      lastUnordered[at] = next;
      if (mustPrecede(other, chain))
        predecessors = [...predecessors.filter((earlier) => !isOrdered(earlier, other)), other];
    }
    for (const other of successors) addOrderEdges(chain, other);
    for (const other of predecessors) addOrderEdges(other, chain);
  }
};
