/**
 * Picks the cycles to report for a register history, after its levels are decided. For each level that it found broken,
 * the `LevelSearch` holds the lowest broken strength (plain, session, real time) and a graph with a forbidden cycle.
 * This file maps those levels to Adya's kinds of cycle, and takes the examples from those graphs.
 */

import {
  type Anomaly,
  type CycleGraph,
  findCycleAnomalies,
  findSpecificCycleAnomaly,
  SUFFIX_BY_STRENGTH,
} from '../anomalies/anomalies.ts';
import type { EdgeProver } from '../anomalies/evidence.ts';
import { buildMissedWriteGraph } from '../anomalies/missed-writes.ts';
import type { Budget } from '../budget.ts';
import { decideCycleLevels } from '../graph/cycle-levels.ts';
import type { Edges } from '../graph/edges.ts';
import {
  impliedBy,
  type Level,
  type LevelBounds,
  type LevelName,
  modelOf,
  NEVER,
  type StrengthBound,
  UNBROKEN,
} from '../levels/levels.ts';
import type { LevelSearch } from './level-search.ts';

/** The budget for finding further kinds of cycle once read committed is broken. They cannot change the verdict. */
const KNOWN_CYCLES_WORK = 5_000_000;
/** A cycle of this length is still easy to follow. */
const SHORT_CYCLE_LENGTH = 4;

const toCycleGraph = (edges: Edges): CycleGraph => ({
  edges,
  original: new Int32Array(edges.transactions).map((_, at) => at),
});

const minBound = (...strengths: StrengthBound[]): StrengthBound => Math.min(...strengths) as StrengthBound;

/**
 * Finds an example of each kind of cycle. A level is skipped if a weaker one is broken, since the same anomaly breaks
 * both.
 * @param getKnownEdges the edges that every version order has. If read committed is broken, no stronger level was
 * examined, so these edges are searched for cycles with rw edges.
 */
export const findRegisterCycles = (
  search: LevelSearch,
  getKnownEdges: () => Edges | undefined,
  proveEdge: EdgeProver,
  budget: Budget,
): readonly Anomaly[] => {
  const { brokenFrom, proofs } = search;
  const knownEdges = proofs.has('read-committed') ? getKnownEdges() : undefined;
  const knownBounds = knownEdges && decideCycleLevels(knownEdges, budget.createShare(KNOWN_CYCLES_WORK));
  // A violation of read atomic or causal is a G-single too, and one of prefix consistency breaks snapshot isolation.
  const gSingleFrom = minBound(
    knownBounds?.parallel.broken ?? NEVER,
    brokenFrom['parallel-snapshot-isolation'],
    brokenFrom.causal,
    brokenFrom['read-atomic'],
  );
  const snapshotBrokenFrom = minBound(knownBounds?.['snapshot-isolation'] ?? NEVER, brokenFrom['snapshot-isolation']);
  const cycleBounds: LevelBounds = {
    ...brokenFrom,
    'parallel-snapshot-isolation': gSingleFrom,
    'snapshot-isolation': minBound(gSingleFrom, snapshotBrokenFrom, brokenFrom.prefix),
    serializable: minBound(knownBounds?.serializable ?? NEVER, brokenFrom.serializable),
  };
  const graphsFor = (level: Level): readonly CycleGraph[] => {
    const brokenLevels = impliedBy(level).filter((weaker) => brokenFrom[weaker] === cycleBounds[level]);
    return [...brokenLevels.reverse().map((broken) => proofs.get(broken)!), ...(knownEdges ? [knownEdges] : [])].map(
      toCycleGraph,
    );
  };
  const anomalies = findCycleAnomalies(graphsFor, proveEdge, cycleBounds, budget).map((anomaly): Anomaly => {
    // If a weaker level is undecided, the cycle may be of the kind that it forbids.
    const { strength } = modelOf(anomaly.breaks);
    const hasOneRwEdge = anomaly.circle.filter(({ kind }) => kind === 'rw').length === 1;
    const isUndecided = search.isUndecided({ level: 'parallel-snapshot-isolation', strength });
    return hasOneRwEdge && isUndecided ? { ...anomaly, name: `G-single${SUFFIX_BY_STRENGTH[strength]}` } : anomaly;
  });
  return [...anomalies, ...findShortWriteSkew(search, anomalies, proveEdge, budget)];
};

/** A write skew of two transactions, if only long cycles show so far that serializability is broken. */
const findShortWriteSkew = (
  { brokenFrom: { serializable }, proofs }: LevelSearch,
  found: readonly Anomaly[],
  proveEdge: EdgeProver,
  budget: Budget,
): readonly Anomaly[] => {
  const proof = proofs.get('serializable');
  const isShortExample = ({ breaks, circle: cycle }: Anomaly): boolean =>
    modelOf(breaks).strength <= serializable && cycle.length <= SHORT_CYCLE_LENGTH;
  if (proof === undefined || found.some(isShortExample)) return [];
  return findCycleAnomalies(() => [toCycleGraph(proof)], proveEdge, { ...UNBROKEN, serializable }, budget).filter(
    ({ circle: cycle }) => cycle.length === 2 && cycle.every(({ kind }) => kind === 'rw'),
  );
};

/**
 * Finds a cycle that breaks prefix consistency, causal or read atomic. Null if the search has no graph for that level.
 */
export const findSpecificRegisterCycle = (
  { proofs }: LevelSearch,
  breaks: LevelName,
  proveEdge: EdgeProver,
  budget: Budget,
): Anomaly | null => {
  const { level } = modelOf(breaks);
  const proof = proofs.get(level);
  if (proof === undefined) return null;
  const graph = toCycleGraph(proof);
  return findSpecificCycleAnomaly(
    breaks,
    level === 'prefix' ? [graph] : [buildMissedWriteGraph(graph), graph],
    proveEdge,
    budget,
  );
};
