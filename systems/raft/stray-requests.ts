/**
 * Sends the built-in Raft cluster requests that a retrying proxy or a careless operator might send, but its own clients
 * never do. None of them may have any effect.
 */

import type { ClientRequest } from '../../cluster/replica/client-protocol.ts';
import type { ReplicaWorld } from '../../cluster/replica-world.ts';
import { chance, type Draw, pick } from '../../runtime/draw.ts';

const STRAY_PPM = 50_000;
/** The indexes of the independent draws for one command. */
const DRAW = { sendsStrays: 0, receiver: 1 };

/**
 * Wraps `world.request` for one client. After some successful commands, a random node gets a duplicate of the previous
 * command, and a request to transfer the leadership to itself.
 */
export function withStrayRequests(world: ReplicaWorld, draw: Draw, nextId: () => number): ReplicaWorld['request'] {
  let lastSucceeded: ClientRequest | null = null;
  const maybeSendStrays = (command: ClientRequest, timeoutNs: number): void => {
    const earlier = lastSucceeded;
    lastSucceeded = command;
    if (earlier === null || !chance(draw(command.id, DRAW.sendsStrays), STRAY_PPM)) return;
    const to = pick(draw(command.id, DRAW.receiver), world.nodes);
    const selfTransfer = { kind: 'admin', request: { admin: 'transfer-leadership', to } } as const;
    for (const stray of [earlier, selfTransfer]) world.request(to, { ...stray, id: nextId() }, timeoutNs, () => {});
  };
  return (node, request, timeoutNs, done) =>
    world.request(node, request, timeoutNs, (result) => {
      if (request.kind === 'command' && result.kind === 'response' && result.response.ok)
        maybeSendStrays(request, timeoutNs);
      done(result);
    });
}
