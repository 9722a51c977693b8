/**
 * Targeted scenarios: small clusters with short timeouts. In "chased" scenarios and their "lagging" variants, the
 * nemesis attacks each leader in turn (nemesis/faults/chase/chase.ts), and network faults hit only a few message types,
 * but hard. A trial has dozens of elections instead of a few, which exposes bugs that need several leader changes in
 * the right order. In "gentle" scenarios, single nodes are isolated, stopped or removed for a long time and then
 * return. This must not disrupt the other nodes, so the liveness oracles apply. Nothing here is specific to any planted
 * bug.
 */

import { MS, US } from '../../../history/time-units.ts';
import { below, between, chance, type Draw, draws, pick, shuffle } from '../../../seed/draw.ts';
import { CALM_DISK, CALM_NETWORK, CALM_PROCESS, type NetworkOptions } from '../../../world/simulator/options.ts';
import { heartbeatTicksOf, leastPatienceMs, magnitude, roundTripNs } from './ranges.ts';
import type { Scenario } from './scenario.ts';

/** The frame types that network faults may target. */
const FRAMES = [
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
const OFTEN_BYTES = 5_000;

/** Faults that do not slow down links or disks. */
const GENTLE_FAULTS = ['partition', 'kill', 'pause', 'clock', 'membership', 'transfer', 'compact'];

export function drawGentle(seed: number, faults: readonly string[]): Scenario {
  const drawn = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.gentle');
  const chosen = faults.filter((name, at) => GENTLE_FAULTS.includes(name) && chance(draw(0, at), 400_000));
  const lease = drawn.replica.reads === 'lease';
  const syncMax = pick(draw(1), [100 * US, 500 * US]);
  return {
    ...drawn,
    kind: 'gentle',
    timeShare: 0.5,
    clientsAfterMs: null,
    spares: chosen.includes('membership') ? between(draw(2), 1, 2) : 0,
    faults: lease ? chosen.filter((name) => name !== 'clock') : chosen,
    pace: pick(draw(3), [1, 2, 4]),
    network: { ...CALM_NETWORK, latencyNs: { min: 100 * US, max: pick(draw(4), [200 * US, 500 * US]) } },
    disk: { ...CALM_DISK, syncNs: { min: Math.floor(syncMax / 2), max: syncMax } },
    process: CALM_PROCESS,
  };
}

/**
 * Scenarios for states that the others rarely reach: a node receives a snapshot that its log already covers, or crashes
 * with a lot of unsynced data. Snapshots are frequent and leave almost no trailing entries, while appends and their
 * acknowledgements are reordered.
 */
export function drawLagging(seed: number, faults: readonly string[]): Scenario {
  const drawn = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.lagging');
  const busy = chance(draw(0), 500_000);
  const syncMax = between(draw(1), 3, 6) * MS;
  return {
    ...drawn,
    kind: 'lagging',
    ratePerSecond: busy ? 1000 : drawn.ratePerSecond,
    clients: busy ? 12 : drawn.clients,
    attemptTimeoutMs: Math.max(
      drawn.attemptTimeoutMs,
      leastPatienceMs(roundTripNs(drawn.network.latencyNs.max, syncMax)),
    ),
    replica: {
      ...drawn.replica,
      snapshotThresholdBytes: 1_000,
      snapshotChunkBytes: pick(draw(2), [40, 40, 200]),
      appendEntriesMax: 512,
      inflightMax: 64,
    },
    network: {
      ...drawn.network,
      troubledFrames: ['append', 'append-reply'],
      reorderPpm: between(draw(3), 300_000, 1_000_000),
      reorderNs: { min: 0, max: drawn.network.latencyNs.max * between(draw(4), 2, 20) },
      lossPpm: chance(draw(5), 500_000) ? between(draw(6), 20_000, 600_000) : 0,
    },
    disk: {
      ...drawn.disk,
      syncNs: busy ? { min: Math.floor(syncMax / 2), max: syncMax } : drawn.disk.syncNs,
      keptSectorPpm: 300_000,
      tornSectorPpm: 400_000,
    },
    process: { ...drawn.process, crashAtEventPpm: busy ? 2_000 : drawn.process.crashAtEventPpm },
  };
}

/**
 * Scenarios in which whole snapshots arrive late and twice, at nodes that have moved on or are writing a snapshot of
 * their own.
 */
export function drawLateSnapshots(seed: number, faults: readonly string[]): Scenario {
  const drawn = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.late snapshots');
  const { latencyNs } = drawn.network;
  const electionNs = drawn.replica.tickNs * drawn.replica.electionTicks;
  return {
    ...drawn,
    kind: 'lagging',
    clients: pick(draw(0), [5, 8]),
    ratePerSecond: 400,
    replica: { ...drawn.replica, snapshotThresholdBytes: 1_000, snapshotChunkBytes: 1_000 },
    network: {
      ...CALM_NETWORK,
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
export function drawInstalls(seed: number, faults: readonly string[]): Scenario {
  const drawn = drawChased(seed, faults);
  const draw = draws(seed, 'swarm.installs');
  // Clients that wait long at the old leader add nothing to the log of the new one.
  const patienceMs = Math.max(
    drawn.attemptTimeoutMs,
    Math.round((3 * drawn.replica.tickNs * drawn.replica.electionTicks) / MS),
  );
  return {
    ...drawn,
    kind: 'installs',
    clientsAfterMs: null,
    clients: pick(draw(0), [8, 12]),
    ratePerSecond: 300,
    attemptTimeoutMs: patienceMs,
    operationTimeoutMs: 3 * patienceMs,
    faults: ['chase'],
    replica: { ...drawn.replica, snapshotThresholdBytes: pick(draw(1), [2_000, 4_000_000]), snapshotChunkBytes: 40 },
    network: { ...CALM_NETWORK, latencyNs: { min: 50 * US, max: 200 * US } },
    disk: { ...drawn.disk, keptSectorPpm: 300_000, tornSectorPpm: 300_000 },
    process: {
      ...drawn.process,
      startNs: { min: MS, max: 5 * MS },
      crashInInstallPpm: pick(draw(2), [300_000, 600_000]),
    },
  };
}

/**
 * Scenarios in which leaders fail at each step of a membership change. Busy clients and one entry per round trip keep
 * the steps apart: otherwise a single message commits one step and carries the next.
 */
export function drawChanges(seed: number, faults: readonly string[]): Scenario {
  const drawn = drawChased(seed, faults);
  if (!faults.includes('membership')) return drawn;
  return {
    ...drawn,
    kind: 'changes',
    clientsAfterMs: null,
    spares: Math.max(1, drawn.spares),
    clients: 8,
    ratePerSecond: 600,
    attemptTimeoutMs: 60,
    operationTimeoutMs: 240,
    faults: ['chase'],
    replica: {
      ...drawn.replica,
      tickNs: 2 * MS,
      electionTicks: 20,
      heartbeatTicks: 5,
      appendEntriesMax: 1,
      inflightMax: 1,
    },
    network: { ...CALM_NETWORK, latencyNs: { min: MS, max: 2 * MS } },
    disk: { ...drawn.disk, syncNs: { min: 100 * US, max: MS } },
  };
}

export function drawChased(seed: number, faults: readonly string[]): Scenario {
  const of = (purpose: string): Draw => draws(seed, `swarm.aimed.${purpose}`);
  const size = of('size');
  const founders = pick(size(0), [3, 3, 4, 4, 5, 5]);
  const electionTicks = 2 * pick(size(1), [1, 1, 2]) * between(size(2), 5, 10);
  const heartbeatTicks = heartbeatTicksOf(size(22), electionTicks);
  const tickNs = pick(size(3), [1000, 1500, 2500]) * US;
  const electionNs = tickNs * electionTicks;
  const latencyMax = Math.min(pick(size(4), [200 * US, MS, MS, 3 * MS]), Math.floor(electionNs / 12));
  const lease = chance(size(6), 300_000);
  const snapshotThresholdBytes = pick(size(18), [1_000, 2_000, 5_000, 4_000_000]);
  const drift = pick(size(7), [1_000, 20_000]);
  const others = faults.filter((name, at) => name !== 'chase' && chance(size(8, at), 150_000));
  const process = of('process');
  const clock = of('clock');
  const syncMax = pick(of('disk')(0), [100 * US, MS, 3 * MS]);
  const patienceMs = Math.max(
    10,
    Math.round((electionNs * between(size(5), 50, 300)) / 100 / MS),
    leastPatienceMs(roundTripNs(latencyMax, syncMax)),
  );
  return {
    seed,
    kind: 'chased',
    timeShare: 0.5,
    clientsAfterMs: chance(size(9), 300_000) ? between(size(10), 0, 400) : null,
    founders,
    spares:
      // Give clusters of even size a spare node. Adding one node and removing one then yield configurations with
      // disjoint majorities.
      founders % 2 === 0 ||
      chance(size(11), 500_000) ||
      others.some((name) => ['membership', 'wipe', 'flip'].includes(name))
        ? between(size(12), 1, 2)
        : 0,
    clients: pick(size(13), [3, 5, 8, 12]),
    keys: pick(size(14), [1, 2, 3]),
    ratePerSecond: pick(size(15), [50, 100, 200, 400]),
    attemptTimeoutMs: patienceMs,
    operationTimeoutMs: patienceMs * between(size(16), 2, 6),
    faults: ['chase', ...(lease ? others.filter((name) => name !== 'clock') : others)],
    pace: pick(size(17), [4, 8, 16]),
    replica: {
      tickNs,
      heartbeatTicks,
      electionTicks,
      reads: lease ? 'lease' : 'read-index',
      maxClockDriftPpm: drift,
      snapshotThresholdBytes,
      snapshotChunkBytes: pick(size(19), [40, 200, 1_000, 10_000]),
      appendEntriesMax: pick(size(20), [1, 1, 3, 16, 512]),
      inflightMax: pick(size(21), [1, 1, 4, 64]),
    },
    network: drawNetwork(of('network'), latencyMax, electionNs, snapshotThresholdBytes <= OFTEN_BYTES),
    disk: {
      ...CALM_DISK,
      syncNs: { min: below(of('disk')(1), syncMax), max: syncMax },
      keptSectorPpm: pick(of('disk')(2), [0, 300_000, 1_000_000]),
      tornSectorPpm: 0,
    },
    process: {
      ...CALM_PROCESS,
      startNs: { min: MS, max: pick(process(0), [5, 20, 300]) * MS },
      crashAtDiskPpm: chance(process(1), 200_000) ? magnitude(process(2), 100, 10_000) : 0,
      crashAtEventPpm: chance(process(3), 200_000) ? magnitude(process(4), 30, 1_000) : 0,
      crashInInstallPpm: chance(process(6), 300_000) ? 300_000 : 0,
      downNs: { min: MS, max: 2 * electionNs },
      downMax: chance(process(5), 250_000) ? founders : Math.max(1, Math.floor((founders - 1) / 2)),
    },
    clock: {
      offsetMaxNs: 0,
      rateMaxPpm: chance(clock(0), 300_000) ? magnitude(clock(1), 10, lease ? drift : 50_000) : 0,
    },
  };
}

/** If `snapshots` is set, some snapshot is always in flight, and faults target snapshots more often. */
export function drawNetwork(draw: Draw, latencyMax: number, electionNs: number, snapshots: boolean): NetworkOptions {
  const drawn = shuffle(draw, 0, FRAMES).slice(0, pick(draw(1), [1, 1, 2, 3]));
  const focused = snapshots && chance(draw(14), 250_000) ? [...new Set([...drawn, 'snapshot'])] : drawn;
  const calm = { ...CALM_NETWORK, latencyNs: { min: below(draw(2), latencyMax), max: latencyMax } };
  // A third of these scenarios have no background network faults.
  if (chance(draw(3), 333_000)) return calm;
  return {
    ...calm,
    troubledFrames: focused,
    oldRepliesPpm: chance(draw(15), 400_000) ? between(draw(16), 20_000, 1_000_000) : 0,
    lossPpm: chance(draw(4), 400_000) ? between(draw(5), 20_000, 600_000) : 0,
    duplicatePpm: chance(draw(6), 400_000) ? between(draw(7), 20_000, 500_000) : 0,
    reorderPpm: chance(draw(8), 400_000) ? between(draw(9), 20_000, 1_000_000) : 0,
    reorderNs: { min: 0, max: latencyMax * between(draw(10), 2, 20) },
    veryLatePpm: chance(draw(11), 400_000) ? between(draw(12), 20_000, 300_000) : 0,
    veryLateNs: { min: latencyMax, max: electionNs * between(draw(13), 1, 10) },
  };
}
