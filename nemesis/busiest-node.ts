/**
 * Guesses the leader of a system that names none: nearly all traffic between the nodes goes to it or comes from it. The guess only aims
 * faults. No report calls that node the leader.
 */

import { type LinkCounts, type NodeId, partOf, type World } from '../world/world.ts';

const LOOK_EVERY_NS = 200_000_000;
/** Among three equal nodes, each takes part in two thirds of the traffic. */
const SHARE_MIN = 0.85;

/** Watches the links until `isOver` holds. Returns a function that gives the latest guess, or null while no node stands out. */
export function watchBusiestNode(world: World, isOver: () => boolean): () => NodeId | null {
  let busiest: NodeId | null = null;
  const look = (before: readonly LinkCounts[]): void =>
    partOf(world, 'links').counts?.((counts) => {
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
