/**
 * The IPC messages between the trial and its network process (main.ts), which carries all traffic between nodes and
 * injects the network faults.
 */

import type { Reason } from '../../../history/reasons/reason.ts';
import type { HostNamespaces } from '../../../runtime/process/private-network.ts';
import type { FilterCounts, FirstMatch, MessageFilter } from '../../message-filters.ts';
import type { LinkCounts, NodeId, RuledLink } from '../../world.ts';
import type { ClockOrigin } from '../trial-clock.ts';

export interface NetworkConfig {
  readonly nodes: readonly NodeId[];
  /** Links carry whole messages, or bytes: through our proxies, or through network namespaces and a firewall. */
  readonly links: 'messages' | 'proxies' | 'namespaces';
  /** The ports that each node listens on, if links carry bytes. */
  readonly ports: DeclaredPorts;
  /** For the nodes that have other ports, or none. */
  readonly portsOf?: { readonly [node: NodeId]: DeclaredPorts } | undefined;
  /** Where the journal of messages is written. */
  readonly directory: string;
  readonly seed: number;
  readonly origin: ClockOrigin;
  /** Identifies this trial's connections and processes. */
  readonly token: string;
}

export type PortsByName = { readonly [name: string]: number };

/** Names, for which Ordeal chooses numbers, or names with their numbers. Only a host of its own can have the latter. */
export type DeclaredPorts = readonly string[] | PortsByName;

export const hasFixedNumbers = (ports: DeclaredPorts): ports is PortsByName => !Array.isArray(ports);

export const listPortNames = (ports: DeclaredPorts): readonly string[] =>
  hasFixedNumbers(ports) ? Object.keys(ports) : ports;

export const declaredPortsOf = (
  { ports, portsOf }: Pick<NetworkConfig, 'ports' | 'portsOf'>,
  node: NodeId,
): DeclaredPorts => portsOf?.[node] ?? ports;

export const portNamesOf = (config: Pick<NetworkConfig, 'ports' | 'portsOf'>, node: NodeId): readonly string[] =>
  listPortNames(declaredPortsOf(config, node));

/** The address and ports of one node. */
export interface NodePorts {
  readonly host: string;
  /** Present if the node is a host of its own. */
  readonly namespaces?: HostNamespaces;
  /** The ports reserved for the node to listen on. */
  readonly own: PortsByName;
  /** Proxy ports that all other nodes may use; the proxy identifies the caller. */
  readonly shared: PortsByName;
  /** Proxy ports dedicated to one caller each, keyed by caller. */
  readonly from: { readonly [caller: NodeId]: PortsByName };
}

export interface Addresses {
  /** Where nodes send their messages; 0 if links carry bytes. */
  readonly relayPort: number;
  /** Empty if links carry messages. */
  readonly nodes: { readonly [node: NodeId]: NodePorts };
  /** The file in which proxies expect a log of the nodes' connections (bytes/connection-log.ts). */
  readonly connectionLog?: string;
}

/** Implements the links between the nodes: the message relay, the TCP proxies, or network namespaces. */
export interface NetworkBackend {
  listen(): Promise<Addresses>;
  setRules(rules: readonly RuledLink[]): void | Promise<void>;
  counts(): readonly LinkCounts[] | Promise<readonly LinkCounts[]>;
  listUnwatchedNodes?(): readonly NodeId[];
  setPort?(node: NodeId, port: number | null): void;
  addFilter?(filterId: number, filter: MessageFilter, onFirstMatch: (match: FirstMatch) => void): void;
  removeFilter?(filterId: number): FilterCounts | undefined;
  /** Frees all ports and connections. */
  close?(): Promise<void>;
}

export type ToNetwork =
  /** Begins the next trial, after the last one was closed. */
  | { readonly type: 'open'; readonly config: NetworkConfig }
  | { readonly type: 'close'; readonly id: number }
  /** Registers a node's child process, so that it is killed if the trial dies. */
  | { readonly type: 'watch'; readonly pid: number; readonly node: NodeId }
  | { readonly type: 'unwatch'; readonly pid: number }
  /** Where a node receives its messages; null while it is down. */
  | { readonly type: 'node-port'; readonly node: NodeId; readonly port: number | null }
  | { readonly type: 'links'; readonly id: number; readonly rules: readonly RuledLink[] }
  | { readonly type: 'add-filter'; readonly filterId: number; readonly filter: MessageFilter }
  | { readonly type: 'remove-filter'; readonly id: number; readonly filterId: number }
  | { readonly type: 'counts'; readonly id: number };

export type FromNetwork =
  | { readonly type: 'listening'; readonly addresses: Addresses }
  | {
      readonly type: 'ack';
      readonly id: number;
      readonly counts?: readonly LinkCounts[];
      readonly unwatchedNodes?: readonly NodeId[] | undefined;
      readonly filtered?: FilterCounts | undefined;
    }
  | { readonly type: 'first-match'; readonly filterId: number; readonly match: FirstMatch }
  /** Reports that a node has reached another past their link, while it had a fault. Sent only once. */
  | { readonly type: 'bypass'; readonly reason: Reason };
