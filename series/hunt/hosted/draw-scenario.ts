/**
 * Draws the scenario of one seed in a simulated hunt: the cluster, clients, faults, network, disks and clocks.
 *
 * This is swarm testing (Groce and others, "Swarm Testing", ISSTA 2012): each seed selects which fault types are
 * enabled and how intense they are. Enabling all would hide bugs that need some of them absent.
 *
 * A scenario is a plain record: it can be stored in a trial's spec, edited, and run again. Probabilities are in parts
 * per million.
 */

import { MS, US } from '../../../history/time-units.ts';
import { changesMembers, shiftsClocks } from '../../../nemesis/lookup.ts';
import { below, between, chance, draws, namedDraws, pick } from '../../../runtime/draw.ts';
import {
  type ClockOptions,
  type DiskOptions,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type NetworkOptions,
  type ProcessOptions,
} from '../../../world/simulator/options.ts';
import {
  COMMON_REORDER_PPM,
  drawHeartbeatTicks,
  drawLogUniform,
  drawSubrange,
  minAttemptTimeoutMs,
  roundTripNs,
  typicalLatencyMaxNs,
} from './ranges.ts';
import type { HostedScenario } from './scenario.ts';

/** In one seed out of four, most nodes stay as learners when they lose their vote, and most spares become learners. */
export function drawLearners(seed: number, nodes: readonly string[]): string[] | undefined {
  const draw = namedDraws(seed, 'swarm.learners', ['hasLearners', 'isLearner']);
  return chance(draw('hasLearners'), 250_000)
    ? nodes.filter((_, index) => chance(draw('isLearner', index), 750_000))
    : undefined;
}

export const drawsStrayRequests = (seed: number): boolean => chance(draws(seed, 'swarm.strays')(), 100_000);

/** The built-in cluster's clients crash and resume in one seed out of five, and whenever retries are the subject. */
export function drawClientCrashes(seed: number, kind?: HostedScenario['kind']): { readonly clientCrashPpm?: number } {
  const draw = namedDraws(seed, 'swarm.client crashes', ['hasCrashes', 'rate']);
  const hasCrashes = kind === 'retries' || chance(draw('hasCrashes'), 200_000);
  return hasCrashes ? { clientCrashPpm: pick(draw('rate'), [20_000, 100_000]) } : {};
}

/** On real processes, both settings are on. Without them, batches are smaller and followers serve more reads. */
export function drawBatching(seed: number): { readonly batching?: true; readonly clientsKeepLeader?: true } {
  const draw = namedDraws(seed, 'swarm.batching', ['batching', 'clientsKeepLeader']);
  return {
    ...(chance(draw('batching'), 500_000) && { batching: true }),
    ...(chance(draw('clientsKeepLeader'), 500_000) && { clientsKeepLeader: true }),
  };
}

/** Draws every setting from its full range, without targeting any situation. */
export function drawBroad(seed: number, faults: readonly string[]): HostedScenario {
  const draw = namedDraws(seed, 'swarm.size', [
    'clients',
    'keys',
    'rate',
    'attemptTimeout',
    'spares',
    'attempts',
    'pace',
  ]);
  const memberCount = pick(draws(seed, 'swarm.founders')(), [3, 3, 3, 5, 5, 7]);
  const network = drawNetwork(seed);
  const enabledFaults = drawFaults(seed, faults);
  const disk = drawDisk(seed);
  const replica = drawReplica(seed, typicalLatencyMaxNs(network));
  const electionMs = (replica.tickNs * replica.electionTicks) / MS;
  const clients = pick(draw('clients'), [2, 3, 5, 8, 12]);
  // When few entries fit into a round trip, clients must not retry faster than the cluster can commit: the trial would
  // only show a growing queue.
  const roundNs = roundTripNs(typicalLatencyMaxNs(network), disk.syncNs.max);
  const entriesPerRound = replica.appendEntriesMax * replica.inflightMax;
  const attemptTimeoutMs = Math.max(
    Math.round((electionMs * between(draw('attemptTimeout'), 50, 300)) / 100),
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
    spares: enabledFaults.some(changesMembers) ? between(draw('spares'), 1, 2) : 0,
    clients,
    keys: pick(draw('keys'), [1, 2, 3, 5, 10]),
    ratePerSecond: Math.min(
      pick(draw('rate'), [20, 50, 100, 200]) / timeShare,
      // Half of what the cluster can commit in a second.
      Math.max(10, Math.floor((entriesPerRound * 5e8) / roundNs)),
    ),
    attemptTimeoutMs,
    operationTimeoutMs: attemptTimeoutMs * between(draw('attempts'), 2, 6),
    faults: usesLeases ? enabledFaults.filter((name) => !shiftsClocks(name)) : enabledFaults,
    pace: pick(draw('pace'), [1, 2, 4, 8]),
    replica,
    network,
    disk,
    process: drawProcess(seed, memberCount),
    clock: drawClock(seed, usesLeases ? replica.maxClockDriftPpm : 50_000),
  };
}

function drawFaults(seed: number, faults: readonly string[]): string[] {
  const draw = namedDraws(seed, 'swarm.faults', ['hasAll', 'isEnabled']);
  // One seed in eight enables all faults; the others enable about half.
  if (chance(draw('hasAll'), 125_000)) return [...faults];
  return faults.filter((_, index) => chance(draw('isEnabled', index), 500_000));
}

function drawReplica(seed: number, latencyMaxNs: number): HostedScenario['replica'] {
  const draw = namedDraws(seed, 'swarm.replica', [
    'electionScale',
    'electionTicks',
    'tick',
    'leases',
    'drift',
    'snapshotThreshold',
    'snapshotChunk',
    'entries',
    'inflight',
    'heartbeat',
  ]);
  const electionTicks = between(draw('electionScale'), 1, 6) * between(draw('electionTicks'), 4, 10);
  const heartbeatTicks = drawHeartbeatTicks(draw('heartbeat'), electionTicks);
  // An election needs several round trips within its timeout, or there is never a leader.
  const tickNs = Math.max(pick(draw('tick'), [5, 10, 10, 20]) * MS, Math.ceil((latencyMaxNs * 12) / electionTicks));
  return {
    tickNs,
    heartbeatTicks,
    electionTicks,
    reads: chance(draw('leases'), 250_000) ? 'lease' : 'read-index',
    maxClockDriftPpm: pick(draw('drift'), [1_000, 20_000]),
    snapshotThresholdBytes: pick(draw('snapshotThreshold'), [2_000, 5_000, 20_000, 100_000, 4_000_000]),
    snapshotChunkBytes: pick(draw('snapshotChunk'), [200, 1_000, 10_000, 64_000]),
    appendEntriesMax: pick(draw('entries'), [1, 3, 16, 512]),
    inflightMax: pick(draw('inflight'), [1, 4, 64]),
  };
}

function drawNetwork(seed: number): NetworkOptions {
  const draw = namedDraws(seed, 'swarm.network', [
    'latencyMax',
    'latencyMin',
    'loss',
    'duplicate',
    'reorder',
    'reorderTime',
    'veryLate',
    'veryLateTime',
    'clog',
    'clogTime',
    'clientLoss',
    'oldReplies',
  ]);
  const latencyMaxNs = pick(draw('latencyMax'), [200 * US, MS, 5 * MS, 20 * MS]);
  const drawPpmOrZero = (name: Parameters<typeof draw>[0], enabledPpm: number, min: number, max: number): number =>
    chance(draw(name), enabledPpm) ? drawLogUniform(draw(name, 1), min, max) : 0;
  const reorderPpm = drawPpmOrZero('reorder', 500_000, 1_000, 1_000_000);
  return {
    ...FAULT_FREE_NETWORK,
    latencyNs: { min: below(draw('latencyMin'), latencyMaxNs), max: latencyMaxNs },
    lossPpm: drawPpmOrZero('loss', 400_000, 100, 100_000),
    duplicatePpm: drawPpmOrZero('duplicate', 400_000, 100, 100_000),
    reorderPpm,
    // If reordering is common, keep its delay small enough for elections to succeed with the chosen timeouts.
    reorderNs: {
      min: 0,
      max: latencyMaxNs * between(draw('reorderTime'), 1, reorderPpm > COMMON_REORDER_PPM ? 3 : 20),
    },
    veryLatePpm: drawPpmOrZero('veryLate', 400_000, 100, 30_000),
    veryLateNs: { min: 100 * MS, max: between(draw('veryLateTime'), 500, 8_000) * MS },
    clogPpm: drawPpmOrZero('clog', 300_000, 20, 3_000),
    clogNs: drawSubrange(draw('clogTime'), MS, 800 * MS),
    oldRepliesPpm: drawPpmOrZero('oldReplies', 300_000, 1_000, 1_000_000),
    clientLossPpm: drawPpmOrZero('clientLoss', 300_000, 100, 100_000),
  };
}

function drawDisk(seed: number): DiskOptions {
  const draw = namedDraws(seed, 'swarm.disk', ['syncMax', 'kept', 'syncMin', 'isSlow', 'slowRate', 'slowTime', 'torn']);
  const syncMaxNs = pick(draw('syncMax'), [100 * US, MS, MS, 5 * MS, 15 * MS]);
  const keptSectorPpm = between(draw('kept'), 0, 1_000_000);
  return {
    ...FAULT_FREE_DISK,
    syncNs: { min: below(draw('syncMin'), syncMaxNs), max: syncMaxNs },
    slowSyncPpm: chance(draw('isSlow'), 300_000) ? drawLogUniform(draw('slowRate'), 100, 30_000) : 0,
    slowSyncNs: drawSubrange(draw('slowTime'), 5 * MS, 500 * MS),
    keptSectorPpm,
    tornSectorPpm: below(draw('torn'), 1_000_001 - keptSectorPpm),
  };
}

function drawProcess(seed: number, memberCount: number): ProcessOptions {
  const draw = namedDraws(seed, 'swarm.process', [
    'start',
    'atDisk',
    'diskRate',
    'atEvent',
    'eventRate',
    'down',
    'downMax',
  ]);
  const largestMinority = Math.floor((memberCount - 1) / 2);
  return {
    ...FAULT_FREE_PROCESS,
    startNs: drawSubrange(draw('start'), MS, 300 * MS),
    crashAtDiskPpm: chance(draw('atDisk'), 300_000) ? drawLogUniform(draw('diskRate'), 50, 3_000) : 0,
    crashAtEventPpm: chance(draw('atEvent'), 300_000) ? drawLogUniform(draw('eventRate'), 10, 300) : 0,
    downNs: drawSubrange(draw('down'), MS, 2_000 * MS),
    // Sometimes allow a majority, or all nodes, to be down.
    downMax: chance(draw('downMax'), 250_000) ? memberCount : Math.max(1, largestMinority),
  };
}

function drawClock(seed: number, ratePpmMax: number): ClockOptions {
  const draw = namedDraws(seed, 'swarm.clock', ['hasOffset', 'offset', 'hasDrift', 'drift']);
  return {
    offsetMaxNs: chance(draw('hasOffset'), 500_000) ? drawLogUniform(draw('offset'), MS, 10_000 * MS) : 0,
    rateMaxPpm: chance(draw('hasDrift'), 500_000) ? drawLogUniform(draw('drift'), 10, ratePpmMax) : 0,
  };
}
