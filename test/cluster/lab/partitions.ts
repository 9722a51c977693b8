/** Actions shared by the lab's simulated and real clusters. */

import { KvClient } from '../../../cluster/client.ts';
import type { RaftNodeId } from '../../../cluster/raft/types.ts';
import type { ReplicaWorld } from '../../../cluster/replica-world.ts';
import { draws } from '../../../runtime/draw.ts';
import { allLinks, CLEAR_LINK, type DirectedLink, type LinkRule } from '../../../world/world.ts';

export const MS = 1_000_000;
/** Timeout for an agreement, including elections. */
export const AGREEMENT_MS = 10_000;
/** A proposal whose request or answer was lost is repeated after this time. */
export const ATTEMPT_MS = 500;

/** Link rules that partition the cluster into groups. Unlisted nodes form one more group. */
export function buildPartitionRules(
  nodes: readonly RaftNodeId[],
  groups: readonly (readonly RaftNodeId[])[],
): (DirectedLink & { readonly rule: LinkRule })[] {
  const groupOf = (id: RaftNodeId): number => groups.findIndex((group) => group.includes(id));
  return allLinks(nodes).map((link) => ({
    ...link,
    rule: { ...CLEAR_LINK, drop: groupOf(link.from) !== groupOf(link.to) },
  }));
}

/** A client that can reach only the listed nodes, starting with the first. The list may change later. */
export function createRestrictedClient(
  world: ReplicaWorld,
  reach: readonly RaftNodeId[],
  options: { readonly seed: number; readonly number: number; readonly nextRequestId: () => number },
): KvClient {
  const { seed, number, nextRequestId } = options;
  const view: Pick<ReplicaWorld, 'clock' | 'nodes' | 'request'> = {
    clock: world.clock,
    nodes: reach,
    request: (node, request, timeoutNs, done) => {
      if (reach.includes(node)) world.request(node, request, timeoutNs, done);
      else world.clock.after(MS, () => done({ kind: 'not-sent', reason: `${node} is out of reach` }));
    },
  };
  return new KvClient({
    world: view as ReplicaWorld,
    home: reach[0] as RaftNodeId,
    nonce: `client-${number}`,
    nextRequestId,
    jitter: draws(seed, `lab.client ${number}`),
    attemptTimeoutNs: ATTEMPT_MS * MS,
  });
}
