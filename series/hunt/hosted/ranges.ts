/**
 * Distributions and timing bounds that the generators of hunt scenarios share. A parameter named `random` is a seeded
 * 32-bit random integer.
 */

import { below, pick } from '../../../runtime/draw.ts';
import type { InclusiveRange, NetworkOptions } from '../../../world/simulator/options.ts';

/** Above this share, the reordering delay counts as part of the usual latency. */
export const COMMON_REORDER_PPM = 200_000;

/** Upper bound on the latency of a typical message. */
export function typicalLatencyMaxNs({ latencyNs, reorderPpm, reorderNs }: NetworkOptions): number {
  return latencyNs.max + (reorderPpm > COMMON_REORDER_PPM ? reorderNs.max : 0);
}

/**
 * Picks three to eight heartbeats per election timeout. Favours few, because idle heartbeats are the most common event.
 */
export function drawHeartbeatTicks(random: number, electionTicks: number): number {
  return Math.max(1, Math.round(electionTicks / pick(random, [3, 3, 3, 3, 3, 4, 4, 8])));
}

/** A network round trip plus a sync at each end. */
export function roundTripNs(latencyMaxNs: number, syncMaxNs: number): number {
  return 2 * (latencyMaxNs + syncMaxNs);
}

/**
 * The minimum attempt timeout: a write may queue behind another on both disks that it needs. Clients that give up
 * sooner are never served, which says nothing about the cluster.
 */
export function minAttemptTimeoutMs(roundNs: number): number {
  return Math.ceil((2 * roundNs) / 1_000_000);
}

/** A roughly log-uniform integer from min to max. */
export function drawLogUniform(random: number, min: number, max: number): number {
  // Count the doublings, because a logarithm may round differently on another machine.
  let doublings = 0;
  while (min * 2 ** (doublings + 1) <= max) doublings++;
  const step = below(random, doublings + 1);
  const low = min * 2 ** step;
  const high = step === doublings ? max : Math.min(max, low * 2);
  // The multiplication scrambles the same random number into a second one.
  return low + below(Math.imul(random, 0x9e3779b1) >>> 0, high - low + 1);
}

/** A random subrange of min..max. */
export function drawSubrange(random: number, min: number, max: number): InclusiveRange {
  const end = drawLogUniform(random, min, max);
  return { min: min + below(Math.imul(random, 0x85ebca6b) >>> 0, end - min + 1), max: end };
}
