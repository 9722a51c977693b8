/**
 * Runs the TCP proxies that inject network faults between nodes, on loopback and without privileges. Each ordered pair
 * of nodes gets a proxy, so the port identifies the caller. Each node also gets a shared proxy that any other node may
 * use. Its callers are identified by a scan of the machine's sockets and their owners (shared-callers.ts). The same
 * scan detects nodes that bypass the proxies during a partition.
 */

import net from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { because, type Reason } from '../../../../history/reasons/reason.ts';
import { ByteLink } from '../../../byte-link.ts';
import { allLinks, CLEAR_LINK, isSameLinkRule, type LinkCounts, type NodeId, type RuledLink } from '../../../world.ts';
import { type OwnedSocket, SocketOwners, whyNoSocketOwners } from '../../supervisor/sockets.ts';
import { type Addresses, type NetworkConfig, type NodePorts, type PortsByName, portNamesOf } from '../control.ts';
import { reservePort } from './ports.ts';
import { type LinkPair, ProxiedConnection, rejectConnection } from './proxied-connection.ts';
import { type LinkCondition, SharedCallers } from './shared-callers.ts';

const HOST = '127.0.0.1';
/** How often to check for connections that bypass the proxies while a link is cut. */
const BYPASS_SCAN_INTERVAL_MS = 250;
/**
 * After a scan, the next one waits this many times as long as it took, so that a flood of connections cannot take a
 * whole core.
 */
const SCAN_PAUSE = { factor: 10, maxMs: 50 };

/** A port that nodes may connect to. */
interface Address {
  readonly to: NodeId;
  /** The node that this address was given to. Null marks a node's own port, which is meant for clients. */
  readonly from: NodeId | null;
}

export class Proxies {
  readonly #config: NetworkConfig;
  /** Maps process ids to running nodes. */
  readonly #processes: ReadonlyMap<number, NodeId>;
  readonly #now: () => number;
  readonly #onBypass: (reason: Reason) => void;
  readonly #links: ReadonlyMap<string, ByteLink>;
  readonly #servers: net.Server[] = [];
  readonly #connections = new Set<ProxiedConnection>();
  /** All ports but the shared ones. */
  readonly #addresses = new Map<number, Address>();
  readonly #owners: SocketOwners;
  readonly #callers = new SharedCallers(
    (from, to) => this.#findLinkPair(from, to),
    (node) => this.#linkConditionOf(node),
  );
  #isWatching = false;
  #isIdentifying = false;
  #isFullScanDue = false;
  #isBypassed = false;
  #rulesPending = 0;

  constructor(
    config: NetworkConfig,
    processes: ReadonlyMap<number, NodeId>,
    now: () => number,
    onBypass: (reason: Reason) => void,
  ) {
    this.#config = config;
    this.#processes = processes;
    this.#owners = new SocketOwners(processes);
    this.#now = now;
    this.#onBypass = onBypass;
    const { nodes, seed } = config;
    this.#links = new Map(allLinks(nodes).map(({ from, to }) => [`${from}>${to}`, new ByteLink(from, to, seed)]));
  }

  /** Opens all proxies, and chooses the ports of the nodes. */
  async listen(): Promise<Addresses> {
    const { nodes } = this.#config;
    const portsByNode: { [node: NodeId]: NodePorts } = {};
    for (const to of nodes) {
      const own: { [name: string]: number } = {};
      const shared: { [name: string]: number } = {};
      for (const name of portNamesOf(this.#config, to)) {
        const server = this.#createProxy((caller) => this.#acceptOnSharedPort(caller, to, own[name] as number));
        own[name] = await reservePort(server);
        shared[name] = portOf(server);
        this.#addresses.set(own[name], { to, from: null });
      }
      const from: { [caller: NodeId]: PortsByName } = {};
      for (const caller of nodes) if (caller !== to) from[caller] = await this.#listenFor(caller, to, own);
      portsByNode[to] = { host: HOST, own, shared, from };
    }
    return { relayPort: 0, nodes: portsByNode };
  }

  /** Applies the rules. Afterwards, no byte that they forbid is in flight. */
  async setRules(rules: readonly RuledLink[]): Promise<void> {
    this.#rulesPending++;
    if (!this.#callers.isEmpty) await this.#scanSockets();
    this.#rulesPending--;
    const changed = new Set<ByteLink>();
    for (const { from, to, rule } of rules) {
      const link = this.#links.get(`${from}>${to}`);
      if (link === undefined || isSameLinkRule(link.rule, rule)) continue;
      link.setRule(rule);
      changed.add(link);
    }
    for (const connection of [...this.#connections]) {
      const { links } = connection;
      if (links !== null && (changed.has(links.outbound) || changed.has(links.inbound))) connection.onRuleChanged();
    }
    this.#reportUnidentifiableCallers();
    this.#callers.admitWaiting();
    void this.#identifyWaitingCallers();
    void this.#watchForBypass();
  }

  counts(): readonly LinkCounts[] {
    return [...this.#links.values()].map((link) => link.counts());
  }

  async close(): Promise<void> {
    // Without blocked links and connections, the loops that look at sockets end.
    for (const link of this.#links.values()) link.setRule(CLEAR_LINK);
    for (const server of this.#servers) server.close();
    for (const connection of this.#connections) connection.destroy();
    await nextTurn();
  }

  async #listenFor(caller: NodeId, to: NodeId, own: PortsByName): Promise<PortsByName> {
    const ports: { [name: string]: number } = {};
    for (const [name, port] of Object.entries(own)) {
      const server = this.#createProxy((socket) =>
        this.#accept(socket, port).assignLinks(this.#findLinkPair(caller, to)),
      );
      await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
      ports[name] = portOf(server);
      this.#addresses.set(ports[name], { to, from: caller });
    }
    return ports;
  }

  #createProxy(onConnection: (caller: net.Socket) => void): net.Server {
    const server = net.createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, onConnection);
    this.#servers.push(server);
    return server;
  }

  #findLinkPair(from: NodeId, to: NodeId): LinkPair | null {
    const outbound = this.#links.get(`${from}>${to}`);
    const inbound = this.#links.get(`${to}>${from}`);
    return outbound === undefined || inbound === undefined ? null : { outbound, inbound };
  }

  #linkConditionOf(node: NodeId): LinkCondition {
    const links = [...this.#links.values()].filter(({ from, to }) => from === node || to === node);
    if (this.#rulesPending > 0 || links.some(({ blocked }) => blocked)) return 'blocked';
    return links.every(({ rule }) => isSameLinkRule(rule, CLEAR_LINK)) ? 'none' : 'slow';
  }

  #isAnyBlocked(): boolean {
    return [...this.#links.values()].some(({ blocked }) => blocked);
  }

  #accept(caller: net.Socket, port: number, onClosed = (): void => {}): ProxiedConnection {
    const connection = new ProxiedConnection(caller, port, this.#now, () => {
      this.#connections.delete(connection);
      onClosed();
    });
    this.#connections.add(connection);
    return connection;
  }

  async #acceptOnSharedPort(caller: net.Socket, to: NodeId, port: number): Promise<void> {
    const isDown = (): boolean => ![...this.#processes.values()].includes(to);
    // Check again after one turn of the event loop, in which the message that the node has started may arrive.
    if (isDown() && (await nextTurn(true)) && isDown()) return rejectConnection(caller);
    const ports = { localPort: caller.remotePort ?? 0, remotePort: caller.localPort ?? 0 };
    const connection = this.#accept(caller, port, () => this.#callers.remove(connection, ports));
    this.#callers.add(connection, ports, to);
    this.#reportUnidentifiableCallers();
    // The counts must show whether peers connect at all, even in a trial without rules.
    this.#isFullScanDue ||= [...this.#links.values()].every(({ sent }) => sent === 0);
    void this.#identifyWaitingCallers();
  }

  /**
   * Reports a failure if this machine cannot identify callers, because a fault would miss their connections or hit the
   * wrong ones.
   */
  #reportUnidentifiableCallers(): void {
    const cause = whyNoSocketOwners();
    if (cause === null || this.#isBypassed || this.#rulesPending > 0) return;
    const node = this.#callers.faultedTarget;
    if (node === undefined) return;
    this.#isBypassed = true;
    this.#onBypass(because('caller-unknown', { node, cause }));
  }

  async #identifyWaitingCallers(): Promise<void> {
    if (this.#isIdentifying) return;
    this.#isIdentifying = true;
    while (this.#isFullScanDue || this.#callers.needsScan) {
      const startedAtMs = performance.now();
      const scope = this.#isFullScanDue ? 'all' : 'waiting';
      this.#isFullScanDue = false;
      await this.#scanSockets(scope);
      await sleep(Math.min(SCAN_PAUSE.maxMs, SCAN_PAUSE.factor * (performance.now() - startedAtMs)));
    }
    this.#isIdentifying = false;
  }

  /** Nodes that bypass their link are not partitioned from each other, regardless of the rules. */
  async #watchForBypass(): Promise<void> {
    if (this.#isWatching) return;
    this.#isWatching = true;
    for (; this.#isAnyBlocked(); await sleep(BYPASS_SCAN_INTERVAL_MS)) await this.#scanSockets();
    this.#isWatching = false;
  }

  /** One list of sockets serves both to identify callers and to find a bypass. */
  #scanSockets(scope: 'all' | 'waiting' = 'all'): Promise<void> {
    return this.#callers.identify(async (isUnidentified, waiting) => {
      const isBlocked = this.#isAnyBlocked();
      const sockets = await this.#owners.find(
        (localPort, remotePort) =>
          (isBlocked && this.#addresses.has(remotePort)) || isUnidentified({ localPort, remotePort }),
        scope === 'waiting' ? waiting : undefined,
      );
      for (const socket of sockets) this.#checkForBypass(socket);
      return sockets;
    });
  }

  /**
   * Reports, once, a node that is partitioned from another but connected to it through a port meant for someone else.
   */
  #checkForBypass({ node, remotePort }: OwnedSocket): void {
    const address = this.#addresses.get(remotePort);
    if (this.#isBypassed || node === null || address === undefined || address.from === node) return;
    const { from, to } = address;
    const pair = this.#findLinkPair(node, to);
    const isPartitioned = pair?.outbound.blocked || pair?.inbound.blocked;
    if (!isPartitioned) return;
    this.#isBypassed = true;
    const how = from === null ? 'at its own port' : `at the address that was given to ${from} alone`;
    this.#onBypass(because('link-bypassed', { node, to, how }));
  }
}

function portOf(server: net.Server): number {
  return (server.address() as net.AddressInfo).port;
}
