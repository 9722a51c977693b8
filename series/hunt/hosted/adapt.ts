/**
 * Adjusts a randomly drawn scenario of a simulated hunt before it becomes a spec: to a user's node instead of the
 * built-in Raft cluster, and so that the trial is unlikely to be vacuous (to test too little for a pass).
 *
 * `draw(n)` is the seed's n-th random number, so each independent choice needs its own n. Probabilities are in parts
 * per million.
 */

import { MS } from '../../../history/time-units.ts';
import { changesMembers } from '../../../nemesis/lookup.ts';
import { between, chance, draws, pick } from '../../../runtime/draw.ts';
import { roundTripNs } from './ranges.ts';
import type { HostedScenario } from './scenario.ts';

/** A user's node sets its own timeouts. Scenarios assume the election timeout that the Raft paper suggests. */
const ELECTION_MS = 150;
const NODE_RATE_MAX = 100;

/**
 * Adapts a scenario to a user's node, whose timing, message names and members Ordeal does not control. `usualSize` is
 * from its file.
 */
export function adaptToUserNode(scenario: HostedScenario, usualSize: number): HostedScenario {
  const { seed, kind, network, replica } = scenario;
  const draw = draws(seed, 'swarm.user node');
  // All kinds but 'broad' assume very short election timeouts, so their late messages are scaled to the node's.
  const stretch = kind === 'broad' ? 1 : Math.ceil((ELECTION_MS * MS) / (replica.tickNs * replica.electionTicks));
  return {
    ...scenario,
    timeShare: 1,
    electionNs: ELECTION_MS * MS,
    // A single node or a pair is a design of its own, not a small cluster.
    memberCount: usualSize < 3 || chance(draw(0), 250_000) ? usualSize : scenario.memberCount,
    spares: 0,
    // Clients that stay are the first to ask a node that has just restarted.
    clientsMoveOn: chance(draw(3), 850_000),
    ratePerSecond: Math.min(scenario.ratePerSecond, NODE_RATE_MAX),
    operationTimeoutMs: Math.max(scenario.attemptTimeoutMs, ELECTION_MS * between(draw(1), 1, 3)),
    network: {
      ...network,
      // `troubledFrames` names the message types that network faults hit. A user's types are unknown, so
      // `troubledChoice` selects a random third of them instead.
      troubledFrames: [],
      troubledChoice: network.troubledFrames.length === 0 ? 0 : between(draw(2), 1, 1_000_000),
      oldRepliesPpm: 0,
      oldMessagesPpm: network.oldRepliesPpm,
      veryLateNs: { ...network.veryLateNs, max: network.veryLateNs.max * stretch },
    },
  };
}

/**
 * The number of concurrent pairs of operations to aim for. It is several times what a pass needs, because faults keep
 * clients waiting.
 */
const OVERLAPS_WANTED = 50;
const CLIENT_TRIP_NS = MS / 2;

/** Removes two usual causes of a vacuous trial: faults that block each other, and operations too sparse to overlap. */
export function avoidVacuousTrial(scenario: HostedScenario, timeMs: number): HostedScenario {
  const { seed, faults, network, disk, clients } = scenario;
  const draw = draws(seed, 'swarm.effective');
  // Each holds the lock on membership changes until it has healed, so in a short trial one starves the others.
  const conflicting = faults.filter(changesMembers);
  // A few seeds keep them all, so that their combinations are still tried.
  const kept = conflicting.length < 2 || chance(draw(0), 150_000) ? conflicting : [pick(draw(1), conflicting)];

  const operationSeconds = (CLIENT_TRIP_NS + roundTripNs(network.latencyNs.max, disk.syncNs.max) / 3) / 1e9;
  // On one key, the number of overlapping pairs is about this factor times the square of the rate.
  const overlapFactor = (operationSeconds * (timeMs / 1000) * (clients - 1)) / clients;
  const ratePerSecond = Math.max(scenario.ratePerSecond, Math.ceil(Math.sqrt(OVERLAPS_WANTED / overlapFactor)));
  const keysMax = Math.max(1, Math.floor((overlapFactor * ratePerSecond * ratePerSecond) / OVERLAPS_WANTED));
  return {
    ...scenario,
    faults: faults.filter((name) => !conflicting.includes(name) || kept.includes(name)),
    pace: Math.max(scenario.pace, Math.ceil(faults.length / 2)),
    ratePerSecond,
    keys: Math.min(scenario.keys, keysMax),
  };
}
