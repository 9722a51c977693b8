/** How a system describes the programs of its nodes, and the directory and addresses it gets for each node. */

import path from 'node:path';
import type { Reason } from '../../history/reasons/reason.ts';
import type { HostedStatus } from '../hosted-node.ts';
import type { Excuse } from '../lifecycle/exit-rule.ts';
import type { Evidence, NodeId } from '../world.ts';
import { type DeclaredPorts, type PortsByName, portNamesOf } from './network/control.ts';
import type { ProcessEnd, ProgramLaunch } from './supervisor/node-process.ts';
import type { Testbed } from './testbed.ts';

/** How the nodes of a system run. An exception from any of these functions ends the trial as broken. */
export interface NodeCommands {
  /** The ports that each node listens on. Clients use the first; it may serve other nodes, too. */
  readonly ports?: DeclaredPorts;
  /**
   * Returns the programs of one node; called at every start. Most nodes have one program; Redis also has a Sentinel.
   */
  start(location: NodeLocation): readonly NodeCommand[];
  /**
   * Polled after a start (supervisor/readiness.ts). Without it a node is ready as soon as its first port accepts
   * connections.
   */
  readonly ready?: (location: NodeLocation) => unknown;
  /** Takes the place of `ready` where nodes differ. */
  readonly readyOf?: (node: NodeId) => NodeCommands['ready'];
  /** Starts each node for the first time; `start` resolves once it is ready. Default: all at once. */
  readonly startAll?: (start: (node: NodeId) => Promise<NodeLocation>) => Promise<unknown>;
  /** The node's last known status, which is recorded with its events. */
  status?(node: NodeId): HostedStatus | null;
}

export interface NodeCommand extends ProgramLaunch {
  /** The excuses that its disk gives it for an exit now. */
  listDiskExcuses?(): readonly Excuse[];
  /** Whether a fault makes its disk fail now. */
  isDiskFailing?(): boolean;
  /**
   * For a program that says why it exits: the reason, and whether the faults explain it. `damaged`: a fault changed its
   * files.
   */
  explain?(end: ProcessEnd, damaged: boolean): Evidence & { readonly reason: Reason; readonly expected: boolean };
}

/** A node's directory, ports and peer addresses. Addresses are written as "127.0.0.1:4000". */
export interface NodeLocation {
  readonly id: NodeId;
  /** All nodes, this one included. */
  readonly nodes: readonly NodeId[];
  /** The node's data and working directory. It survives restarts. */
  readonly directory: string;
  /** Whether the latest start was the first one, or the first after a wipe. */
  readonly firstStart: boolean;
  /** The latest lines that its programs have written since their start. */
  readonly output: string;
  readonly host: string;
  /** The node's listening ports: the first one (0 if it has none), and all of them by name. */
  readonly port: number;
  readonly ports: PortsByName;
  /**
   * The address of every other node's first port. Only this node may use them, so that its links can be cut
   * individually.
   */
  readonly peers: readonly string[];
  /** Like `peers`, for one node and port (default: the first). For this node itself, returns its listening address. */
  addressOf(node: NodeId, port?: string): string;
  /**
   * The address to advertise for a node when nodes exchange addresses or share one configuration. The caller is then
   * identified by the process that owns the socket.
   */
  sharedAddress(node: NodeId, port?: string): string;
}

/** The directories and addresses of all nodes, as plain data. `home` holds one directory for each node. */
export type ClusterLayout = Pick<Testbed, 'nodes' | 'home' | 'addresses' | 'ports' | 'portsOf'>;

/** Derives one node's directory and addresses from the ports of all nodes. */
export function buildNodeLocation(id: NodeId, layout: ClusterLayout): NodeLocation {
  const { nodes, home } = layout;
  const firstPortOf = (node: NodeId): string => portNamesOf(layout, node)[0] ?? '';
  const portsByNode = layout.addresses.nodes;
  const formatAddress = (node: NodeId, ports: PortsByName | undefined, name: string): string => {
    if (portsByNode[node] === undefined) throw new Error(`there is no node "${node}"; there are: ${nodes.join(', ')}`);
    const port = ports?.[name];
    if (port === undefined) throw new Error(`the node "${node}" has no port${name === '' ? '' : ` "${name}"`}`);
    return `${portsByNode[node].host}:${port}`;
  };
  // A node listens on its `own` ports. `from[id]` are the ports through which the node `id` reaches it.
  const addressOf = (node: NodeId, name = firstPortOf(node)): string =>
    formatAddress(node, node === id ? portsByNode[id]?.own : portsByNode[node]?.from[id], name);
  const { host = '', own = {} } = portsByNode[id] ?? {};
  return {
    id,
    nodes,
    directory: path.join(home, id),
    firstStart: true,
    output: '',
    host,
    port: own[firstPortOf(id)] ?? 0,
    ports: own,
    peers: Object.keys(portsByNode)
      .filter((node) => node !== id && firstPortOf(node) !== '')
      .map((node) => addressOf(node)),
    addressOf,
    sharedAddress: (node, name = firstPortOf(node)) => formatAddress(node, portsByNode[node]?.shared, name),
  };
}
