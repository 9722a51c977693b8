/** The dependency cycles that break isolation levels, weakest level first, each with its shortest example. */

import type { Budget } from './budget.ts';
import type { Core } from './core.ts';
import type { Evidence, ProvenEdge, StepReference } from './evidence.ts';
import { BROKEN_BY_FAULTS, type FaultName, type Faults } from './faults.ts';
import { type Circle, shortestCircle } from './graph/cycles.ts';
import { type Edges, RW, WR, WW } from './graph/edges.ts';
import { componentsOf } from './graph/graph.ts';
import type { TransactionHistory, Value } from './history.ts';
import {
  type BrokenFrom,
  type Level,
  type LevelName,
  levelName,
  modelOf,
  NEVER,
  STRONG,
  type Strength,
} from './levels.ts';
import { type CircleLevel, levelGraph } from './rules.ts';

type CircleKind = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';

/** "no-order" means that no order explains the transactions. It is used when values were written more than once. */
export type AnomalyName = 'no-order' | FaultName | CircleKind | `${CircleKind}-process` | `${CircleKind}-realtime`;

export interface Anomaly {
  /** Elle's name, except for disordered-appends, garbage-read and no-order. */
  readonly name: AnomalyName;
  /** The weakest level that it breaks. */
  readonly breaks: LevelName;
  /**
   * How often the anomaly occurs. For a cycle, this counts only equally short cycles found within the search budget.
   */
  readonly count: number;
  /**
   * For a fault: the steps that prove it, the offending step first. For a cycle that assumes an order of writes: the
   * steps of other transactions that rule out the remaining orders.
   */
  readonly steps: readonly StepReference[];
  /** For a fault: the affected key. */
  readonly key?: Value;
  /** The value that was read but never written. */
  readonly value?: Value;
  /** For a cycle: each edge orders a transaction before the next one, and the last edge leads back to the first. */
  readonly circle: readonly ProvenEdge[];
  /** Whether the search ruled out shorter cycles of this kind in the graph it examined. */
  readonly isShortest: boolean;
}

/** The reads that show the order of a cycle's writes. They may belong to transactions outside the cycle. */
export const orderReads = ({ circle }: Pick<Anomaly, 'circle'>): readonly StepReference[] =>
  circle.flatMap(({ kind, proof }) => (kind === 'ww' && proof !== undefined ? [proof] : []));

export const SUFFIXES = ['', '-process', '-realtime'] as const;

/** A file that lists one client after the other is full of reads from the future. Counting them gets little work. */
const FUTURE_READS_STEPS = 100_000;

interface Kind {
  readonly name: CircleKind;
  /** The level that this kind of cycle breaks. */
  readonly level: keyof BrokenFrom;
  /** The level whose graph is searched for the path that completes the cycle. */
  readonly walks: CircleLevel;
  readonly closing: number;
}

type Wanted = Pick<Kind, 'name' | 'walks' | 'closing'>;

/** Within a group, each kind implies the later ones. */
const KINDS: readonly (readonly Kind[])[] = [
  [
    { name: 'G0', level: 'read-uncommitted', walks: 'read-uncommitted', closing: WW },
    { name: 'G1c', level: 'read-committed', walks: 'read-committed', closing: WR },
  ],
  [
    { name: 'G-single', level: 'parallel-snapshot-isolation', walks: 'read-committed', closing: RW },
    { name: 'G-nonadjacent', level: 'snapshot-isolation', walks: 'snapshot-isolation', closing: RW },
    { name: 'G2-item', level: 'serializable', walks: 'serializable', closing: RW },
  ],
];

/** A graph in which to search for a level's cycles. */
export interface CircleGraph extends Pick<Core, 'edges' | 'original'> {
  /** The ww edges, if `edges` lacks them. */
  readonly writeOrder?: Edges;
}

/**
 * @param shownBy the graphs that may contain a level's cycle, best first
 * @param from by level: the lowest strength at which cycles break it
 */
export const circleAnomalies = (
  shownBy: (level: keyof BrokenFrom) => readonly CircleGraph[],
  evidence: Evidence,
  from: BrokenFrom,
  budget: Budget,
): readonly Anomaly[] => {
  const anomalies: Anomaly[] = [];
  for (const kinds of KINDS) {
    let milder: Strength | typeof NEVER = NEVER;
    for (const { name, level, walks, closing } of kinds) {
      const strength = from[level];
      if (strength >= milder || strength === NEVER) continue;
      milder = strength;
      const share = name === 'G1c' && strength === STRONG ? budget.part(FUTURE_READS_STEPS) : budget;
      const circle = exampleOf(shownBy(level), { name, walks, closing }, strength, evidence, share);
      anomalies.push({
        name: `${name}${SUFFIXES[strength]}`,
        breaks: levelName(level, strength),
        count: circle?.count ?? 1,
        steps: [],
        circle: circle?.edges ?? [],
        isShortest: circle?.isShortest ?? false,
      });
    }
  }
  return anomalies;
};

/** The levels that forbid only some cycles of a kind, so that the shortest cycle of that kind need not break them. */
export const isPartial = (level: Level): boolean => level === 'prefix' || level === 'causal' || level === 'read-atomic';

/**
 * A cycle that breaks a partial level. @param graphs best first; for causal and read atomic, the first comes from
 * missed-writes.ts
 */
export const partialAnomaly = (
  breaks: LevelName,
  graphs: readonly CircleGraph[],
  evidence: Evidence,
  budget: Budget,
): Anomaly => {
  const { level, strength } = modelOf(breaks);
  const kind: Wanted =
    level === 'prefix'
      ? { name: 'G-nonadjacent', walks: 'prefix', closing: RW }
      : { name: 'G-single', walks: 'read-committed', closing: RW };
  const { edges = [], count = 1, isShortest = false } = exampleOf(graphs, kind, strength, evidence, budget) ?? {};
  const name = edges.filter((edge) => edge.kind === 'rw').length > 1 ? kind.name : 'G-single';
  return { name: `${name}${SUFFIXES[strength]}`, breaks, count, steps: [], circle: edges, isShortest };
};

const exampleOf = (
  graphs: readonly CircleGraph[],
  kind: Wanted,
  strength: Strength,
  evidence: Evidence,
  budget: Budget,
): (Pick<Circle, 'count' | 'isShortest'> & { readonly edges: readonly ProvenEdge[] }) | null => {
  const attempts: readonly Wanted[] = [
    kind,
    // Two writes in unknown order: whichever came first, the other transaction missed it.
    { ...kind, name: 'G2-item', walks: 'serializable' },
    // Alternatively, the reads require each write to precede the other.
    { name: 'G0', walks: 'serializable', closing: WW },
  ];
  for (const attempt of attempts)
    for (const graph of graphs) {
      const circle = circleOf(graph.edges, attempt, strength, budget);
      if (circle !== null) return { ...circle, edges: proven(circle, graph, evidence) };
    }
  return null;
};

const circleOf = (
  edges: Edges,
  { name, walks, closing }: Wanted,
  strength: Strength,
  budget: Budget,
): Circle | null => {
  const graph = levelGraph(edges, walks, strength);
  // In G-single the return path has no rw edge, so the cycle appears only in the full graph.
  const whole = name === 'G-single' ? levelGraph(edges, 'serializable', strength) : graph;
  const { of } = componentsOf(whole);
  const begin = whole.leavesSnapshot[closing] === 1 ? whole.snapshot : whole.commit;
  const end = whole.entersSnapshot[closing] === 1 ? whole.snapshot : whole.commit;
  return shortestCircle(edges, graph, closing, (source, target) => of[begin(source)] === of[end(target)], budget);
};

const proven = ({ hops }: Circle, graph: CircleGraph, evidence: Evidence): readonly ProvenEdge[] => {
  const { original } = graph;
  const { sources, targets, kinds } = graph.writeOrder ?? graph.edges;
  const wroteBefore = (first: number, second: number): boolean =>
    kinds.used.some(
      (kind, edge) =>
        kind === WW && original[sources.values[edge]!] === first && original[targets.values[edge]!] === second,
    );
  return hops.map(({ from, to, kind }) => evidence({ from: original[from]!, to: original[to]!, kind }, wroteBefore));
};

export const faultAnomalies = (history: TransactionHistory, faults: Faults): readonly Anomaly[] => {
  const ownerOf = (step: number): number => {
    for (let transaction = 0; transaction < history.size; transaction++)
      if (step >= history.stepsFrom[transaction]! && step < history.stepsTo[transaction]!) return transaction;
    throw new Error(`step ${step} has no transaction`);
  };
  return Array.from(faults.byName, ([name, { count, steps, value }]) => ({
    name,
    breaks: BROKEN_BY_FAULTS[name],
    count,
    steps: steps.map((step) => {
      const transaction = ownerOf(step);
      return { transaction, step: step - history.stepsFrom[transaction]! };
    }),
    ...(steps[0] === undefined ? {} : { key: history.keys[history.stepKey[steps[0]]!]! }),
    ...(value === undefined ? {} : { value }),
    circle: [],
    isShortest: true,
  }));
};
