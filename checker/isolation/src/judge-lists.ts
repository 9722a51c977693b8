/** Decides the levels of a list-append history. Reads reveal the whole version order, except among unread appends. */

import { circleAnomalies } from './anomalies.ts';
import { circlesIn, firstOf } from './circle-levels.ts';
import { type Core, coreOf } from './core.ts';
import { WR, WW } from './edges.ts';
import { componentsOf } from './graph.ts';
import type { TransactionHistory } from './history.ts';
import { type Judgement, withoutCircles } from './judgement.ts';
import { type BrokenFrom, closed, type From, type Level, NEVER, PLAIN, STRONG, type Strength } from './levels.ts';
import { type ListDependencies, listDependencies } from './list-dependencies.ts';
import { timeKinds } from './oracle.ts';
import { piecesOf } from './pieces.ts';
import { findReached } from './reach.ts';
import { levelGraph } from './rules.ts';
import { decideLevel, NODES_MAX } from './version-search.ts';

export const judgeLists = (history: TransactionHistory): Judgement => {
  const dependencies = listDependencies(history);
  const { edges, faults, certify } = dependencies;
  const components = componentsOf(levelGraph(edges, 'serializable', STRONG));
  if (!components.anyCircular || faults.breakEverything) return withoutCircles(faults, certify);
  const core = coreOf(edges, components);
  const brokenFrom = brokenByCircles(core, dependencies);
  const heldBelow = settleOpen(core, dependencies, brokenFrom);
  const anomalies = circleAnomalies(() => [core], dependencies.evidence, brokenFrom);
  return { faults, brokenFrom, heldBelow, anomalies, certify };
};

const brokenByCircles = (core: Core, dependencies: ListDependencies): Record<Level, From> => {
  const circles = circlesIn(core.edges);
  // These checks are the slowest, so skip them where prefix consistency or parallel snapshot isolation already implies the level.
  const held = Math.max(circles.prefix, circles['parallel-snapshot-isolation']) as From;
  const sight = held === NEVER ? null : dependencies.sight(core);
  const seen = (isTransitive: boolean): From =>
    firstOf((strength) => {
      const kinds = WR | timeKinds(strength);
      return (
        sight !== null && findReached(sight.edges, sight.overwritten, { kinds, orderedBy: WW, isTransitive }) !== null
      );
    }, held);
  return { ...circles, 'read-atomic': seen(false), causal: seen(true) };
};

/** Searches for an order of the unread appends, level by level. Updates `brokenFrom` and returns the levels proven to hold. */
const settleOpen = (core: Core, dependencies: ListDependencies, brokenFrom: Record<Level, From>): BrokenFrom => {
  const pieces = piecesOf(core.edges, dependencies.openPairs(core));
  const heldBelow = { ...brokenFrom };
  for (const level of ['parallel-snapshot-isolation', 'snapshot-isolation'] as const) {
    heldBelow[level] = PLAIN;
    for (let strength = closed(brokenFrom)[level] - 1; strength >= PLAIN; strength--) {
      const decisions = pieces.map(({ edges, pairs }) =>
        2 * edges.nodes > NODES_MAX ? 'unknown' : decideLevel(edges, pairs, level, strength as Strength).outcome,
      );
      if (decisions.includes('broken')) brokenFrom[level] = strength as Strength;
      else if (!decisions.includes('unknown')) {
        heldBelow[level] = (strength + 1) as From;
        break;
      }
    }
  }
  return heldBelow;
};
