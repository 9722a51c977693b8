/**
 * The layout of `network: namespaces`, in which each node is a host with its own address, name and loopback. Processes
 * get it from Linux namespaces, and the simulator models it, so one description runs in both worlds.
 */

import { declaredPortsOf, hasFixedNumbers, type NetworkConfig, type NodePorts } from './processes/network/control.ts';
import type { NodeId } from './world.ts';

/** With `proxies`, all nodes share one host, and differ by their ports. */
export const NETWORK_MODES = ['proxies', 'namespaces'] as const;
export type NetworkMode = (typeof NETWORK_MODES)[number];

const SUBNET = '10.77.0';
export const PREFIX_LENGTH = 24;
/** The host of the clients, which reaches every node regardless of partitions. */
export const CLIENTS_HOST = { name: 'clients', address: `${SUBNET}.254` };
const FIRST_PORT = 10_000;

/** A node's host name is its id. */
export const hostAddressOf = (nodes: readonly NodeId[], node: NodeId): string => `${SUBNET}.${nodes.indexOf(node) + 1}`;

/** There are no proxies, so the ports that peers dial (`shared`, `from`) are the node's own. */
export function layOutHost(config: Pick<NetworkConfig, 'nodes' | 'ports' | 'portsOf'>, node: NodeId): NodePorts {
  const { nodes } = config;
  const ports = declaredPortsOf(config, node);
  const own = hasFixedNumbers(ports) ? ports : Object.fromEntries(ports.map((name, at) => [name, FIRST_PORT + at]));
  const from = Object.fromEntries(nodes.filter((other) => other !== node).map((other) => [other, own]));
  return { host: hostAddressOf(nodes, node), own, shared: own, from };
}

/** The lines of /etc/hosts, which is the same on every host. */
export function listHostEntries(nodes: readonly NodeId[]): string[] {
  return [
    '127.0.0.1 localhost',
    ...nodes.map((node) => `${hostAddressOf(nodes, node)} ${node}`),
    `${CLIENTS_HOST.address} ${CLIENTS_HOST.name}`,
  ];
}

/** Only those names exist. With `files` alone, Go before 1.20 would answer another with no address and no error. */
export const NSSWITCH_HOSTS = 'hosts: files [NOTFOUND=return] dns';
