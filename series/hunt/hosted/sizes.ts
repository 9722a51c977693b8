/**
 * Draws the built-in Raft cluster's resource limits, and the padding of its commands, for a scenario of a simulated
 * hunt. Some seeds get small limits or large commands, so that each limit is tested from both sides.
 */

import { chance, draws, pick } from '../../../runtime/draw.ts';
import type { Padding } from '../../../systems/raft/settings.ts';
import type { HostedScenario } from './scenario.ts';

type Limits = { readonly [limit: string]: number };

/** Above every command that has short keys and no padding, so that each workload still makes progress. */
const COMMAND_BYTES = 1_500;

/** Makes each limit small in one seed out of ten, and some as small as they can be in a few more. */
export function drawLimits({ seed, clients, kind }: HostedScenario, padding: Padding | undefined): Limits {
  const drawSubset = (limits: Limits, purpose: string, ppm: number): Limits => {
    const draw = draws(seed, purpose);
    return Object.fromEntries(Object.entries(limits).filter((_, index) => chance(draw(index), ppm)));
  };
  const small = { sessionsMax: Math.max(2, clients - 1), pendingMax: 4, uncommittedMax: 4, appendBytesMax: 300 };
  const smallest = { pendingMax: 1, uncommittedMax: 1, appendBytesMax: 1 };
  return {
    // The slow networks of broad scenarios would commit too little for their clients.
    ...(kind !== 'broad' && drawSubset(smallest, 'swarm.least limits', 50_000)),
    ...drawSubset(small, 'swarm.limits', 100_000),
    ...(kind === 'retries' && { sessionsMax: small.sessionsMax }),
    // Commands are limited only if keys are not padded, so that some commands still fit.
    ...(padding?.keyLength === 0 && drawSubset({ commandBytesMax: COMMAND_BYTES }, 'swarm.command limit', 500_000)),
  };
}

/** In one seed out of five, some entries exceed a sector, a message, the snapshot threshold or the log's buffer. */
export function drawPadding({ seed, replica, kind }: HostedScenario): Padding | undefined {
  // Only a write of several sectors can be torn in its middle.
  if (kind === 'restarts') return { keyLength: 600, bytesMax: 0 };
  const draw = draws(seed, 'swarm.padding');
  if (!chance(draw(0), 200_000)) return undefined;
  // A snapshot with long keys would take too long to send in small chunks.
  const longKeyLength = replica.snapshotChunkBytes >= 10_000 ? 600 : 16;
  return { keyLength: pick(draw(1), [0, longKeyLength]), bytesMax: pick(draw(2), [600, 3_000, 3_000, 3_000, 100_000]) };
}
