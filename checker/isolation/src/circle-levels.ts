/** The levels that cycles alone decide, and the lowest strength at which each is broken. */

import { type Edges, KINDS_END, LINK, RW, WR, WW } from './edges.ts';
import { componentsOf } from './graph.ts';
import { type From, type Level, NEVER, PLAIN, SESSION, STRONG, type Strength } from './levels.ts';
import { timeKinds } from './oracle.ts';
import { findReached, type Overwritten } from './reach.ts';
import { type CircleLevel, closesCircle, levelGraph } from './rules.ts';

/** From snapshot isolation up, only cycles with an rw edge count: the others already break read committed. */
export const circlesIn = (edges: Edges): Record<Exclude<Level, 'causal' | 'read-atomic'>, From> => {
  const circleFrom = (level: CircleLevel, kinds: number): From =>
    firstOf((strength) => {
      const graph = levelGraph(edges, level, strength);
      return closesCircle(edges, graph, componentsOf(graph), kinds);
    });
  const anyKind = KINDS_END - 1;
  const snapshot = circleFrom('snapshot-isolation', RW | LINK);
  const overwritten = overwrittenIn(edges);
  const parallel = firstOf((strength) => {
    const kinds = WW | WR | timeKinds(strength);
    return findReached(edges, overwritten, { kinds, isTransitive: true }) !== null;
  }, snapshot);
  return {
    'read-uncommitted': circleFrom('read-uncommitted', anyKind),
    'read-committed': circleFrom('read-committed', anyKind),
    'parallel-snapshot-isolation': parallel,
    prefix: circleFrom('prefix', anyKind),
    'snapshot-isolation': snapshot,
    serializable: circleFrom('serializable', RW | LINK),
  };
};

/** The lowest strength at which a level is broken. @param held the level is known to hold below this strength */
export const firstOf = (isBroken: (strength: Strength) => boolean, held: From = PLAIN): From => {
  if (held === NEVER || !isBroken(STRONG)) return NEVER;
  for (const strength of [PLAIN, SESSION] as const) if (strength >= held && isBroken(strength)) return strength;
  return STRONG;
};

/** Versions that were read and overwritten, by the node that overwrote them. */
const overwrittenIn = (edges: Edges): Overwritten => {
  const readersOf = new Map<number, number[]>();
  const links = new Map<number, number[]>();
  const put = (map: Map<number, number[]>, node: number, other: number): void => {
    const others = map.get(node);
    if (others === undefined) map.set(node, [other]);
    else others.push(other);
  };
  for (let edge = 0; edge < edges.length; edge++) {
    const kind = edges.kinds.values[edge]!;
    const source = edges.sources.values[edge]!;
    const target = edges.targets.values[edge]!;
    if (kind === RW) put(readersOf, target, source);
    else if (kind === LINK) put(links, source, target);
  }
  const targets = [...readersOf.keys()];
  return {
    count: targets.length,
    readers: (version) => readersOf.get(targets[version]!)!,
    writers(version, each) {
      for (const open = [targets[version]!]; open.length > 0; ) {
        const node = open.pop()!;
        if (node < edges.transactions) each(node);
        else open.push(...(links.get(node) ?? []));
      }
    },
  };
};
