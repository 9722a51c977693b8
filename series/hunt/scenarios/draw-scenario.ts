/**
 * Draws the scenario of one seed in a simulated hunt: the cluster, clients, faults, network, disks and clocks.
 *
 * This is swarm testing (Groce and others, "Swarm Testing", ISSTA 2012): each seed selects which fault types are
 * enabled and how intense they are. Enabling all would hide bugs that need some of them absent.
 *
 * A scenario is a plain record: it can be stored in a trial's spec, edited, and run again. `draw(n)` is a pure function
 * of the seed, a label and n, so a new setting needs an unused n. Probabilities are in parts per million.
 */

import { MS, US } from '../../../history/time-units.ts';
import { messageType } from '../../../nemesis/faults/message-type.ts';
import { below, between, chance, type Draw, draws, pick } from '../../../seed/draw.ts';
import {
  type ClockOptions,
  type DiskOptions,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type NetworkOptions,
  type ProcessOptions,
} from '../../../world/simulator/options.ts';
import { drawMessageTypes } from './message-types.ts';
import {
  COMMON_REORDER_PPM,
  drawHeartbeatTicks,
  drawLogUniform,
  drawSubrange,
  minAttemptTimeoutMs,
  roundTripNs,
  typicalLatencyMaxNs,
} from './ranges.ts';
import type { Scenario } from './scenario.ts';
import { drawRestarts, drawRetries } from './stale-messages.ts';
import {
  drawChased,
  drawGentle,
  drawLagging,
  drawLateSnapshots,
  drawMembershipChanges,
  drawSnapshotInstalls,
} from './targeted.ts';

/**
 * Each seed picks one of twenty slots. Kinds of scenario that find more planted bugs get more slots, while the rest add
 * variety.
 */
const GENERATOR_SLOTS = [
  { generator: drawBroad, slots: 3 },
  { generator: drawRetries, slots: 1 },
  { generator: drawChased, slots: 6 },
  { generator: drawRestarts, slots: 1 },
  { generator: drawMembershipChanges, slots: 2 },
  { generator: drawLateSnapshots, slots: 1 },
  { generator: drawSnapshotInstalls, slots: 2 },
  { generator: drawGentle, slots: 2 },
  { generator: drawLagging, slots: 2 },
].flatMap(({ generator, slots }) => Array.from({ length: slots }, () => generator));

/** These rely on the built-in cluster's sessions and short timeouts, so a user's node gets others. */
const USER_NODE_SUBSTITUTES = new Map([
  [drawRetries, drawBroad],
  [drawRestarts, drawChased],
]);

/** Draws the scenario of a seed. `allowed`: names of the nemesis' faults to choose from. */
export function drawScenario(seed: number, allowed: readonly string[], isBuiltIn = true): Scenario {
  // Faults on one type of message have seeds of their own: as large a share as they have among the allowed faults.
  if (allowed.includes(messageType.name) && below(draws(seed, 'swarm.has message types')(), allowed.length) === 0)
    return drawMessageTypes(seed, allowed);
  const faults = allowed.filter((name) => name !== messageType.name);
  // The other kinds need the chase fault, which attacks each new leader in turn.
  if (!faults.includes('chase')) return drawBroad(seed, faults);
  const generator = pick(draws(seed, 'swarm.kind')(), GENERATOR_SLOTS);
  return (isBuiltIn ? generator : (USER_NODE_SUBSTITUTES.get(generator) ?? generator))(seed, faults);
}

/** In one seed out of four, most nodes stay as learners when they lose their vote, and most spares become learners. */
export function drawLearners(seed: number, nodes: readonly string[]): string[] | undefined {
  const draw = draws(seed, 'swarm.learners');
  return chance(draw(0), 250_000) ? nodes.filter((_, index) => chance(draw(1, index), 750_000)) : undefined;
}

export const drawsStrayRequests = (seed: number): boolean => chance(draws(seed, 'swarm.strays')(0), 100_000);

/** On real processes, both settings are on. Without them, batches are smaller and followers serve more reads. */
export function drawBatching(seed: number): { readonly batching?: true; readonly clientsKeepLeader?: true } {
  const draw = draws(seed, 'swarm.batching');
  return {
    ...(chance(draw(0), 500_000) && { batching: true }),
    ...(chance(draw(1), 500_000) && { clientsKeepLeader: true }),
  };
}

/** Draws every setting from its full range, without targeting any situation. */
function drawBroad(seed: number, faults: readonly string[]): Scenario {
  const drawsFor = (purpose: string): Draw => draws(seed, `swarm.${purpose}`);
  const memberCount = pick(drawsFor('founders')(), [3, 3, 3, 5, 5, 7]);
  const network = drawNetwork(drawsFor('network'));
  const enabledFaults = drawFaults(drawsFor('faults'), faults);
  const disk = drawDisk(drawsFor('disk'));
  const replica = drawReplica(drawsFor('replica'), typicalLatencyMaxNs(network));
  const sizeDraw = drawsFor('size');
  const electionMs = (replica.tickNs * replica.electionTicks) / MS;
  const clients = pick(sizeDraw(0), [2, 3, 5, 8, 12]);
  // When few entries fit into a round trip, clients must not retry faster than the cluster can commit: the trial would
  // only show a growing queue.
  const roundNs = roundTripNs(typicalLatencyMaxNs(network), disk.syncNs.max);
  const entriesPerRound = replica.appendEntriesMax * replica.inflightMax;
  const attemptTimeoutMs = Math.max(
    Math.round((electionMs * between(sizeDraw(3), 50, 300)) / 100),
    Math.ceil((4 * clients * roundNs) / entriesPerRound / MS),
    minAttemptTimeoutMs(roundNs),
  );
  // A slow cluster needs longer to get over each fault.
  const timeShare = attemptTimeoutMs > 500 ? 2 : 1;
  // Leases are safe only within their drift bound, so larger drift is tested only with read-index.
  const usesLeases = replica.reads === 'lease';
  return {
    seed,
    kind: 'broad',
    timeShare,
    clientsAfterMs: null,
    memberCount,
    spares: ['membership', 'wipe', 'flip'].some((name) => enabledFaults.includes(name))
      ? between(sizeDraw(4), 1, 2)
      : 0,
    clients,
    keys: pick(sizeDraw(1), [1, 2, 3, 5, 10]),
    ratePerSecond: Math.min(
      pick(sizeDraw(2), [20, 50, 100, 200]) / timeShare,
      // Half of what the cluster can commit in a second.
      Math.max(10, Math.floor((entriesPerRound * 5e8) / roundNs)),
    ),
    attemptTimeoutMs,
    operationTimeoutMs: attemptTimeoutMs * between(sizeDraw(5), 2, 6),
    faults: usesLeases ? enabledFaults.filter((name) => name !== 'clock') : enabledFaults,
    pace: pick(sizeDraw(6), [1, 2, 4, 8]),
    replica,
    network,
    disk,
    process: drawProcess(drawsFor('process'), memberCount),
    clock: drawClock(drawsFor('clock'), usesLeases ? replica.maxClockDriftPpm : 50_000),
  };
}

function drawFaults(draw: Draw, faults: readonly string[]): string[] {
  // One seed in eight enables all faults; the others enable about half.
  if (chance(draw(0), 125_000)) return [...faults];
  return faults.filter((_, index) => chance(draw(1, index), 500_000));
}

function drawReplica(draw: Draw, latencyMaxNs: number): Scenario['replica'] {
  const electionTicks = between(draw(0), 1, 6) * between(draw(1), 4, 10);
  const heartbeatTicks = drawHeartbeatTicks(draw(9), electionTicks);
  // An election needs several round trips within its timeout, or there is never a leader.
  const tickNs = Math.max(pick(draw(2), [5, 10, 10, 20]) * MS, Math.ceil((latencyMaxNs * 12) / electionTicks));
  return {
    tickNs,
    heartbeatTicks,
    electionTicks,
    reads: chance(draw(3), 250_000) ? 'lease' : 'read-index',
    maxClockDriftPpm: pick(draw(4), [1_000, 20_000]),
    snapshotThresholdBytes: pick(draw(5), [2_000, 5_000, 20_000, 100_000, 4_000_000]),
    snapshotChunkBytes: pick(draw(6), [200, 1_000, 10_000, 64_000]),
    appendEntriesMax: pick(draw(7), [1, 3, 16, 512]),
    inflightMax: pick(draw(8), [1, 4, 64]),
  };
}

function drawNetwork(draw: Draw): NetworkOptions {
  const latencyMaxNs = pick(draw(0), [200 * US, MS, 5 * MS, 20 * MS]);
  const isEnabled = (drawKey: number, ppm: number): boolean => chance(draw(drawKey, 0), ppm);
  const reorderPpm = isEnabled(4, 500_000) ? drawLogUniform(draw(4, 1), 1_000, 1_000_000) : 0;
  return {
    ...FAULT_FREE_NETWORK,
    latencyNs: { min: below(draw(1), latencyMaxNs), max: latencyMaxNs },
    lossPpm: isEnabled(2, 400_000) ? drawLogUniform(draw(2, 1), 100, 100_000) : 0,
    duplicatePpm: isEnabled(3, 400_000) ? drawLogUniform(draw(3, 1), 100, 100_000) : 0,
    reorderPpm,
    // If reordering is common, keep its delay small enough for elections to succeed with the chosen timeouts.
    reorderNs: { min: 0, max: latencyMaxNs * between(draw(5), 1, reorderPpm > COMMON_REORDER_PPM ? 3 : 20) },
    veryLatePpm: isEnabled(6, 400_000) ? drawLogUniform(draw(6, 1), 100, 30_000) : 0,
    veryLateNs: { min: 100 * MS, max: between(draw(7), 500, 8_000) * MS },
    clogPpm: isEnabled(8, 300_000) ? drawLogUniform(draw(8, 1), 20, 3_000) : 0,
    clogNs: drawSubrange(draw(9), MS, 800 * MS),
    oldRepliesPpm: isEnabled(11, 300_000) ? drawLogUniform(draw(11, 1), 1_000, 1_000_000) : 0,
    clientLossPpm: isEnabled(10, 300_000) ? drawLogUniform(draw(10, 1), 100, 100_000) : 0,
  };
}

function drawDisk(draw: Draw): DiskOptions {
  const syncMaxNs = pick(draw(0), [100 * US, MS, MS, 5 * MS, 15 * MS]);
  const keptSectorPpm = between(draw(1), 0, 1_000_000);
  return {
    ...FAULT_FREE_DISK,
    syncNs: { min: below(draw(2), syncMaxNs), max: syncMaxNs },
    slowSyncPpm: chance(draw(3), 300_000) ? drawLogUniform(draw(4), 100, 30_000) : 0,
    slowSyncNs: drawSubrange(draw(5), 5 * MS, 500 * MS),
    keptSectorPpm,
    tornSectorPpm: below(draw(6), 1_000_001 - keptSectorPpm),
  };
}

function drawProcess(draw: Draw, memberCount: number): ProcessOptions {
  const largestMinority = Math.floor((memberCount - 1) / 2);
  return {
    ...FAULT_FREE_PROCESS,
    startNs: drawSubrange(draw(0), MS, 300 * MS),
    crashAtDiskPpm: chance(draw(1), 300_000) ? drawLogUniform(draw(2), 50, 3_000) : 0,
    crashAtEventPpm: chance(draw(3), 300_000) ? drawLogUniform(draw(4), 10, 300) : 0,
    downNs: drawSubrange(draw(5), MS, 2_000 * MS),
    // Sometimes allow a majority, or all nodes, to be down.
    downMax: chance(draw(6), 250_000) ? memberCount : Math.max(1, largestMinority),
  };
}

function drawClock(draw: Draw, ratePpmMax: number): ClockOptions {
  return {
    offsetMaxNs: chance(draw(0), 500_000) ? drawLogUniform(draw(1), MS, 10_000 * MS) : 0,
    rateMaxPpm: chance(draw(2), 500_000) ? drawLogUniform(draw(3), 10, ratePpmMax) : 0,
  };
}
