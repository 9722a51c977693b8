/**
 * Targeted scenarios for simulated hunts: small Raft clusters with short timeouts. draw-scenario.ts picks one of these
 * generators for a seed. All build on `drawChased`, and none is specific to any planted bug. Probabilities are in parts
 * per million.
 *
 * In "chased" scenarios and their variants, the nemesis attacks each leader in turn (nemesis/faults/chase/), and
 * network faults hit only a few message types (`troubledFrames`), but hard. A trial has dozens of elections instead of
 * a few, which exposes bugs that need several leader changes in the right order.
 */

import { MS, US } from '../../../history/time-units.ts';
import {
  blocksLinks,
  changesMembers,
  compactsLogs,
  crashesOnly,
  freezesNodes,
  handsOver,
  resizesCluster,
  shiftsClocks,
  strikesRepeatedly,
} from '../../../nemesis/lookup.ts';
import { below, between, chance, type Draw, draws, pick, shuffle } from '../../../runtime/draw.ts';
import {
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type NetworkOptions,
} from '../../../world/simulator/options.ts';
import { drawHeartbeatTicks, drawLogUniform, minAttemptTimeoutMs, roundTripNs } from './ranges.ts';
import type { HostedScenario } from './scenario.ts';

/** The frame types that network faults may target. */
const FRAME_TYPES = [
  'append',
  'append-reply',
  'vote',
  'vote-reply',
  'pre-vote',
  'snapshot',
  'snapshot-reply',
  'timeout-now',
  'read',
  'removed',
] as const;

/** A log of this size holds a few dozen entries. */
const FREQUENT_SNAPSHOT_BYTES = 5_000;

/** Faults that do not slow down links or disks. */
const GENTLE_FAULTS = [blocksLinks, crashesOnly, freezesNodes, shiftsClocks, resizesCluster, handsOver, compactsLogs];

/**
 * Scenarios in which single nodes are isolated, stopped or removed for a long time and then return. This must not
 * disrupt the other nodes, so the liveness checks apply.
 */
export function drawGentle(seed: number, faults: readonly string[]): HostedScenario {
  const base = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.gentle');
  const chosen = faults.filter(
    (name, index) => GENTLE_FAULTS.some((does) => does(name)) && chance(draw(0, index), 400_000),
  );
  const usesLeases = base.replica.reads === 'lease';
  const syncMaxNs = pick(draw(1), [100 * US, 500 * US]);
  return {
    ...base,
    kind: 'gentle',
    timeShare: 0.5,
    clientsAfterMs: null,
    spares: chosen.some(resizesCluster) ? between(draw(2), 1, 2) : 0,
    faults: usesLeases ? chosen.filter((name) => !shiftsClocks(name)) : chosen,
    pace: pick(draw(3), [1, 2, 4]),
    network: { ...FAULT_FREE_NETWORK, latencyNs: { min: 100 * US, max: pick(draw(4), [200 * US, 500 * US]) } },
    disk: { ...FAULT_FREE_DISK, syncNs: { min: Math.floor(syncMaxNs / 2), max: syncMaxNs } },
    process: FAULT_FREE_PROCESS,
  };
}

/**
 * Scenarios for states that the others rarely reach: a node receives a snapshot that its log already covers, or crashes
 * with a lot of unsynced data. Snapshots are frequent and leave almost no trailing entries, while appends and their
 * acknowledgements are reordered.
 */
export function drawLagging(seed: number, faults: readonly string[]): HostedScenario {
  const base = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.lagging');
  const isBusy = chance(draw(0), 500_000);
  const syncMaxNs = between(draw(1), 3, 6) * MS;
  return {
    ...base,
    kind: 'lagging',
    ratePerSecond: isBusy ? 1000 : base.ratePerSecond,
    clients: isBusy ? 12 : base.clients,
    attemptTimeoutMs: Math.max(
      base.attemptTimeoutMs,
      minAttemptTimeoutMs(roundTripNs(base.network.latencyNs.max, syncMaxNs)),
    ),
    replica: {
      ...base.replica,
      snapshotThresholdBytes: 1_000,
      snapshotChunkBytes: pick(draw(2), [40, 40, 200]),
      appendEntriesMax: 512,
      inflightMax: 64,
    },
    network: {
      ...base.network,
      troubledFrames: ['append', 'append-reply'],
      reorderPpm: between(draw(3), 300_000, 1_000_000),
      reorderNs: { min: 0, max: base.network.latencyNs.max * between(draw(4), 2, 20) },
      lossPpm: chance(draw(5), 500_000) ? between(draw(6), 20_000, 600_000) : 0,
    },
    disk: {
      ...base.disk,
      syncNs: isBusy ? { min: Math.floor(syncMaxNs / 2), max: syncMaxNs } : base.disk.syncNs,
      keptSectorPpm: 300_000,
      tornSectorPpm: 400_000,
    },
    process: { ...base.process, crashAtEventPpm: isBusy ? 2_000 : base.process.crashAtEventPpm },
  };
}

/**
 * Scenarios in which whole snapshots arrive late and twice, at nodes that have moved on or are writing a snapshot of
 * their own.
 */
export function drawLateSnapshots(seed: number, faults: readonly string[]): HostedScenario {
  const base = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.late snapshots');
  const { latencyNs } = base.network;
  const electionNs = base.replica.tickNs * base.replica.electionTicks;
  return {
    ...base,
    kind: 'lagging',
    clients: pick(draw(0), [5, 8]),
    ratePerSecond: 400,
    replica: { ...base.replica, snapshotThresholdBytes: 1_000, snapshotChunkBytes: 1_000 },
    network: {
      ...FAULT_FREE_NETWORK,
      latencyNs,
      troubledFrames: ['snapshot'],
      duplicatePpm: between(draw(1), 500_000, 1_000_000),
      veryLatePpm: between(draw(2), 200_000, 500_000),
      veryLateNs: { min: latencyNs.max, max: electionNs * between(draw(3), 1, 3) },
    },
  };
}

/**
 * Scenarios in which snapshots replace longer or conflicting logs, and nodes crash between the disk operations of an
 * install.
 */
export function drawSnapshotInstalls(seed: number, faults: readonly string[]): HostedScenario {
  const base = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.installs');
  // Clients that wait long at the old leader add nothing to the log of the new one.
  const attemptTimeoutMs = Math.max(
    base.attemptTimeoutMs,
    Math.round((3 * base.replica.tickNs * base.replica.electionTicks) / MS),
  );
  return {
    ...base,
    kind: 'installs',
    clientsAfterMs: null,
    clients: pick(draw(0), [8, 12]),
    ratePerSecond: 300,
    attemptTimeoutMs,
    operationTimeoutMs: 3 * attemptTimeoutMs,
    faults: faults.filter(strikesRepeatedly),
    replica: { ...base.replica, snapshotThresholdBytes: pick(draw(1), [2_000, 4_000_000]), snapshotChunkBytes: 40 },
    network: { ...FAULT_FREE_NETWORK, latencyNs: { min: 50 * US, max: 200 * US } },
    disk: { ...base.disk, keptSectorPpm: 300_000, tornSectorPpm: 300_000 },
    process: {
      ...base.process,
      startNs: { min: MS, max: 5 * MS },
      crashInInstallPpm: pick(draw(2), [300_000, 600_000]),
    },
  };
}

/**
 * Scenarios in which leaders fail at each step of a membership change. Busy clients and one entry per round trip keep
 * the steps apart: otherwise a single message commits one step and carries the next.
 */
export function drawMembershipChanges(seed: number, faults: readonly string[]): HostedScenario {
  const base = drawChased(seed, faults);
  if (!faults.some(resizesCluster)) return base;
  return {
    ...base,
    kind: 'changes',
    clientsAfterMs: null,
    spares: Math.max(1, base.spares),
    clients: 8,
    ratePerSecond: 600,
    attemptTimeoutMs: 60,
    operationTimeoutMs: 240,
    faults: faults.filter(strikesRepeatedly),
    replica: {
      ...base.replica,
      tickNs: 2 * MS,
      electionTicks: 20,
      heartbeatTicks: 5,
      appendEntriesMax: 1,
      inflightMax: 1,
    },
    network: { ...FAULT_FREE_NETWORK, latencyNs: { min: MS, max: 2 * MS } },
    disk: { ...base.disk, syncNs: { min: 100 * US, max: MS } },
  };
}

/**
 * The base of all targeted scenarios. `draw(n)` is the seed's n-th random number, so a new setting needs an unused n.
 */
export function drawChased(seed: number, faults: readonly string[]): HostedScenario {
  const drawsFor = (purpose: string): Draw => draws(seed, `swarm.aimed.${purpose}`);
  const draw = drawsFor('size');
  const memberCount = pick(draw(0), [3, 3, 4, 4, 5, 5]);
  const electionTicks = 2 * pick(draw(1), [1, 1, 2]) * between(draw(2), 5, 10);
  const heartbeatTicks = drawHeartbeatTicks(draw(22), electionTicks);
  const tickNs = pick(draw(3), [1000, 1500, 2500]) * US;
  const electionNs = tickNs * electionTicks;
  const latencyMaxNs = Math.min(pick(draw(4), [200 * US, MS, MS, 3 * MS]), Math.floor(electionNs / 12));
  const usesLeases = chance(draw(6), 300_000);
  const snapshotThresholdBytes = pick(draw(18), [1_000, 2_000, 5_000, 4_000_000]);
  const driftPpm = pick(draw(7), [1_000, 20_000]);
  const otherFaults = faults.filter((name, index) => !strikesRepeatedly(name) && chance(draw(8, index), 150_000));
  const processDraw = drawsFor('process');
  const clockDraw = drawsFor('clock');
  const syncMaxNs = pick(drawsFor('disk')(0), [100 * US, MS, 3 * MS]);
  const attemptTimeoutMs = Math.max(
    10,
    Math.round((electionNs * between(draw(5), 50, 300)) / 100 / MS),
    minAttemptTimeoutMs(roundTripNs(latencyMaxNs, syncMaxNs)),
  );
  return {
    seed,
    kind: 'chased',
    timeShare: 0.5,
    clientsAfterMs: chance(draw(9), 300_000) ? between(draw(10), 0, 400) : null,
    memberCount,
    spares:
      // Give clusters of even size a spare node. Adding one node and removing one then yield configurations with
      // disjoint majorities.
      memberCount % 2 === 0 || chance(draw(11), 500_000) || otherFaults.some(changesMembers)
        ? between(draw(12), 1, 2)
        : 0,
    clients: pick(draw(13), [3, 5, 8, 12]),
    keys: pick(draw(14), [1, 2, 3]),
    ratePerSecond: pick(draw(15), [50, 100, 200, 400]),
    attemptTimeoutMs,
    operationTimeoutMs: attemptTimeoutMs * between(draw(16), 2, 6),
    faults: [
      ...faults.filter(strikesRepeatedly),
      ...(usesLeases ? otherFaults.filter((name) => !shiftsClocks(name)) : otherFaults),
    ],
    pace: pick(draw(17), [4, 8, 16]),
    replica: {
      tickNs,
      heartbeatTicks,
      electionTicks,
      reads: usesLeases ? 'lease' : 'read-index',
      maxClockDriftPpm: driftPpm,
      snapshotThresholdBytes,
      snapshotChunkBytes: pick(draw(19), [40, 200, 1_000, 10_000]),
      appendEntriesMax: pick(draw(20), [1, 1, 3, 16, 512]),
      inflightMax: pick(draw(21), [1, 1, 4, 64]),
    },
    network: drawNetwork(
      drawsFor('network'),
      latencyMaxNs,
      electionNs,
      snapshotThresholdBytes <= FREQUENT_SNAPSHOT_BYTES,
    ),
    disk: {
      ...FAULT_FREE_DISK,
      syncNs: { min: below(drawsFor('disk')(1), syncMaxNs), max: syncMaxNs },
      keptSectorPpm: pick(drawsFor('disk')(2), [0, 300_000, 1_000_000]),
      tornSectorPpm: 0,
    },
    process: {
      ...FAULT_FREE_PROCESS,
      startNs: { min: MS, max: pick(processDraw(0), [5, 20, 300]) * MS },
      crashAtDiskPpm: chance(processDraw(1), 200_000) ? drawLogUniform(processDraw(2), 100, 10_000) : 0,
      crashAtEventPpm: chance(processDraw(3), 200_000) ? drawLogUniform(processDraw(4), 30, 1_000) : 0,
      crashInInstallPpm: chance(processDraw(6), 300_000) ? 300_000 : 0,
      downNs: { min: MS, max: 2 * electionNs },
      downMax: chance(processDraw(5), 250_000) ? memberCount : Math.max(1, Math.floor((memberCount - 1) / 2)),
    },
    clock: {
      offsetMaxNs: 0,
      rateMaxPpm: chance(clockDraw(0), 300_000) ? drawLogUniform(clockDraw(1), 10, usesLeases ? driftPpm : 50_000) : 0,
    },
  };
}

/** With `snapshotsOften`, some snapshot is always in flight, and faults target snapshots more often. */
export function drawNetwork(
  draw: Draw,
  latencyMaxNs: number,
  electionNs: number,
  snapshotsOften: boolean,
): NetworkOptions {
  const frames = shuffle(draw, 0, FRAME_TYPES).slice(0, pick(draw(1), [1, 1, 2, 3]));
  const focused = snapshotsOften && chance(draw(14), 250_000) ? [...new Set([...frames, 'snapshot'])] : frames;
  const faultFree = { ...FAULT_FREE_NETWORK, latencyNs: { min: below(draw(2), latencyMaxNs), max: latencyMaxNs } };
  // A third of these scenarios have no background network faults.
  if (chance(draw(3), 333_000)) return faultFree;
  return {
    ...faultFree,
    troubledFrames: focused,
    oldRepliesPpm: chance(draw(15), 400_000) ? between(draw(16), 20_000, 1_000_000) : 0,
    lossPpm: chance(draw(4), 400_000) ? between(draw(5), 20_000, 600_000) : 0,
    duplicatePpm: chance(draw(6), 400_000) ? between(draw(7), 20_000, 500_000) : 0,
    reorderPpm: chance(draw(8), 400_000) ? between(draw(9), 20_000, 1_000_000) : 0,
    reorderNs: { min: 0, max: latencyMaxNs * between(draw(10), 2, 20) },
    veryLatePpm: chance(draw(11), 400_000) ? between(draw(12), 20_000, 300_000) : 0,
    veryLateNs: { min: latencyMaxNs, max: electionNs * between(draw(13), 1, 10) },
  };
}
