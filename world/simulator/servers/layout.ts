/**
 * Assigns addresses and fixed ports to simulated servers. On real processes each caller needs its own proxy port to
 * reach a node. The simulated network knows who sends, so here all callers use the node's own ports.
 */

import { layOutHost, type NetworkMode } from '../../hosts.ts';
import { type NodePorts, portNamesOf } from '../../processes/network/control.ts';
import type { ClusterLayout } from '../../processes/node-commands.ts';
import type { NodeId } from '../../world.ts';

/** Some stores also listen on the next port, or 10,000 above. All of these lie below the ephemeral ports. */
const PORTS = { first: 12_000, step: 10 };

export function buildLayout(
  { nodes, ports, portsOf }: Omit<ClusterLayout, 'home' | 'addresses'>,
  home: string,
  network: NetworkMode | undefined,
): ClusterLayout {
  let assignedCount = 0;
  const assignPorts = (node: NodeId): NodePorts => {
    if (network === 'namespaces') return layOutHost({ nodes, ports, portsOf }, node);
    const names = portNamesOf({ ports, portsOf }, node);
    const own = Object.fromEntries(names.map((name) => [name, PORTS.first + PORTS.step * assignedCount++]));
    // The node listens on `own`. `shared` and `from` would be its proxy ports: for any caller, and for each node.
    return { host: '127.0.0.1', own, shared: own, from: Object.fromEntries(nodes.map((caller) => [caller, own])) };
  };
  const addresses = { relayPort: 0, nodes: Object.fromEntries(nodes.map((node) => [node, assignPorts(node)])) };
  return { nodes, ports, portsOf, home, addresses };
}

export const portsOfNode = ({ addresses }: ClusterLayout, node: NodeId): number[] =>
  Object.values(addresses.nodes[node]?.own ?? {});
