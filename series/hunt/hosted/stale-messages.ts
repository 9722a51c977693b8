/**
 * Two generators of scenarios for simulated hunts of the built-in Raft cluster. In both, a message arrives after its
 * receiver has lost the state that it refers to: a client session that was evicted, or a previous incarnation of the
 * node. Both start from `drawGentle`, a small cluster with a fast, reliable network and disk.
 *
 * `draw(n)` is the seed's n-th random number, so each independent choice needs its own n. Probabilities are in parts
 * per million.
 */

import { MS } from '../../../history/time-units.ts';
import { compactsLogs } from '../../../nemesis/lookup.ts';
import { between, draws, pick } from '../../../runtime/draw.ts';
import type { HostedScenario } from './scenario.ts';
import { drawGentle } from './targeted.ts';

/** Clients lose many replies. sizes.ts allows fewer sessions than clients, so a retry may find its session evicted. */
export function drawRetries(seed: number, faults: readonly string[]): HostedScenario {
  const base = drawGentle(seed, faults);
  const clientLossPpm = between(draws(seed, 'swarm.retries')(), 50_000, 200_000);
  return {
    ...base,
    kind: 'retries',
    clients: 8,
    ratePerSecond: 400,
    // The request to compact is sent only once, and its reply would often be lost.
    faults: base.faults.filter((name) => !compactsLogs(name)),
    operationTimeoutMs: 6 * base.attemptTimeoutMs,
    network: { ...base.network, clientLossPpm },
  };
}

/** Nodes crash often and restart immediately, and then get messages that were meant for their previous incarnation. */
export function drawRestarts(seed: number, faults: readonly string[]): HostedScenario {
  const base = drawGentle(seed, faults);
  const draw = draws(seed, 'swarm.restarts');
  const electionNs = base.replica.tickNs * base.replica.electionTicks;
  const immediateNs = { min: MS, max: 2 * MS };
  return {
    ...base,
    kind: 'restarts',
    memberCount: 3,
    spares: 0,
    clients: 8,
    ratePerSecond: 600,
    faults: [],
    replica: { ...base.replica, snapshotChunkBytes: 64_000 },
    network: {
      ...base.network,
      duplicatePpm: 1_000_000,
      veryLatePpm: between(draw(0), 200_000, 500_000),
      veryLateNs: { min: 2 * MS, max: 3 * electionNs },
    },
    // Crashes tear unsynced writes, so a recovery also reads what an interrupted recovery has left.
    disk: { ...base.disk, keptSectorPpm: 500_000, tornSectorPpm: 300_000 },
    process: {
      ...base.process,
      startNs: immediateNs,
      downNs: immediateNs,
      downMax: 1,
      crashAtDiskPpm: pick(draw(2), [0, 100_000]),
      crashAtEventPpm: pick(draw(1), [2_000, 5_000]),
    },
  };
}
