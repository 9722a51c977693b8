/** The levels that cycles alone decide, and the lowest strength at which each is broken. */

import type { Budget } from '../budget.ts';
import { type From, type Level, NEVER, PLAIN, SESSION, STRONG, type Strength } from '../levels.ts';
import { push } from '../lists.ts';
import { type CircleLevel, closesCircle, levelGraph } from '../rules.ts';
import { type Edges, KINDS_END, LINK, PROCESS, REALTIME, RW, WR, WW } from './edges.ts';
import { componentsOf } from './graph.ts';
import { isReached, type Overwritten, type ReachOptions } from './reach.ts';

/**
 * The strength from which a level is proven broken, and the one below which it is proven to hold. They differ if time
 * ran out.
 */
interface Decided {
  readonly broken: From;
  readonly held: From;
}

/** The edges along which transactions see each other, and the versions that were read and overwritten. */
export interface Sight {
  /** WR implies visibility; WW only orders writes. PROCESS and REALTIME link a transaction to all its predecessors. */
  readonly edges: Edges;
  readonly overwritten: Overwritten;
}

const timeKinds = (strength: Strength): number => {
  if (strength === PLAIN) return 0;
  return strength === SESSION ? PROCESS : PROCESS | REALTIME;
};

/** Whether a cycle has exactly one rw edge, which parallel snapshot isolation forbids. */
export const hasSingleRw = (edges: Edges, strength: Strength, budget: Budget): boolean | 'unknown' =>
  isReached(edges, overwrittenIn(edges), { kinds: WW | WR | timeKinds(strength), isTransitive: true }, budget);

/** What a transaction must see: transitively at causal, only directly at read atomic. */
export const seenAt = (strength: Strength, isTransitive: boolean): ReachOptions => ({
  kinds: WR | timeKinds(strength),
  orderedBy: WW,
  isTransitive,
});

/** Decides all levels for a known version order. */
export const levelsIn = (
  edges: Edges,
  sightOf: () => Sight,
  budget: Budget,
): Record<'brokenFrom' | 'heldBelow', Record<Level, From>> => {
  const { parallel, ...circles } = circlesIn(edges, budget);
  // These checks are the slowest, so skip them where prefix consistency or parallel snapshot isolation already implies
  // the level.
  const held = Math.max(circles.prefix, parallel.held) as From;
  const sight = held === NEVER || budget.isSpent ? null : sightOf();
  const seen = (isTransitive: boolean): Decided =>
    firstOf(
      (strength) =>
        sight === null ? 'unknown' : isReached(sight.edges, sight.overwritten, seenAt(strength, isTransitive), budget),
      held,
    );
  const atomic = seen(false);
  const causal = seen(true);
  const all = (side: keyof Decided): Record<Level, From> => ({
    ...circles,
    'parallel-snapshot-isolation': parallel[side],
    causal: causal[side],
    'read-atomic': atomic[side],
  });
  return { brokenFrom: all('broken'), heldBelow: all('held') };
};

/** From snapshot isolation up, only cycles with an rw edge count: the others already break read committed. */
export const circlesIn = (edges: Edges, budget: Budget): Record<CircleLevel, From> & { readonly parallel: Decided } => {
  const circleFrom = (level: CircleLevel, kinds: number): From =>
    firstOf((strength) => {
      const graph = levelGraph(edges, level, strength);
      return closesCircle(edges, graph, componentsOf(graph), kinds);
    }).broken;
  const anyKind = KINDS_END - 1;
  const snapshot = circleFrom('snapshot-isolation', RW | LINK);
  const parallel = firstOf((strength) => hasSingleRw(edges, strength, budget), snapshot);
  return {
    'read-uncommitted': circleFrom('read-uncommitted', anyKind),
    'read-committed': circleFrom('read-committed', anyKind),
    parallel,
    prefix: circleFrom('prefix', anyKind),
    'snapshot-isolation': snapshot,
    serializable: circleFrom('serializable', RW | LINK),
  };
};

/** The lowest strength at which a level is broken. @param held the level is known to hold below this strength */
const firstOf = (isBroken: (strength: Strength) => boolean | 'unknown', held: From = PLAIN): Decided => {
  let broken: From = NEVER;
  for (const strength of [STRONG, SESSION, PLAIN] as const) {
    const answer = strength >= held && isBroken(strength);
    if (answer === 'unknown') return { broken, held };
    if (!answer) break;
    broken = strength;
  }
  return { broken, held: broken };
};

/** Versions that were read and overwritten, by the node that overwrote them. */
const overwrittenIn = (edges: Edges): Overwritten => {
  const readersOf = new Map<number, number[]>();
  const links = new Map<number, number[]>();
  for (let edge = 0; edge < edges.length; edge++) {
    const kind = edges.kinds.values[edge]!;
    const source = edges.sources.values[edge]!;
    const target = edges.targets.values[edge]!;
    if (kind === RW) push(readersOf, target, source);
    else if (kind === LINK) push(links, source, target);
  }
  const targets = [...readersOf.keys()];
  return {
    count: targets.length,
    readers: (version) => readersOf.get(targets[version]!)!,
    writers(version, each) {
      for (const open = [targets[version]!]; open.length > 0; ) {
        const node = open.pop()!;
        if (node < edges.transactions) each(node);
        else for (const next of links.get(node) ?? []) open.push(next);
      }
    },
  };
};
