/**
 * Picks the cycles to report for a register history, after its levels are decided. Nothing here changes the verdict.
 *
 * Two independent orderings occur:
 * - Levels are weaker or stronger: serializable implies snapshot isolation, which implies causal, and so on.
 * - Strengths are lower or higher, and say which edges count: 0 only ww, wr and rw; 1 also process; 2 also realtime.
 *
 * `brokenFromStrength[level]` is the lowest strength at which the search found that level broken, or NEVER_BROKEN (3).
 * For example, 2 for serializable means that strict serializability is broken. So the minimum of several such
 * thresholds says from which strength any of their levels is broken.
 *
 * `findCycleAnomalies` looks for one of Adya's kinds of cycle for each of five levels. The other three levels count
 * towards these:
 * - G0: read uncommitted.
 * - G1c: read committed.
 * - G-single: parallel snapshot isolation, and also causal and read atomic.
 * - G-nonadjacent: snapshot isolation, and also prefix consistency.
 * - G2-item: serializable.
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
  NEVER_BROKEN,
  NO_LEVEL_BROKEN,
  type StrengthBound,
} from '../levels/levels.ts';
import type { LevelSearch } from './level-search.ts';

/** The budget for finding further kinds of cycle once read committed is broken. They cannot change the verdict. */
const KNOWN_CYCLES_WORK = 5_000_000;
/** A cycle of this length is still easy to follow. */
const SHORT_CYCLE_LENGTH = 4;

/** These graphs cover the whole history, so node t is transaction t. */
const toCycleGraph = (edges: Edges): CycleGraph => ({
  edges,
  numberInHistory: new Int32Array(edges.transactions).map((_, at) => at),
});

const lowestStrength = (...strengths: StrengthBound[]): StrengthBound => Math.min(...strengths) as StrengthBound;

/**
 * Finds an example of each kind of cycle. Of G-single, G-nonadjacent and G2-item, a later kind is reported only if it
 * occurs at a lower strength than the earlier ones, whose cycles break its level too.
 * @param getKnownEdges the edges that every version order has. Once read committed is broken, the search skips the
 * stronger levels at that strength, so these edges are searched for cycles with rw edges.
 */
export const findRegisterCycles = (
  search: LevelSearch,
  getKnownEdges: () => Edges | undefined,
  proveEdge: EdgeProver,
  budget: Budget,
): readonly Anomaly[] => {
  const { brokenFromStrength, violationGraphs } = search;
  const knownEdges = violationGraphs.has('read-committed') ? getKnownEdges() : undefined;
  const brokenByKnownEdges = knownEdges && decideCycleLevels(knownEdges, budget.createShare(KNOWN_CYCLES_WORK));
  const gSingleStrength = lowestStrength(
    brokenByKnownEdges?.parallelSnapshotIsolation.brokenFromStrength ?? NEVER_BROKEN,
    brokenFromStrength['parallel-snapshot-isolation'],
    brokenFromStrength.causal,
    brokenFromStrength['read-atomic'],
  );
  const snapshotIsolationStrength = lowestStrength(
    brokenByKnownEdges?.['snapshot-isolation'] ?? NEVER_BROKEN,
    brokenFromStrength['snapshot-isolation'],
  );
  const strengthToReport: LevelBounds = {
    ...brokenFromStrength,
    'parallel-snapshot-isolation': gSingleStrength,
    'snapshot-isolation': lowestStrength(gSingleStrength, snapshotIsolationStrength, brokenFromStrength.prefix),
    serializable: lowestStrength(brokenByKnownEdges?.serializable ?? NEVER_BROKEN, brokenFromStrength.serializable),
  };
  /**
   * The graphs to search, best first: those of this level and the weaker ones that broke at the same strength, then the
   * known edges.
   */
  const graphsFor = (level: Level): readonly CycleGraph[] => {
    const brokenLevels = impliedBy(level).filter((weaker) => brokenFromStrength[weaker] === strengthToReport[level]);
    return [
      ...brokenLevels.reverse().map((broken) => violationGraphs.get(broken)!),
      ...(knownEdges ? [knownEdges] : []),
    ].map(toCycleGraph);
  };
  const anomalies = findCycleAnomalies(graphsFor, proveEdge, strengthToReport, budget).map((anomaly): Anomaly => {
    // If parallel snapshot isolation is undecided, nothing searched for G-single. A cycle that was found as another
    // kind may then be one, and is renamed.
    const { strength } = modelOf(anomaly.breaks);
    const { circle: cycle } = anomaly;
    const hasOneRwEdge = cycle.filter(({ kind }) => kind === 'rw').length === 1;
    const isUndecided = search.isUndecided({ level: 'parallel-snapshot-isolation', strength });
    return hasOneRwEdge && isUndecided ? { ...anomaly, name: `G-single${SUFFIX_BY_STRENGTH[strength]}` } : anomaly;
  });
  return [...anomalies, ...findShortWriteSkew(search, anomalies, proveEdge, budget)];
};

/** A write skew of two transactions, if only long cycles show so far that serializability is broken. */
const findShortWriteSkew = (
  { brokenFromStrength, violationGraphs }: LevelSearch,
  found: readonly Anomaly[],
  proveEdge: EdgeProver,
  budget: Budget,
): readonly Anomaly[] => {
  const violationGraph = violationGraphs.get('serializable');
  const isShortExample = ({ breaks, circle: cycle }: Anomaly): boolean =>
    modelOf(breaks).strength <= brokenFromStrength.serializable && cycle.length <= SHORT_CYCLE_LENGTH;
  if (violationGraph === undefined || found.some(isShortExample)) return [];
  const onlySerializableBroken = { ...NO_LEVEL_BROKEN, serializable: brokenFromStrength.serializable };
  return findCycleAnomalies(() => [toCycleGraph(violationGraph)], proveEdge, onlySerializableBroken, budget).filter(
    ({ circle: cycle }) => cycle.length === 2 && cycle.every(({ kind }) => kind === 'rw'),
  );
};

/**
 * Finds a cycle that breaks prefix consistency, causal or read atomic. Null if the search has no graph for that level.
 */
export const findSpecificRegisterCycle = (
  { violationGraphs }: LevelSearch,
  breaks: LevelName,
  proveEdge: EdgeProver,
  budget: Budget,
): Anomaly | null => {
  const { level } = modelOf(breaks);
  const violationGraph = violationGraphs.get(level);
  if (violationGraph === undefined) return null;
  const graph = toCycleGraph(violationGraph);
  return findSpecificCycleAnomaly(
    breaks,
    level === 'prefix' ? [graph] : [buildMissedWriteGraph(graph), graph],
    proveEdge,
    budget,
  );
};
