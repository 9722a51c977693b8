/** Scenarios in which a message arrives after its receiver has forgotten what it is about. */

import { MS } from '../../../history/time-units.ts';
import { between, draws, pick } from '../../../seed/draw.ts';
import { drawGentle } from './aimed.ts';
import type { Scenario } from './scenario.ts';

/** Clients lose many answers. sizes.ts leaves them too few sessions, so a retry may find its own closed. */
export function drawRetries(seed: number, faults: readonly string[]): Scenario {
  const drawn = drawGentle(seed, faults);
  const clientLossPpm = between(draws(seed, 'swarm.retries')(), 50_000, 200_000);
  return {
    ...drawn,
    kind: 'retries',
    clients: 8,
    ratePerSecond: 400,
    // That order is given only once, and its answer would often be lost.
    faults: drawn.faults.filter((name) => name !== 'compact'),
    operationTimeoutMs: 6 * drawn.attemptTimeoutMs,
    network: { ...drawn.network, clientLossPpm },
  };
}

/** Nodes restart often and at once, and then get the messages that were meant for their previous start. */
export function drawRestarts(seed: number, faults: readonly string[]): Scenario {
  const drawn = drawGentle(seed, faults);
  const draw = draws(seed, 'swarm.restarts');
  const electionNs = drawn.replica.tickNs * drawn.replica.electionTicks;
  const atOnce = { min: MS, max: 2 * MS };
  return {
    ...drawn,
    kind: 'restarts',
    founders: 3,
    spares: 0,
    clients: 8,
    ratePerSecond: 600,
    faults: [],
    replica: { ...drawn.replica, snapshotChunkBytes: 64_000 },
    network: {
      ...drawn.network,
      duplicatePpm: 1_000_000,
      veryLatePpm: between(draw(0), 200_000, 500_000),
      veryLateNs: { min: 2 * MS, max: 3 * electionNs },
    },
    // Recovery also meets what the previous recovery has left.
    disk: { ...drawn.disk, keptSectorPpm: 500_000, tornSectorPpm: 300_000 },
    process: {
      ...drawn.process,
      startNs: atOnce,
      downNs: atOnce,
      downMax: 1,
      crashAtDiskPpm: pick(draw(2), [0, 100_000]),
      crashAtEventPpm: pick(draw(1), [2_000, 5_000]),
    },
  };
}
