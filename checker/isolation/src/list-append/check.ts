/**
 * Decides the levels of a list-append history, as Elle does. Reads reveal the version order of each list, so the
 * dependency graph is known and its cycles decide the levels. The exception is the order among appends that nobody
 * read, which matters to snapshot isolation and parallel snapshot isolation and is searched for.
 *
 * Each level is decided at three strengths: 0 is plain, 1 adds session order, and 2 (STRONG) real time too. It is
 * proven to hold below `heldBelowStrength[level]`, proven broken from `brokenFromStrength[level]` up, and undecided in
 * between. A threshold of 3 lies above all strengths.
 */

import { type Anomaly, findCycleAnomalies, findSpecificCycleAnomaly } from '../anomalies/anomalies.ts';
import { buildMissedAppendGraph } from '../anomalies/missed-writes.ts';
import type { Budget } from '../budget.ts';
import { decideAllLevels } from '../graph/cycle-levels.ts';
import { extractCyclicSubgraph } from '../graph/cyclic-subgraph.ts';
import { findComponents } from '../graph/graph.ts';
import { buildLevelGraph } from '../graph/level-graph.ts';
import type { TransactionHistory } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import { createAcyclicJudgement, type Goals, type Judgement } from '../judgement.ts';
import {
  isHeld,
  type LevelName,
  modelOf,
  propagateToStronger,
  STRONG,
  type Strength,
  type StrengthBound,
} from '../levels/levels.ts';
import { decideLevel } from '../write-order/decide.ts';
import { inferListDependencies } from './dependencies.ts';

export const judgeLists = (
  history: TransactionHistory,
  writes: WriteIndex,
  budget: Budget,
  goals: Goals,
): Judgement => {
  const dependencies = inferListDependencies(history, writes, budget);
  const { serialOrder, edges, nonCycleAnomalies, certify } = dependencies;
  if (serialOrder !== null)
    return createAcyclicJudgement(nonCycleAnomalies, (level, strength) => ({ level, strength, events: serialOrder }));
  if (nonCycleAnomalies.breaksEveryLevel) return createAcyclicJudgement(nonCycleAnomalies, certify);
  const components = findComponents(buildLevelGraph(edges, 'serializable', STRONG));
  const subgraph = extractCyclicSubgraph(edges, components);
  const { brokenFromStrength, heldBelowStrength } = decideAllLevels(
    subgraph.edges,
    () => dependencies.buildVisibility(subgraph),
    budget,
  );
  // Both kinds of snapshot isolation hold wherever serializability does. At each higher strength that no known cycle
  // rules out, search for an order of the unread appends. What is proven for the first level carries over to the
  // second, which is weaker.
  const polygraph = dependencies.buildUnreadPolygraph(subgraph, components);
  const acyclicBelowStrength = propagateToStronger(heldBelowStrength);
  let provenBelowStrength = acyclicBelowStrength.serializable;
  heldBelowStrength['snapshot-isolation'] = heldBelowStrength['parallel-snapshot-isolation'] = provenBelowStrength;
  const isDecided = (name: LevelName): boolean =>
    (!goals.ignoresNonCycleAnomalies && nonCycleAnomalies.breaks(modelOf(name).level)) ||
    isHeld(name, propagateToStronger(brokenFromStrength), propagateToStronger(heldBelowStrength)) !== 'unknown';
  const searchBudget = budget.createShare(Number.POSITIVE_INFINITY);
  for (const level of ['snapshot-isolation', 'parallel-snapshot-isolation'] as const) {
    for (let strength = acyclicBelowStrength[level] - 1; strength >= provenBelowStrength; strength--) {
      // Once the requested levels are decided, the others get only `othersMs`.
      if (goals.othersMs !== undefined && goals.levels.every(isDecided)) searchBudget.shorten(goals.othersMs);
      const { outcome } =
        polygraph === null
          ? { outcome: 'holds' }
          : decideLevel(polygraph, { level, strength: strength as Strength }, searchBudget);
      if (outcome === 'broken') brokenFromStrength[level] = strength as Strength;
      if (outcome === 'holds') provenBelowStrength = (strength + 1) as StrengthBound;
    }
    heldBelowStrength[level] = heldBelowStrength['parallel-snapshot-isolation'] = provenBelowStrength;
  }
  const findCycles = () => findCycleAnomalies(() => [subgraph], dependencies.proveEdge, brokenFromStrength, budget);
  const findSpecificCycle = (breaks: LevelName): Anomaly => {
    const { level, strength } = modelOf(breaks);
    if (level === 'prefix') return findSpecificCycleAnomaly(breaks, [subgraph], dependencies.proveEdge, budget);
    const { edges, count } = buildMissedAppendGraph(
      dependencies.buildVisibility(subgraph),
      level === 'causal',
      strength,
    );
    return {
      ...findSpecificCycleAnomaly(
        breaks,
        [{ edges, numberInHistory: subgraph.numberInHistory }],
        dependencies.proveEdge,
        budget,
      ),
      count,
    };
  };
  return { nonCycleAnomalies, brokenFromStrength, heldBelowStrength, findCycles, findSpecificCycle, certify };
};
