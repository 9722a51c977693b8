/** Helpers that draw the swarm's random settings, for which the order of magnitude matters most. */

import { below, pick } from '../../../seed/draw.ts';
import type { NetworkOptions, Range } from '../../../world/simulator/options.ts';

/** Above this share, the reordering delay counts as part of the usual latency. */
export const USUAL_PPM = 200_000;

/** Upper bound on the latency of a typical message. */
export function usualLatencyMaxNs({ latencyNs, reorderPpm, reorderNs }: NetworkOptions): number {
  return latencyNs.max + (reorderPpm > USUAL_PPM ? reorderNs.max : 0);
}

/**
 * Picks three to eight heartbeats per election timeout. Favours few, because idle heartbeats are the most common event.
 */
export function heartbeatTicksOf(drawn: number, electionTicks: number): number {
  return Math.max(1, Math.round(electionTicks / pick(drawn, [3, 3, 3, 3, 3, 4, 4, 8])));
}

/** A network round trip plus a sync at each end. */
export function roundTripNs(latencyMaxNs: number, syncMaxNs: number): number {
  return 2 * (latencyMaxNs + syncMaxNs);
}

/**
 * The minimum attempt timeout: a write may queue behind another on both disks that it needs. Clients that give up
 * sooner are never served, which says nothing about the cluster.
 */
export function leastPatienceMs(roundNs: number): number {
  return Math.ceil((2 * roundNs) / 1_000_000);
}

/** A roughly log-uniform integer from min to max. */
export function magnitude(drawn: number, min: number, max: number): number {
  // Count the doublings, because a logarithm may round differently on another machine.
  let doublings = 0;
  while (min * 2 ** (doublings + 1) <= max) doublings++;
  const step = below(drawn, doublings + 1);
  const low = min * 2 ** step;
  const high = step === doublings ? max : Math.min(max, low * 2);
  return low + below(Math.imul(drawn, 0x9e3779b1) >>> 0, high - low + 1);
}

/** A random subrange of min..max. */
export function range(drawn: number, min: number, max: number): Range {
  const end = magnitude(drawn, min, max);
  return { min: min + below(Math.imul(drawn, 0x85ebca6b) >>> 0, end - min + 1), max: end };
}
