/**
 * Guesses the leader of a system that does not report one: the only node that acknowledges writes, or the one that
 * takes part in nearly all traffic between nodes. The guess only selects the targets of faults. No report calls that
 * node the leader.
 */

import { type LinkCounts, type NodeId, requireControl, type World } from '../../world/world.ts';
import type { LastWriteTimes } from '../scheduling/failover.ts';

const POLL_INTERVAL_NS = 200_000_000;
/**
 * The busiest node must take part in more than this share of the traffic. Among three equal nodes, each has two thirds.
 */
const SHARE_MIN = 0.85;
/** A node whose last write is this much older than the newest one no longer takes writes. */
const WRITES_WITHIN_NS = 1_000_000_000;

/** Null if several nodes have acknowledged writes lately, as where followers forward them. */
export function findOnlyWriter(lastWriteTimes: LastWriteTimes): NodeId | null {
  const newest = Math.max(...lastWriteTimes.values());
  const [first, second] = [...lastWriteTimes].filter(([, at]) => at > newest - WRITES_WITHIN_NS);
  return second === undefined ? (first?.[0] ?? null) : null;
}

/**
 * Watches the links until `isOver` holds. Returns a function that gives the latest guess, or null while no node stands
 * out.
 */
export function watchBusiestNode(world: World, isOver: () => boolean): () => NodeId | null {
  let busiest: NodeId | null = null;
  const poll = (before: readonly LinkCounts[]): void =>
    requireControl(world, 'links').counts?.((counts) => {
      busiest = findBusiestNode(world.nodes, before, counts);
      if (!isOver()) world.clock.after(POLL_INTERVAL_NS, () => poll(counts));
    });
  poll([]);
  return () => busiest;
}

export function findBusiestNode(
  nodes: readonly NodeId[],
  before: readonly LinkCounts[],
  now: readonly LinkCounts[],
): NodeId | null {
  /** The messages to and from `node`, or all messages if no node is given. */
  const countDelivered = (counts: readonly LinkCounts[], node?: NodeId): number =>
    counts.reduce((sum, link) => sum + ([undefined, link.from, link.to].includes(node) ? link.delivered : 0), 0);
  const countRecent = (node?: NodeId): number => countDelivered(now, node) - countDelivered(before, node);
  const [first = null, second] = nodes.filter((node) => countRecent(node) > SHARE_MIN * countRecent());
  return second === undefined ? first : null;
}
