/**
 * The input of the search for a version order: a polygraph (Papadimitriou, 1979), which is a graph of known
 * dependencies plus choices between further edges. Here the choices are implicit: any two chains of versions of one key
 * must be ordered one way or the other. A level holds if some set of choices leaves no forbidden cycle.
 */

import { type Edges, RW, WW } from '../graph/edges.ts';
import type { Graph } from '../graph/graph.ts';
import { groupItems, targetsOf } from '../graph/groups.ts';
import { buildLevelGraph, isCycleLevel, type LevelGraph } from '../graph/level-graph.ts';
import { sortTopologically, type TopologicalOrder } from '../graph/topological-sort.ts';
import type { ConsistencyModel, Level } from '../levels/levels.ts';

/**
 * A chain is one or more versions of a key that no other version can come between. The order of a key's chains is
 * unknown.
 */
export interface Chains {
  /** For each chain, its key. The chains of a key have consecutive numbers. */
  readonly key: Int32Array;
  /** For each chain, the writers of its first and of its last version. */
  readonly firstWriter: Int32Array;
  readonly lastWriter: Int32Array;
  /** Maps a chain to the readers of its last version. */
  readonly readers: Graph;
}

export interface Polygraph {
  /** The edges that every write order has. */
  readonly edges: Edges;
  readonly chains: Chains;
  /** For each transaction, a guess of when it took effect. A bad guess only costs time. */
  readonly estimatedTime: Float64Array;
}

/** The graph that must stay acyclic at a level, in topological order. */
export interface Layout extends TopologicalOrder {
  readonly level: Level;
  readonly graph: LevelGraph;
  /**
   * The node at which a transaction's incoming ww edges end: its snapshot at snapshot isolation, otherwise its commit.
   */
  readonly wwTarget: (transaction: number) => number;
}

/** Null if the graph has a cycle. For causal and parallel snapshot isolation it leaves out the rw edges. */
export const buildLayout = (
  { edges, estimatedTime }: Polygraph,
  { level, strength }: ConsistencyModel,
): Layout | null => {
  const graph = buildLevelGraph(edges, isCycleLevel(level) ? level : 'read-committed', strength);
  const rank = new Float64Array(graph.nodes).fill(-1);
  for (let transaction = 0; transaction < edges.transactions; transaction++)
    rank[graph.snapshot(transaction)] = rank[graph.commit(transaction)] = estimatedTime[transaction]!;
  const order = sortTopologically(graph, rank);
  return order && { ...order, level, graph, wwTarget: graph.entersSnapshot[WW] === 1 ? graph.snapshot : graph.commit };
};

/** All chains, by the position of their first commit. */
export const sortChainsByPosition = ({ firstWriter }: Chains, { graph, positionOf }: Layout): Int32Array =>
  groupItems(graph.nodes, firstWriter.length, (chain) => positionOf[graph.commit(firstWriter[chain]!)]!).targets;

/** All chains, by key and then by position. */
export const sortChainsByKey = (chains: Chains, layout: Layout): Int32Array => {
  const byPosition = sortChainsByPosition(chains, layout);
  const keyCount = (chains.key.at(-1) ?? 0) + 1;
  return groupItems(keyCount, byPosition.length, (at) => chains.key[byPosition[at]!]!).targets.map(
    (at) => byPosition[at]!,
  );
};

/** Adds the ww and rw edges that follow if one chain precedes another. */
export const addPrecedence = ({ edges, chains }: Polygraph, before: number, after: number): void => {
  const writer = chains.firstWriter[after]!;
  edges.add(chains.lastWriter[before]!, writer, WW);
  for (const reader of targetsOf(chains.readers, before)) if (reader !== writer) edges.add(reader, writer, RW);
};
