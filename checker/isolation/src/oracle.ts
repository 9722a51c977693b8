/** Determines which edges a level forbids, given the known edges. Only for graphs small enough to store the transitive closure. */

import { Closure } from './closure.ts';
import { type Edges, PROCESS, REALTIME, RW, WR, WW } from './edges.ts';
import { graphOf } from './graph.ts';
import { type Level, PLAIN, SESSION, type Strength } from './levels.ts';
import { type CircleLevel, endsOf, isCircleLevel, levelGraph } from './rules.ts';
import { smoothOrder } from './smooth-order.ts';

export interface Oracle {
  readonly isBroken: boolean;
  /** Whether adding this edge would break the level. False may also mean unknown. */
  readonly forbids: (source: number, target: number, kind: typeof WW | typeof RW) => boolean;
  /** Sorts the transactions by the level's edges, staying close to numeric order. Returns a lookup for each one's position. */
  readonly order: () => (transaction: number) => number;
}

export const timeKinds = (strength: Strength): number => {
  if (strength === PLAIN) return 0;
  return strength === SESSION ? PROCESS : PROCESS | REALTIME;
};

export const oracleOf = (edges: Edges, level: Level, strength: Strength): Oracle =>
  isCircleLevel(level) ? circleOracle(edges, level, strength) : sightOracle(edges, level, strength);

const circleOracle = (edges: Edges, level: CircleLevel, strength: Strength): Oracle => {
  const graph = levelGraph(edges, level, strength);
  const closure = new Closure(graph);
  return {
    isBroken: closure.isCircular,
    forbids(source, target, kind) {
      const ends = endsOf(level, kind, strength);
      if (ends === undefined) return false;
      const from = ends === 'snapshot-commit' ? graph.snapshot(source) : graph.commit(source);
      const to = ends === 'commit-snapshot' ? graph.snapshot(target) : graph.commit(target);
      return closure.reaches(to, from);
    },
    order() {
      // Place snapshots and time nodes as early as possible, and commits in numeric order.
      const places = smoothOrder(graph, (node) => {
        const transaction = graph.transactionOf(node);
        return transaction < edges.transactions && graph.commit(transaction) === node ? transaction : -1;
      });
      return (transaction) => places[graph.commit(transaction)]!;
    },
  };
};

/** For levels that require seeing predecessors. Read atomic counts direct ones, causal follows visibility edges, and PSI any path. */
const sightOracle = (edges: Edges, level: Level, strength: Strength): Oracle => {
  const time = timeKinds(strength);
  const sources = edges.sources.used;
  const targets = edges.targets.used;
  const kinds = edges.kinds.used;
  const closureOf = (mask: number): Closure =>
    new Closure(
      graphOf(
        edges.nodes,
        edges.length,
        (edge) => ((kinds[edge]! & mask) === 0 ? -1 : sources[edge]!),
        (edge) => targets[edge]!,
      ),
    );
  const order = closureOf(WW | WR | time);
  const isParallel = level === 'parallel-snapshot-isolation';
  const path = isParallel ? order : closureOf(level === 'causal' ? WR | time : time);
  const direct = new Set<number>();
  if (level === 'read-atomic')
    for (let edge = 0; edge < edges.length; edge++)
      if (kinds[edge] === WR) direct.add(sources[edge]! * edges.nodes + targets[edge]!);
  const sees = (writer: number, reader: number): boolean =>
    path.reaches(writer, reader) || direct.has(writer * edges.nodes + reader);
  const overwritten: (readonly [reader: number, writer: number])[] = [];
  for (let edge = 0; edge < edges.length; edge++)
    if (kinds[edge] === RW) overwritten.push([sources[edge]!, targets[edge]!]);
  /** Paths with exactly one rw edge; they end in the second copy of a node. */
  const once = isParallel ? onceOverwritten(edges, WW | WR | time) : null;
  return {
    isBroken: order.isCircular || overwritten.some(([reader, writer]) => sees(writer, reader)),
    forbids(source, target, kind) {
      if (kind === RW) return sees(target, source);
      return order.reaches(target, source) || (once?.reaches(target, edges.nodes + source) ?? false);
    },
    order() {
      const places = smoothOrder(order.graph, (node) => (node < edges.transactions ? node : -1));
      return (transaction) => places[transaction]!;
    },
  };
};

const onceOverwritten = (edges: Edges, mask: number): Closure => {
  const { nodes, length } = edges;
  const sources = edges.sources.used;
  const targets = edges.targets.used;
  const kinds = edges.kinds.used;
  const isIn = (edge: number): boolean => (kinds[edge]! & mask) !== 0;
  return new Closure(
    graphOf(
      2 * nodes,
      2 * length,
      (edge) => {
        if (edge < length) return isIn(edge) || kinds[edge] === RW ? sources[edge]! : -1;
        return isIn(edge - length) ? nodes + sources[edge - length]! : -1;
      },
      (edge) => {
        if (edge < length) return kinds[edge] === RW ? nodes + targets[edge]! : targets[edge]!;
        return nodes + targets[edge - length]!;
      },
    ),
  );
};
