/** Requests that a proxy or a careless operator may send, and our clients never do. None may have any effect. */

import type { ClientRequest } from '../../cluster/replica/client-protocol.ts';
import type { ReplicaWorld } from '../../cluster/replica-world.ts';
import { chance, type Draw, pick } from '../../seed/draw.ts';

const STRAY_PPM = 50_000;

/**
 * Sends a client's requests. After some, any node gets a copy of an earlier command, and an order to succeed itself.
 */
export function withStrays(world: ReplicaWorld, draw: Draw, nextId: () => number): ReplicaWorld['request'] {
  let succeeded: ClientRequest | null = null;
  const follow = (command: ClientRequest, timeoutNs: number): void => {
    const earlier = succeeded;
    succeeded = command;
    if (earlier === null || !chance(draw(command.id, 0), STRAY_PPM)) return;
    const to = pick(draw(command.id, 1), world.nodes);
    const order = { kind: 'admin', request: { admin: 'transfer-leadership', to } } as const;
    for (const stray of [earlier, order]) world.request(to, { ...stray, id: nextId() }, timeoutNs, () => {});
  };
  return (node, request, timeoutNs, done) =>
    world.request(node, request, timeoutNs, (result) => {
      if (request.kind === 'command' && result.kind === 'response' && result.response.ok) follow(request, timeoutNs);
      done(result);
    });
}
