/**
 * Independent nodes never talk to each other: their clients do the replication, as in Redlock. Each client is then
 * placed beside its own node, and reaches the others over that node's links. So every network fault works unchanged,
 * and different clients see different nodes.
 *
 * Silent links do not prove independence, because peers may bypass them. The nodes must also have had no chance to
 * learn each other's addresses, and hold no socket that could lead to a peer.
 */

import type { PortVia } from './started-nodes.ts';
import type { AnySystem, Node } from './system.ts';

const ADDRESS_FIELDS: readonly PropertyKey[] = ['peers', 'addressOf', 'addressesOf', 'sharedAddress'];

/** Returns a proxy of the node that calls `onAccess` whenever the user's function looks up the address of a peer. */
export const watchAddressAccess = (node: Node, onAccess: () => void): Node =>
  new Proxy(node, {
    get(target, field) {
      if (ADDRESS_FIELDS.includes(field)) onAccess();
      return Reflect.get(target, field);
    },
  });

/** Whether a step besides `command` could introduce the nodes to each other. */
export function mayFormCluster(system: AnySystem): boolean {
  const roles = Object.values(system.roles ?? {});
  const hasStep = [system, ...roles].some(({ prepare, joinStep }) => (prepare ?? joinStep) !== undefined);
  return hasStep || roles.length > 1 || system.admin !== undefined || system.raft === true;
}

/** Returns the nodes with the addresses at which `home` reaches them, for the clients that are placed beside it. */
export const buildViewFromNode = (home: Node, nodes: readonly Node[], portVia?: PortVia): Node[] =>
  nodes.map((node) => {
    if (node === home) return node;
    const portOf = (name?: string): number => {
      const port = Number(home.addressOf(node.id, name).replace(/.*:/, ''));
      return portVia?.(home.id, port) ?? port;
    };
    const ports = Object.fromEntries(Object.keys(node.ports).map((name) => [name, portOf(name)]));
    return { ...node, port: portOf(), ports, url: `http://${node.host}:${portOf()}` };
  });
