/**
 * Tells which node a URL leads to. A redirect may name any address that the store knows for a node: the one on which it
 * listens, one of its proxies, or its host name.
 */

import type { NodeId } from '../../../world/world.ts';
import type { Node } from '../system.ts';

type AddressedNode = Pick<Node, 'id' | 'host' | 'ports' | 'addressOf' | 'sharedAddress'>;

export const isHttpUrl = (text: string): boolean => /^https?:\/\//.test(text);

/**
 * `nodes` may list a node several times, with the addresses that different clients use. An address that several nodes
 * share, such as a load balancer's, belongs to none.
 */
export function createNodeFinder(nodes: readonly AddressedNode[]): (url: string) => NodeId | undefined {
  const owners = new Map<string, NodeId | undefined>();
  const findOwner = (address: string): NodeId | undefined => {
    const matches = nodes.filter((node) => listAddresses(node, nodes).map(resolveLocalhost).includes(address));
    return matches.every(({ id }) => id === matches[0]?.id) ? matches[0]?.id : undefined;
  };
  return (url) => {
    if (!URL.canParse(url)) return undefined;
    const { protocol, hostname, port } = new URL(url);
    const address = resolveLocalhost(`${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`);
    if (!owners.has(address)) owners.set(address, findOwner(address));
    return owners.get(address);
  };
}

function listAddresses({ id, host, ports, sharedAddress }: AddressedNode, peers: readonly AddressedNode[]): string[] {
  return Object.entries(ports).flatMap(([name, port]) => [
    `${host}:${port}`,
    `${id}:${port}`,
    sharedAddress(id, name),
    ...peers.map((peer) => peer.addressOf(id, name)),
  ]);
}

const resolveLocalhost = (address: string): string => address.replace(/^localhost:/, '127.0.0.1:');
