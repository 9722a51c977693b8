/** Decides the levels of a list-append history. Reads reveal the whole version order, except among unread appends. */

import { type Anomaly, circleAnomalies, partialAnomaly } from './anomalies.ts';
import type { Budget } from './budget.ts';
import { levelsIn } from './circle-levels.ts';
import { coreOf } from './core.ts';
import { componentsOf } from './graph.ts';
import type { TransactionHistory } from './history.ts';
import { type Judgement, type OnHeld, withoutCircles } from './judgement.ts';
import { closed, type From, type LevelName, modelOf, PLAIN, STRONG, type Strength } from './levels.ts';
import { listDependencies } from './list-dependencies.ts';
import { missedAppends } from './missed-writes.ts';
import { piecesOf } from './pieces.ts';
import { levelGraph } from './rules.ts';
import { decideLevel, NODES_MAX } from './version-search.ts';
import type { Writes } from './writes.ts';

export const judgeLists = (history: TransactionHistory, writes: Writes, budget: Budget, onHeld: OnHeld): Judgement => {
  const dependencies = listDependencies(history, writes);
  const { edges, faults, certify } = dependencies;
  const components = componentsOf(levelGraph(edges, 'serializable', STRONG));
  if (!components.anyCircular || faults.breakEverything) return withoutCircles(faults, certify);
  const core = coreOf(edges, components);
  const { brokenFrom, heldBelow } = levelsIn(core.edges, () => dependencies.sight(core), budget);
  onHeld(faults, { ...heldBelow, 'parallel-snapshot-isolation': heldBelow.serializable });
  // Two levels depend on the order of the unread appends, which needs a search.
  const pairs = closed(heldBelow)['parallel-snapshot-isolation'] === PLAIN ? [] : dependencies.openPairs(core, budget);
  const pieces = pairs === null ? null : piecesOf(core.edges, pairs);
  const byCircles = closed(heldBelow);
  for (const level of ['parallel-snapshot-isolation', 'snapshot-isolation'] as const) {
    heldBelow[level] = byCircles.serializable;
    const limit = Math.min(byCircles[level], closed(brokenFrom)[level]);
    for (let strength = limit - 1; pieces !== null && strength >= heldBelow[level]; strength--) {
      const decisions = pieces.map(({ edges, pairs }) =>
        2 * edges.nodes > NODES_MAX
          ? 'unknown'
          : decideLevel(edges, pairs, level, strength as Strength, budget).outcome,
      );
      if (decisions.includes('broken')) brokenFrom[level] = strength as Strength;
      else if (!decisions.includes('unknown')) heldBelow[level] = (strength + 1) as From;
    }
  }
  const anomalies = circleAnomalies(() => [core], dependencies.evidence, brokenFrom, budget);
  const partial = (breaks: LevelName): Anomaly => {
    const { level, strength } = modelOf(breaks);
    if (level === 'prefix') return partialAnomaly(breaks, [core], dependencies.evidence, budget);
    const { edges, count } = missedAppends(dependencies.sight(core), level === 'causal', strength);
    return { ...partialAnomaly(breaks, [{ edges, original: core.original }], dependencies.evidence, budget), count };
  };
  return { faults, brokenFrom, heldBelow, anomalies, partialAnomaly: partial, certify };
};
