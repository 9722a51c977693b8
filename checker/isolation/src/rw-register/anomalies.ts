/** Picks the cycles that show why the levels of a register history are broken. */

import { type Anomaly, type CircleGraph, circleAnomalies, partialAnomaly, SUFFIXES } from '../anomalies.ts';
import type { Budget } from '../budget.ts';
import type { Evidence } from '../evidence.ts';
import { circlesIn } from '../graph/cycle-levels.ts';
import type { Edges } from '../graph/edges.ts';
import type { LevelSearch } from '../level-search.ts';
import {
  type BrokenFrom,
  type From,
  impliedBy,
  type Level,
  type LevelName,
  modelOf,
  NEVER,
  UNBROKEN,
} from '../levels.ts';
import { missedWrites } from '../missed-writes.ts';

/** The work for cycles that break no further level. */
const CERTAIN_STEPS = 5_000_000;
/** A cycle of this length is still easy to follow. */
const SHORT_CIRCLE = 4;

const wholeGraph = (edges: Edges): CircleGraph => ({
  edges,
  original: new Int32Array(edges.transactions).map((_, at) => at),
});

const least = (...strengths: From[]): From => Math.min(...strengths) as From;

/**
 * A level is skipped if a weaker one is broken, since the same anomaly breaks both.
 * @param certainEdges where read committed is broken, no stronger level was examined, but these may have more cycles
 */
export const registerAnomalies = (
  search: LevelSearch,
  certainEdges: () => Edges | undefined,
  evidence: Evidence,
  budget: Budget,
): readonly Anomaly[] => {
  const { brokenFrom, proofs } = search;
  const certain = proofs.has('read-committed') ? certainEdges() : undefined;
  const sure = certain && circlesIn(certain, budget.part(CERTAIN_STEPS));
  const single = least(
    sure?.parallel.broken ?? NEVER,
    brokenFrom['parallel-snapshot-isolation'],
    brokenFrom.causal,
    brokenFrom['read-atomic'],
  );
  const snapshot = least(sure?.['snapshot-isolation'] ?? NEVER, brokenFrom['snapshot-isolation']);
  const circles: BrokenFrom = {
    ...brokenFrom,
    'parallel-snapshot-isolation': single,
    'snapshot-isolation': least(single, snapshot, brokenFrom.prefix),
    serializable: least(sure?.serializable ?? NEVER, brokenFrom.serializable),
  };
  const shownBy = (level: Level): readonly CircleGraph[] => {
    const culprits = impliedBy(level).filter((weaker) => brokenFrom[weaker] === circles[level]);
    return [...culprits.reverse().map((culprit) => proofs.get(culprit)!), ...(certain ? [certain] : [])].map(
      wholeGraph,
    );
  };
  const anomalies = circleAnomalies(shownBy, evidence, circles, budget).map((anomaly): Anomaly => {
    // If a weaker level is undecided, the cycle may be of the kind that it forbids.
    const { strength } = modelOf(anomaly.breaks);
    const isSingle = anomaly.circle.filter(({ kind }) => kind === 'rw').length === 1;
    const isOpen = search.isOpen({ level: 'parallel-snapshot-isolation', strength });
    return isSingle && isOpen ? { ...anomaly, name: `G-single${SUFFIXES[strength]}` } : anomaly;
  });
  return [...anomalies, ...shorterSkew(search, anomalies, evidence, budget)];
};

/** A write skew of two transactions, if only long cycles show so far that serializability is broken. */
const shorterSkew = (
  { brokenFrom: { serializable }, proofs }: LevelSearch,
  found: readonly Anomaly[],
  evidence: Evidence,
  budget: Budget,
): readonly Anomaly[] => {
  const proof = proofs.get('serializable');
  const isEnough = ({ breaks, circle }: Anomaly): boolean =>
    modelOf(breaks).strength <= serializable && circle.length <= SHORT_CIRCLE;
  if (proof === undefined || found.some(isEnough)) return [];
  return circleAnomalies(() => [wholeGraph(proof)], evidence, { ...UNBROKEN, serializable }, budget).filter(
    ({ circle }) => circle.length === 2 && circle.every(({ kind }) => kind === 'rw'),
  );
};

export const registerPartialAnomaly = (
  { proofs }: LevelSearch,
  breaks: LevelName,
  evidence: Evidence,
  budget: Budget,
): Anomaly | null => {
  const { level } = modelOf(breaks);
  const proof = proofs.get(level);
  if (proof === undefined) return null;
  const graph = wholeGraph(proof);
  return partialAnomaly(breaks, level === 'prefix' ? [graph] : [missedWrites(graph), graph], evidence, budget);
};
