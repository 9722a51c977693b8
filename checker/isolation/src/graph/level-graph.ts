/**
 * Turns the dependency graph into a graph that is acyclic exactly if a given level holds.
 *
 * For the levels with snapshots, a transaction becomes two nodes, its snapshot and its commit, with an edge from the
 * first to the second. Each level specifies which of them a dependency connects. This checks snapshot isolation in
 * linear time: an rw edge leads from the reader's snapshot to the writer's commit, so cycles with two adjacent rw edges
 * do not close. These are the cycles that snapshot isolation allows (Cerone and Gotsman, 2016).
 */

import { type Level, PLAIN, STRONG, type Strength } from '../levels/levels.ts';
import { type Edges, KINDS_END, LINK, PROCESS, REALTIME, RW, WR, WW } from './edges.ts';
import { buildGraph, type Components, type Graph } from './graph.ts';

export type Endpoints = 'commit-commit' | 'commit-snapshot' | 'snapshot-commit';

/** The levels that can be expressed as the acyclicity of one graph. */
export type CycleLevel = Exclude<Level, 'parallel-snapshot-isolation' | 'causal' | 'read-atomic'>;

/**
 * The nodes that each kind of edge connects. The PROCESS entry also covers REALTIME, and unlisted kinds are ignored.
 */
const ENDPOINTS: { readonly [level in CycleLevel]: Readonly<Record<number, Endpoints>> } = {
  'read-uncommitted': { [WW]: 'commit-commit', [PROCESS]: 'commit-commit' },
  'read-committed': { [WW]: 'commit-commit', [WR]: 'commit-commit', [PROCESS]: 'commit-commit' },
  prefix: {
    [WW]: 'commit-commit',
    [WR]: 'commit-snapshot',
    [RW]: 'snapshot-commit',
    [PROCESS]: 'commit-snapshot',
  },
  'snapshot-isolation': {
    [WW]: 'commit-snapshot',
    [WR]: 'commit-snapshot',
    [RW]: 'snapshot-commit',
    [PROCESS]: 'commit-snapshot',
  },
  serializable: {
    [WW]: 'commit-commit',
    [WR]: 'commit-commit',
    [RW]: 'commit-commit',
    [PROCESS]: 'commit-commit',
  },
};

export const isCycleLevel = (level: Level): level is CycleLevel => level in ENDPOINTS;

export const endpointsOf = (level: CycleLevel, kind: number, strength: Strength): Endpoints | undefined => {
  if (kind === LINK) return ENDPOINTS[level][RW];
  if (kind === PROCESS) return strength === PLAIN ? undefined : ENDPOINTS[level][PROCESS];
  if (kind === REALTIME) return strength === STRONG ? ENDPOINTS[level][PROCESS] : undefined;
  return ENDPOINTS[level][kind];
};

/** The dependency graph under the rules of one level. */
export interface LevelGraph extends Graph {
  /** Transaction t has snapshot node 2t and commit node 2t + 1. For levels without snapshots, both are node t. */
  readonly snapshot: (node: number) => number;
  readonly commit: (node: number) => number;
  readonly transactionOf: (node: number) => number;
  /**
   * Whether each kind of edge starts at a snapshot node, and whether it ends at one. Otherwise it uses the commit node.
   */
  readonly leavesSnapshot: Uint8Array;
  readonly entersSnapshot: Uint8Array;
}

export const buildLevelGraph = (edges: Edges, level: CycleLevel, strength: Strength): LevelGraph => {
  const hasSnapshots = ENDPOINTS[level][RW] === 'snapshot-commit';
  const { transactions } = edges;
  const sources = edges.sources.used;
  const targets = edges.targets.used;
  const kinds = edges.kinds.used;
  // Helper nodes are not split, and follow the nodes of all transactions.
  const snapshot = (node: number): number => {
    if (!hasSnapshots) return node;
    return node < transactions ? 2 * node : transactions + node;
  };
  const commit = (node: number): number => {
    if (!hasSnapshots) return node;
    return node < transactions ? 2 * node + 1 : transactions + node;
  };
  const leavesSnapshot = new Uint8Array(KINDS_END);
  const entersSnapshot = new Uint8Array(KINDS_END);
  const isIncluded = new Uint8Array(KINDS_END);
  for (let kind = 1; kind < KINDS_END; kind *= 2) {
    const endpoints = endpointsOf(level, kind, strength);
    isIncluded[kind] = endpoints === undefined ? 0 : 1;
    leavesSnapshot[kind] = endpoints === 'snapshot-commit' ? 1 : 0;
    entersSnapshot[kind] = endpoints === 'commit-snapshot' ? 1 : 0;
  }
  const { length } = edges;
  // The edges numbered from `length` on are the added ones, from each transaction's snapshot to its commit.
  const graph = buildGraph(
    hasSnapshots ? edges.nodes + transactions : edges.nodes,
    hasSnapshots ? length + transactions : length,
    (edge) => {
      if (edge >= length) return 2 * (edge - length);
      const kind = kinds[edge]!;
      if (isIncluded[kind] === 0) return -1;
      return leavesSnapshot[kind] === 1 ? snapshot(sources[edge]!) : commit(sources[edge]!);
    },
    (edge) => {
      if (edge >= length) return 2 * (edge - length) + 1;
      return entersSnapshot[kinds[edge]!] === 1 ? snapshot(targets[edge]!) : commit(targets[edge]!);
    },
  );
  const transactionOf = (node: number): number => (hasSnapshots ? node >>> 1 : node);
  return { ...graph, snapshot, commit, transactionOf, leavesSnapshot, entersSnapshot };
};

/** Whether an edge of a kind in `kindMask` lies on a cycle of the level's graph. */
export const hasCycleThrough = (
  edges: Edges,
  graph: LevelGraph,
  { componentOf, hasCycle }: Components,
  kindMask: number,
): boolean => {
  if (!hasCycle) return false;
  const kinds = edges.kinds.used;
  for (let node = 0; node < graph.nodes; node++)
    for (let at = graph.offsets[node]!; at < graph.offsets[node + 1]!; at++) {
      const edge = graph.edges[at]!;
      if (
        edge < edges.length &&
        (kinds[edge]! & kindMask) !== 0 &&
        componentOf[node] === componentOf[graph.targets[at]!]
      )
        return true;
    }
  return false;
};
