/**
 * Guesses the leader of a system that names none: it alone takes writes, or nearly all traffic between the nodes is its
 * own. The guess only aims faults. No report calls that node the leader.
 */

import { type LinkCounts, type NodeId, requireControl, type World } from '../../world/world.ts';
import type { ChangedAt } from '../scheduling/failover.ts';

const LOOK_EVERY_NS = 200_000_000;
/** Among three equal nodes, each takes part in two thirds of the traffic. */
const SHARE_MIN = 0.85;
/** A node whose last write is this much older than the newest one no longer takes writes. */
const WRITES_WITHIN_NS = 1_000_000_000;

/** Null if several nodes have acknowledged writes lately, as where followers forward them. */
export function onlyWriter(changedAt: ChangedAt): NodeId | null {
  const newest = Math.max(...changedAt.values());
  const [first, second] = [...changedAt].filter(([, at]) => at > newest - WRITES_WITHIN_NS);
  return second === undefined ? (first?.[0] ?? null) : null;
}

/**
 * Watches the links until `isOver` holds. Returns a function that gives the latest guess, or null while no node stands
 * out.
 */
export function watchBusiestNode(world: World, isOver: () => boolean): () => NodeId | null {
  let busiest: NodeId | null = null;
  const look = (before: readonly LinkCounts[]): void =>
    requireControl(world, 'links').counts?.((counts) => {
      busiest = busiestNode(world.nodes, before, counts);
      if (!isOver()) world.clock.after(LOOK_EVERY_NS, () => look(counts));
    });
  look([]);
  return () => busiest;
}

export function busiestNode(
  nodes: readonly NodeId[],
  before: readonly LinkCounts[],
  now: readonly LinkCounts[],
): NodeId | null {
  const delivered = (counts: readonly LinkCounts[], node?: NodeId): number =>
    counts.reduce((sum, link) => sum + ([undefined, link.from, link.to].includes(node) ? link.delivered : 0), 0);
  const lately = (node?: NodeId): number => delivered(now, node) - delivered(before, node);
  const [first = null, second] = nodes.filter((node) => lately(node) > SHARE_MIN * lately());
  return second === undefined ? first : null;
}
