/**
 * The levels defined by forbidden cycles. A transaction has two nodes, snapshot and commit. Each level specifies which
 * of them an edge connects, and holds if the result is acyclic. This checks snapshot isolation in linear time: an rw
 * edge starts at the reader's snapshot rather than its commit, so cycles with two adjacent rw edges do not close.
 */

import { type Edges, KINDS_END, LINK, PROCESS, REALTIME, RW, WR, WW } from './graph/edges.ts';
import { type Components, type Graph, graphOf } from './graph/graph.ts';
import { type Level, PLAIN, STRONG, type Strength } from './levels.ts';

export type Ends = 'commit-commit' | 'commit-snapshot' | 'snapshot-commit';

export type CircleLevel = Exclude<Level, 'parallel-snapshot-isolation' | 'causal' | 'read-atomic'>;

/**
 * The nodes that each kind of edge connects. The PROCESS entry also covers REALTIME, and unlisted kinds are ignored.
 */
const ENDS: { readonly [level in CircleLevel]: Readonly<Record<number, Ends>> } = {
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

export const isCircleLevel = (level: Level): level is CircleLevel => level in ENDS;

export const endsOf = (level: CircleLevel, kind: number, strength: Strength): Ends | undefined => {
  if (kind === LINK) return ENDS[level][RW];
  if (kind === PROCESS) return strength === PLAIN ? undefined : ENDS[level][PROCESS];
  if (kind === REALTIME) return strength === STRONG ? ENDS[level][PROCESS] : undefined;
  return ENDS[level][kind];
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

export const levelGraph = (edges: Edges, level: CircleLevel, strength: Strength): LevelGraph => {
  const hasSnapshots = ENDS[level][RW] === 'snapshot-commit';
  const { transactions } = edges;
  const sources = edges.sources.used;
  const targets = edges.targets.used;
  const kinds = edges.kinds.used;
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
  const isIn = new Uint8Array(KINDS_END);
  for (let kind = 1; kind < KINDS_END; kind *= 2) {
    const ends = endsOf(level, kind, strength);
    isIn[kind] = ends === undefined ? 0 : 1;
    leavesSnapshot[kind] = ends === 'snapshot-commit' ? 1 : 0;
    entersSnapshot[kind] = ends === 'commit-snapshot' ? 1 : 0;
  }
  const { length } = edges;
  const graph = graphOf(
    hasSnapshots ? edges.nodes + transactions : edges.nodes,
    hasSnapshots ? length + transactions : length,
    (edge) => {
      if (edge >= length) return 2 * (edge - length);
      const kind = kinds[edge]!;
      if (isIn[kind] === 0) return -1;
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
export const closesCircle = (
  edges: Edges,
  graph: LevelGraph,
  { of, anyCircular }: Components,
  kindMask: number,
): boolean => {
  if (!anyCircular) return false;
  const kinds = edges.kinds.used;
  for (let node = 0; node < graph.nodes; node++)
    for (let at = graph.offsets[node]!; at < graph.offsets[node + 1]!; at++) {
      const edge = graph.edges[at]!;
      if (edge < edges.length && (kinds[edge]! & kindMask) !== 0 && of[node] === of[graph.targets[at]!]) return true;
    }
  return false;
};
