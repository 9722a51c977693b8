/** Decides the levels of a list-append history. Reads reveal the whole version order, except among unread appends. */

import { type Anomaly, circleAnomalies, partialAnomaly } from '../anomalies.ts';
import type { Budget } from '../budget.ts';
import { coreOf } from '../core.ts';
import { levelsIn } from '../graph/cycle-levels.ts';
import { componentsOf } from '../graph/graph.ts';
import type { TransactionHistory } from '../history.ts';
import { type Goals, type Judgement, withoutCircles } from '../judgement.ts';
import { closed, type From, isHeld, type LevelName, modelOf, STRONG, type Strength } from '../levels.ts';
import { missedAppends } from '../missed-writes.ts';
import { levelGraph } from '../rules.ts';
import { decideLevel } from '../write-order/decide.ts';
import type { Writes } from '../writes.ts';
import { listDependencies } from './dependencies.ts';

export const judgeLists = (history: TransactionHistory, writes: Writes, budget: Budget, goals: Goals): Judgement => {
  const dependencies = listDependencies(history, writes, budget);
  const { serial, edges, faults, certify } = dependencies;
  if (serial !== null) return withoutCircles(faults, (level, strength) => ({ level, strength, events: serial }));
  if (faults.breakEverything) return withoutCircles(faults, certify);
  const components = componentsOf(levelGraph(edges, 'serializable', STRONG));
  const core = coreOf(edges, components);
  const { brokenFrom, heldBelow } = levelsIn(core.edges, () => dependencies.sight(core), budget);
  // Two levels depend on the order of the unread appends, which needs a search.
  const problem = dependencies.openOrder(core, components);
  const byCircles = closed(heldBelow);
  let held = byCircles.serializable;
  heldBelow['snapshot-isolation'] = heldBelow['parallel-snapshot-isolation'] = held;
  const isDecided = (name: LevelName): boolean =>
    (!goals.ignoresFaults && faults.breaks(modelOf(name).level)) ||
    isHeld(name, closed(brokenFrom), closed(heldBelow)) !== 'unknown';
  const rest = budget.part(Number.POSITIVE_INFINITY);
  for (const level of ['snapshot-isolation', 'parallel-snapshot-isolation'] as const) {
    for (let strength = byCircles[level] - 1; strength >= held; strength--) {
      if (goals.othersMs !== undefined && goals.levels.every(isDecided)) rest.shorten(goals.othersMs);
      const { outcome } =
        problem === null ? { outcome: 'holds' } : decideLevel(problem, { level, strength: strength as Strength }, rest);
      if (outcome === 'broken') brokenFrom[level] = strength as Strength;
      if (outcome === 'holds') held = (strength + 1) as From;
    }
    heldBelow[level] = heldBelow['parallel-snapshot-isolation'] = held;
  }
  const anomalies = () => circleAnomalies(() => [core], dependencies.evidence, brokenFrom, budget);
  const partial = (breaks: LevelName): Anomaly => {
    const { level, strength } = modelOf(breaks);
    if (level === 'prefix') return partialAnomaly(breaks, [core], dependencies.evidence, budget);
    const { edges, count } = missedAppends(dependencies.sight(core), level === 'causal', strength);
    return { ...partialAnomaly(breaks, [{ edges, original: core.original }], dependencies.evidence, budget), count };
  };
  return { faults, brokenFrom, heldBelow, anomalies, partialAnomaly: partial, certify };
};
