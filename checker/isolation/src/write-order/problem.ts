/** What is known about a history whose write order is partly open. A level holds if some write order satisfies it. */

import { type Edges, RW, WW } from '../graph/edges.ts';
import type { Graph } from '../graph/graph.ts';
import { groupsOf, targetsOf } from '../groups.ts';
import type { Level, Model } from '../levels.ts';
import { isCircleLevel, type LevelGraph, levelGraph } from '../rules.ts';
import { type Order, smoothOrder } from '../smooth-order.ts';

/** A run is one or more versions of a key that no other version can come between. The order of a key's runs is open. */
export interface Runs {
  /** For each run, its key. The runs of a key have consecutive numbers. */
  readonly key: Int32Array;
  /** For each run, the writers of its first and of its last version. */
  readonly first: Int32Array;
  readonly last: Int32Array;
  /** Leads from a run to the readers of its last version. */
  readonly readers: Graph;
}

export interface Problem {
  /** The edges that every write order has. */
  readonly edges: Edges;
  readonly runs: Runs;
  /** For each transaction, a guess of when it took effect. A bad guess only costs time. */
  readonly likelyTime: Float64Array;
}

/** The graph that must stay acyclic at a level, in topological order. */
export interface Layout extends Order {
  readonly level: Level;
  readonly graph: LevelGraph;
  /** The node of a transaction that must follow the commit of a write that it overwrote. */
  readonly entry: (transaction: number) => number;
}

/** Null if the graph has a cycle. For causal and parallel snapshot isolation it leaves out the rw edges. */
export const layoutOf = ({ edges, likelyTime }: Problem, { level, strength }: Model): Layout | null => {
  const graph = levelGraph(edges, isCircleLevel(level) ? level : 'read-committed', strength);
  const rank = new Float64Array(graph.nodes).fill(-1);
  for (let transaction = 0; transaction < edges.transactions; transaction++)
    rank[graph.snapshot(transaction)] = rank[graph.commit(transaction)] = likelyTime[transaction]!;
  const order = smoothOrder(graph, rank);
  return order && { ...order, level, graph, entry: graph.entersSnapshot[WW] === 1 ? graph.snapshot : graph.commit };
};

/** All runs, by the place of their first commit. */
export const runsByPlace = ({ first }: Runs, { graph, placeOf }: Layout): Int32Array =>
  groupsOf(graph.nodes, first.length, (run) => placeOf[graph.commit(first[run]!)]!).targets;

/** All runs, by key and then by place. */
export const runsByKey = (runs: Runs, layout: Layout): Int32Array => {
  const byPlace = runsByPlace(runs, layout);
  const keys = (runs.key.at(-1) ?? 0) + 1;
  return groupsOf(keys, byPlace.length, (at) => runs.key[byPlace[at]!]!).targets.map((at) => byPlace[at]!);
};

/** Adds the edges that follow if one run precedes another. */
export const addPrecedence = ({ edges, runs }: Problem, before: number, after: number): void => {
  const writer = runs.first[after]!;
  edges.add(runs.last[before]!, writer, WW);
  for (const reader of targetsOf(runs.readers, before)) if (reader !== writer) edges.add(reader, writer, RW);
};
