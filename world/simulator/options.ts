/**
 * Everything that determines a simulated world apart from the nemesis and the workload. Times are integer nanoseconds,
 * probabilities parts per million, all ranges include both ends.
 */

import { z } from 'zod';
import type { NodeProtocol } from '../hosted-node.ts';
import type { NodeId } from '../world.ts';

const range = z.strictObject({ min: z.number().int().min(0), max: z.number().int().min(0) });
export type InclusiveRange = Readonly<z.output<typeof range>>;
const ppm = z.number().int().min(0).max(1_000_000);

/** Background behaviour of the network between nodes, and between clients and nodes, without any nemesis fault. */
export const networkSchema = z.strictObject({
  latencyNs: range,
  lossPpm: ppm,
  duplicatePpm: ppm,
  /** Share of messages that may overtake and be overtaken; all others keep the order of their link. */
  reorderPpm: ppm,
  /** Added to the latency of a message that is reordered. */
  reorderNs: range,
  /**
   * Share of messages that arrive very late, in a later term or after a restart. They do not hold up those after them.
   */
  veryLatePpm: ppm,
  veryLateNs: range,
  /** Share of messages that clog their link: the message and all later ones are held until the clog clears. */
  clogPpm: ppm,
  clogNs: range,
  /**
   * The frame types subject to loss, duplication, lateness and reordering; empty means all. Disrupting one type while
   * the others get through reaches states that uniform faults rarely do.
   */
  troubledFrames: z.array(z.string().max(40)).max(40).readonly().default([]),
  /**
   * The share of a node's old replies that are redelivered when it starts or wins a campaign. Sending a request
   * occasionally triggers this too. It tests that a node never mistakes a reply from an earlier campaign, term, request
   * or run for a current one.
   */
  oldRepliesPpm: ppm.default(0),
  /** Like `oldRepliesPpm`, for nodes whose message names are unknown: any old message may come again. */
  oldMessagesPpm: ppm.optional(),
  /** Like `troubledFrames`, for such nodes: each number above 0 selects its own third of all possible names. */
  troubledChoice: z.number().int().min(0).max(1_000_000).optional(),
  /** Messages sent from this time on are not subject to loss, duplication, lateness or reordering. */
  troubledUntilNs: z.number().int().min(0).optional(),
  clientLatencyNs: range,
  /** Share of requests lost on the way to a node, and of responses lost on the way back. */
  clientLossPpm: ppm,
});
export type NetworkOptions = Readonly<z.output<typeof networkSchema>>;

export const diskSchema = z.strictObject({
  /** How long a sync or replace takes. A disk runs one at a time. */
  syncNs: range,
  slowSyncPpm: ppm,
  slowSyncNs: range,
  /**
   * In a crash, each unsynced 512-byte sector is kept whole with probability `keptSectorPpm`, torn (a prefix is kept)
   * with probability `tornSectorPpm`, and otherwise lost.
   */
  keptSectorPpm: ppm,
  tornSectorPpm: ppm,
});
export type DiskOptions = Readonly<z.output<typeof diskSchema>>;

/** Spontaneous crashes at any point in a node's work, in addition to the nemesis's kills. */
export const processSchema = z.strictObject({
  startNs: range,
  /** The chance of a crash just before each disk operation, so that a node can crash between any two writes. */
  crashAtDiskPpm: ppm,
  /** Chance of a crash at each event of a node. */
  crashAtEventPpm: ppm,
  /** The chance that a node which marks 'snapshot-installed' crashes before one of its next few disk operations. */
  crashInInstallPpm: ppm.optional(),
  /** How long a node stays down after such a crash. */
  downNs: range,
  /** Such crashes are suppressed while this many nodes are down or paused. */
  downMax: z.number().int().min(0),
});
export type ProcessOptions = Readonly<z.output<typeof processSchema>>;

export const clockSchema = z.strictObject({
  /** Maximum initial offset and rate error of each node's clock, in either direction. */
  offsetMaxNs: z.number().int().min(0),
  rateMaxPpm: z.number().int().min(0).max(500_000),
});
export type ClockOptions = Readonly<z.output<typeof clockSchema>>;

export interface SimulatorOptions<P extends NodeProtocol = NodeProtocol> {
  readonly settings: P['settings'];
  readonly nodes: readonly NodeId[];
  /** The members of the initial configuration. Other nodes join later. */
  readonly founders: readonly NodeId[];
  readonly seed: number;
  readonly network: NetworkOptions;
  readonly disk: DiskOptions;
  readonly process: ProcessOptions;
  readonly clock: ClockOptions;
  /** Hand a MessageRecord of every message to the observer. */
  readonly recordMessages: boolean;
  /**
   * 'share': a frame arrives as the very object that was sent (fast). 'copy': it arrives as a copy, as from a socket.
   * Both give the same trace unless a replica changes what it has sent or received.
   */
  readonly frames: 'share' | 'copy';
}

export const FAULT_FREE_NETWORK: NetworkOptions = {
  latencyNs: { min: 100_000, max: 1_000_000 },
  lossPpm: 0,
  duplicatePpm: 0,
  reorderPpm: 0,
  reorderNs: { min: 0, max: 10_000_000 },
  veryLatePpm: 0,
  veryLateNs: { min: 500_000_000, max: 5_000_000_000 },
  clogPpm: 0,
  clogNs: { min: 1_000_000, max: 200_000_000 },
  troubledFrames: [],
  oldRepliesPpm: 0,
  oldMessagesPpm: 0,
  troubledChoice: 0,
  clientLatencyNs: { min: 50_000, max: 500_000 },
  clientLossPpm: 0,
};

export const FAULT_FREE_DISK: DiskOptions = {
  syncNs: { min: 100_000, max: 1_000_000 },
  slowSyncPpm: 0,
  slowSyncNs: { min: 5_000_000, max: 100_000_000 },
  keptSectorPpm: 300_000,
  tornSectorPpm: 300_000,
};

export const FAULT_FREE_PROCESS: ProcessOptions = {
  startNs: { min: 50_000_000, max: 150_000_000 },
  crashAtDiskPpm: 0,
  crashAtEventPpm: 0,
  crashInInstallPpm: 0,
  downNs: { min: 50_000_000, max: 1_000_000_000 },
  downMax: 1,
};

export const EXACT_CLOCKS: ClockOptions = { offsetMaxNs: 0, rateMaxPpm: 0 };

/** Longest latency, delay or outage accepted: a virtual hour. */
const DURATION_MAX_NS = 3_600_000_000_000;
export const NODES_MAX = 100;

/** Throws RangeError that names the field for anything outside its limits. */
export function requireValidOptions(options: SimulatorOptions): void {
  const { nodes, founders } = options;
  if (nodes.length < 1 || nodes.length > NODES_MAX)
    throw new RangeError(`nodes: a simulated world has 1 to ${NODES_MAX} nodes, not ${nodes.length}`);
  if (new Set(nodes).size !== nodes.length) throw new RangeError('nodes: every name may occur once');
  for (const founder of founders)
    if (!nodes.includes(founder)) throw new RangeError(`founders: ${founder} is none of the nodes`);
  for (const group of ['network', 'disk', 'process', 'clock'] as const)
    for (const [name, value] of Object.entries(options[group] as object))
      requireValidField(`${group}.${name}`, name, value);
}

function requireValidField(path: string, name: string, value: unknown): void {
  if (Array.isArray(value)) return;
  if (typeof value === 'object' && value !== null) {
    const { min, max } = value as InclusiveRange;
    if (!Number.isInteger(min) || !Number.isInteger(max) || min < 0 || max < min || max > DURATION_MAX_NS)
      throw new RangeError(`${path}: expected integers 0 <= min <= max <= ${DURATION_MAX_NS}, not ${min}..${max}`);
    return;
  }
  const limitOfUnit = name.endsWith('Ppm') ? 1_000_000 : DURATION_MAX_NS;
  const limit = name === 'rateMaxPpm' ? 500_000 : limitOfUnit;
  if (!Number.isInteger(value) || (value as number) < 0 || (value as number) > limit)
    throw new RangeError(`${path}: expected an integer from 0 to ${limit}, not ${value}`);
}
