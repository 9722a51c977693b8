/**
 * Builds the anomalies that a check reports. The list-append and register checkers first decide which levels are
 * broken, and then call this file for an example of each violation: a shortest dependency cycle, with the steps (Elle's
 * micro-operations) that prove its edges. Nothing here changes which levels hold.
 *
 * Cycles are classified as by Adya (1999) and Elle (Kingsbury and Alvaro, 2020):
 *
 * - G0 has only ww edges.
 * - G1c has wr edges, and perhaps ww edges.
 * - G-single has exactly one rw edge.
 * - G-nonadjacent has several rw edges, no two of them in a row.
 * - G2-item has rw edges in any position.
 *
 * To find a cycle of a given kind, take an edge that the kind requires (the closing edge), and search for a path from
 * its target back to its source over the edges that the kind allows. The `Strength` of a level says whether process and
 * realtime edges count too, which adds "-process" or "-realtime" to the anomaly's name.
 */

import type { Budget } from '../budget.ts';
import { type Cycle, findShortestCycle } from '../graph/cycles.ts';
import type { CyclicSubgraph } from '../graph/cyclic-subgraph.ts';
import { type Edges, RW, WR, WW } from '../graph/edges.ts';
import { findComponents } from '../graph/graph.ts';
import { buildLevelGraph, type CycleLevel } from '../graph/level-graph.ts';
import type { TransactionHistory, Value } from '../history/history.ts';
import {
  type Level,
  type LevelBounds,
  type LevelName,
  levelName,
  modelOf,
  NEVER_BROKEN,
  STRONG,
  type Strength,
} from '../levels/levels.ts';
import type { EdgeProver, ProvenEdge, StepReference } from './evidence.ts';
import { type NonCycleAnomalies, type NonCycleAnomalyName, WEAKEST_LEVEL_BROKEN_BY } from './non-cycle.ts';

type CycleName = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';

/** "no-order" means that no order explains the transactions. It is used when values were written more than once. */
export type AnomalyName =
  'no-order' | NonCycleAnomalyName | CycleName | `${CycleName}-process` | `${CycleName}-realtime`;

export interface Anomaly {
  /** Elle's name, except for disordered-appends, garbage-read, premature-read and no-order. */
  readonly name: AnomalyName;
  /** The weakest level that it breaks. */
  readonly breaks: LevelName;
  /**
   * How often the anomaly occurs. For a cycle, this counts only equally short cycles found within the search budget.
   */
  readonly count: number;
  /**
   * For a non-cycle anomaly: the steps that prove it, the offending step first. For a cycle that assumes an order of
   * writes: the steps of other transactions that rule out the remaining orders.
   */
  readonly steps: readonly StepReference[];
  /** For a non-cycle anomaly: the affected key. */
  readonly key?: Value;
  /** The value that was read but never written. */
  readonly value?: Value;
  /**
   * The cycle, or empty if there is none. Each edge orders a transaction before the next one, and the last edge leads
   * back to the first. Stored verdicts contain this field, so its name cannot change.
   */
  readonly circle: readonly ProvenEdge[];
  /** Whether the search ruled out shorter cycles of this kind in the graph it examined. */
  readonly isShortest: boolean;
}

/** The reads that show the order of a cycle's writes. They may belong to transactions outside the cycle. */
export const findVersionOrderReads = ({ circle: cycle }: Pick<Anomaly, 'circle'>): readonly StepReference[] =>
  cycle.flatMap(({ kind, proof }) => (kind === 'ww' && proof !== undefined ? [proof] : []));

/** Indexed by strength: 0 counts only ww, wr and rw edges, 1 also process edges, and 2 (STRONG) also realtime edges. */
export const SUFFIX_BY_STRENGTH = ['', '-process', '-realtime'] as const;

/**
 * The work allowed for an example of G1c-realtime. A history file that lists one client after the other seems full of
 * reads from the future, and counting them all would waste the budget.
 */
const REALTIME_G1C_WORK = 100_000;

interface CycleKind {
  readonly name: CycleName;
  /** The level that this kind of cycle breaks. */
  readonly level: keyof LevelBounds;
  /** The level whose graph is searched for the path that completes the cycle. */
  readonly pathLevel: CycleLevel;
  /** The kind of edge that the cycle must contain: WW, WR or RW. */
  readonly closingEdge: number;
}

type CycleQuery = Pick<CycleKind, 'name' | 'pathLevel' | 'closingEdge'>;

/**
 * The cycles without rw edges, then those with them. Within a group, a cycle of one kind also breaks the levels of the
 * later kinds, so a later kind is reported only if it occurs at a lower strength.
 */
const CYCLE_KIND_GROUPS: readonly (readonly CycleKind[])[] = [
  [
    { name: 'G0', level: 'read-uncommitted', pathLevel: 'read-uncommitted', closingEdge: WW },
    { name: 'G1c', level: 'read-committed', pathLevel: 'read-committed', closingEdge: WR },
  ],
  [
    { name: 'G-single', level: 'parallel-snapshot-isolation', pathLevel: 'read-committed', closingEdge: RW },
    { name: 'G-nonadjacent', level: 'snapshot-isolation', pathLevel: 'snapshot-isolation', closingEdge: RW },
    { name: 'G2-item', level: 'serializable', pathLevel: 'serializable', closingEdge: RW },
  ],
];

/** A graph in which to search for cycles. `numberInHistory` maps its nodes to the transactions of the history. */
export interface CycleGraph extends Pick<CyclicSubgraph, 'edges' | 'numberInHistory'> {
  /** The ww edges, if `edges` lacks them. */
  readonly writeOrder?: Edges;
}

/**
 * Finds an example of each kind of cycle that is known to occur, weakest level first.
 * @param graphsFor the graphs that may contain a level's cycle, best first
 * @param brokenFromStrength for each level, the lowest strength at which cycles break it
 */
export const findCycleAnomalies = (
  graphsFor: (level: keyof LevelBounds) => readonly CycleGraph[],
  proveEdge: EdgeProver,
  brokenFromStrength: LevelBounds,
  budget: Budget,
): readonly Anomaly[] => {
  const anomalies: Anomaly[] = [];
  for (const kinds of CYCLE_KIND_GROUPS) {
    let lowestReportedStrength: Strength | typeof NEVER_BROKEN = NEVER_BROKEN;
    for (const { name, level, pathLevel, closingEdge } of kinds) {
      const strength = brokenFromStrength[level];
      if (strength >= lowestReportedStrength || strength === NEVER_BROKEN) continue;
      lowestReportedStrength = strength;
      const searchBudget = name === 'G1c' && strength === STRONG ? budget.createShare(REALTIME_G1C_WORK) : budget;
      const cycle = findProvenCycle(
        graphsFor(level),
        { name, pathLevel, closingEdge },
        strength,
        proveEdge,
        searchBudget,
      );
      anomalies.push({
        name: `${name}${SUFFIX_BY_STRENGTH[strength]}`,
        breaks: levelName(level, strength),
        count: cycle?.count ?? 1,
        steps: [],
        circle: cycle?.edges ?? [],
        isShortest: cycle?.isShortest ?? false,
      });
    }
  }
  return anomalies;
};

/**
 * Whether the level forbids only some cycles of a kind: prefix consistency some of G-nonadjacent, causal and read
 * atomic some of G-single. The shortest cycle of the kind need not break such a level, which therefore needs an example
 * of its own.
 */
export const needsSpecificCycle = (level: Level): boolean =>
  level === 'prefix' || level === 'causal' || level === 'read-atomic';

/**
 * Finds a cycle that breaks prefix consistency, causal consistency or read atomic.
 * @param graphs best first; for causal and read atomic, the first comes from missed-writes.ts
 */
export const findSpecificCycleAnomaly = (
  breaks: LevelName,
  graphs: readonly CycleGraph[],
  proveEdge: EdgeProver,
  budget: Budget,
): Anomaly => {
  const { level, strength } = modelOf(breaks);
  const query: CycleQuery =
    level === 'prefix'
      ? { name: 'G-nonadjacent', pathLevel: 'prefix', closingEdge: RW }
      : { name: 'G-single', pathLevel: 'read-committed', closingEdge: RW };
  const {
    edges = [],
    count = 1,
    isShortest = false,
  } = findProvenCycle(graphs, query, strength, proveEdge, budget) ?? {};
  const name = edges.filter((edge) => edge.kind === 'rw').length > 1 ? query.name : 'G-single';
  return { name: `${name}${SUFFIX_BY_STRENGTH[strength]}`, breaks, count, steps: [], circle: edges, isShortest };
};

/**
 * Finds a cycle that matches the query and proves its edges. Where the version order is unknown, the graphs may show
 * the violation only as a cycle of another kind, so two more general queries serve as fallbacks.
 */
const findProvenCycle = (
  graphs: readonly CycleGraph[],
  query: CycleQuery,
  strength: Strength,
  proveEdge: EdgeProver,
  budget: Budget,
): (Pick<Cycle, 'count' | 'isShortest'> & { readonly edges: readonly ProvenEdge[] }) | null => {
  const attempts: readonly CycleQuery[] = [
    query,
    // Two writes in unknown order: whichever came first, the other transaction missed it.
    { ...query, name: 'G2-item', pathLevel: 'serializable' },
    // Alternatively, the reads require each write to precede the other.
    { name: 'G0', pathLevel: 'serializable', closingEdge: WW },
  ];
  for (const attempt of attempts)
    for (const graph of graphs) {
      const cycle = findCycle(graph.edges, attempt, strength, budget);
      if (cycle !== null) return { ...cycle, edges: proveCycle(cycle, graph, proveEdge) };
    }
  return null;
};

const findCycle = (
  edges: Edges,
  { name, pathLevel, closingEdge }: CycleQuery,
  strength: Strength,
  budget: Budget,
): Cycle | null => {
  const pathGraph = buildLevelGraph(edges, pathLevel, strength);
  // In G-single the return path has no rw edge, so the cycle appears only in the full graph.
  const fullGraph = name === 'G-single' ? buildLevelGraph(edges, 'serializable', strength) : pathGraph;
  const { componentOf } = findComponents(fullGraph);
  // The graph may split a transaction into a snapshot node and a commit node. The edge's kind says which one it uses.
  const sourceNodeOf = fullGraph.leavesSnapshot[closingEdge] === 1 ? fullGraph.snapshot : fullGraph.commit;
  const targetNodeOf = fullGraph.entersSnapshot[closingEdge] === 1 ? fullGraph.snapshot : fullGraph.commit;
  const isInOneComponent = (source: number, target: number): boolean =>
    componentOf[sourceNodeOf(source)] === componentOf[targetNodeOf(target)];
  return findShortestCycle(edges, pathGraph, closingEdge, isInOneComponent, budget);
};

/** Translates a cycle to the transaction numbers of the history, and attaches the steps that prove each edge. */
const proveCycle = ({ hops }: Cycle, graph: CycleGraph, proveEdge: EdgeProver): readonly ProvenEdge[] => {
  const { numberInHistory } = graph;
  const { sources, targets, kinds } = graph.writeOrder ?? graph.edges;
  const wroteBefore = (first: number, second: number): boolean =>
    kinds.used.some(
      (kind, edge) =>
        kind === WW &&
        numberInHistory[sources.values[edge]!] === first &&
        numberInHistory[targets.values[edge]!] === second,
    );
  return hops.map(({ from, to, kind }) =>
    proveEdge({ from: numberInHistory[from]!, to: numberInHistory[to]!, kind }, wroteBefore),
  );
};

/**
 * Converts G1a, G1b and the other non-cycle anomalies to the reported form, in which steps count from the start of
 * their transaction.
 */
export const listNonCycleAnomalies = (
  history: TransactionHistory,
  nonCycleAnomalies: NonCycleAnomalies,
): readonly Anomaly[] => {
  const transactionOf = (step: number): number => {
    for (let transaction = 0; transaction < history.size; transaction++)
      if (step >= history.stepsFrom[transaction]! && step < history.stepsTo[transaction]!) return transaction;
    throw new Error(`step ${step} has no transaction`);
  };
  return Array.from(nonCycleAnomalies.byName, ([name, { count, steps, value }]) => ({
    name,
    breaks: WEAKEST_LEVEL_BROKEN_BY[name],
    count,
    steps: steps.map((step) => {
      const transaction = transactionOf(step);
      return { transaction, step: step - history.stepsFrom[transaction]! };
    }),
    ...(steps[0] === undefined ? {} : { key: history.keys[history.stepKey[steps[0]]!]! }),
    ...(value === undefined ? {} : { value }),
    circle: [],
    isShortest: true,
  }));
};
