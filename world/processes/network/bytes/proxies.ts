/**
 * Runs the TCP proxies that inject network faults between nodes, on loopback and without privileges. Each ordered pair
 * of nodes gets a proxy, so the port identifies the caller. Each node also gets a shared proxy that any other node may
 * use. Its callers are identified by a scan of the machine's sockets and their owners (shared-callers.ts).
 *
 * Nodes may also reach each other without a proxy (bypasses.ts). The log of their connections shows each one that they
 * open during a fault, and the scan shows those that were open before.
 */

import net from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { because, type Reason } from '../../../../history/reasons/reason.ts';
import { MS } from '../../../../history/time-units.ts';
import { ByteLink } from '../../../byte-link.ts';
import { allLinks, CLEAR_LINK, isSameLinkRule, type LinkCounts, type NodeId, type RuledLink } from '../../../world.ts';
import { SocketOwners, whyNoSocketOwners } from '../../supervisor/sockets.ts';
import { type Addresses, type NetworkConfig, type NodePorts, type PortsByName, portNamesOf } from '../control.ts';
import { type Address, type Bypass, Bypasses } from './bypasses.ts';
import { ConnectionLog } from './connection-log.ts';
import { reservePort } from './ports.ts';
import { type LinkPair, ProxiedConnection, rejectConnection } from './proxied-connection.ts';
import { type LinkCondition, SharedCallers } from './shared-callers.ts';

const HOST = '127.0.0.1';
/** How often to check for connections that bypass the proxies while a link has a fault. */
const BYPASS_SCAN_INTERVAL_MS = 250;
/**
 * After a scan, the next one waits this many times as long as it took, so that a flood of connections cannot take a
 * whole core.
 */
const SCAN_PAUSE = { factor: 10, maxMs: 50 };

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
  readonly #bypasses = new Bypasses(this.#addresses);
  readonly #bypassCounts = new Map<ByteLink, number>();
  readonly #log: ConnectionLog;
  readonly #owners: SocketOwners;
  readonly #callers = new SharedCallers(
    (from, to) => this.#findLinkPair(from, to),
    (node) => this.#linkConditionOf(node),
    (node) => this.#longestDelayMsTo(node),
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
    this.#log = new ConnectionLog(config);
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
    return { relayPort: 0, nodes: portsByNode, connectionLog: this.#log.path };
  }

  /** Applies the rules. Afterwards, no byte that they forbid is in flight. */
  async setRules(rules: readonly RuledLink[]): Promise<void> {
    this.#rulesPending++;
    if (!this.#callers.isEmpty) await this.#scanSockets();
    this.#rulesPending--;
    // What has been logged so far happened under the old rules.
    this.#readLog();
    const changed = new Set<ByteLink>();
    for (const { from, to, rule } of rules) {
      const link = this.#links.get(`${from}>${to}`);
      if (link === undefined || isSameLinkRule(link.rule, rule)) continue;
      link.setRule(rule);
      changed.add(link);
    }
    this.#log.beginEpoch();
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
    this.#readLog();
    return [...this.#links.values()].map((link) => {
      const bypassed = this.#bypassCounts.get(link);
      return { ...link.counts(), ...(bypassed !== undefined && { bypassed }) };
    });
  }

  listUnwatchedNodes(): readonly NodeId[] {
    return this.#config.nodes.filter((node) => !this.#log.isComplete(node));
  }

  async close(): Promise<void> {
    // Without faults and connections, the loops that look at sockets end.
    for (const link of this.#links.values()) link.setRule(CLEAR_LINK);
    for (const server of this.#servers) server.close();
    for (const connection of this.#connections) connection.destroy();
    this.#log.close();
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
    return links.some(hasFault) ? 'slow' : 'none';
  }

  #longestDelayMsTo(node: NodeId): number {
    return Math.max(...[...this.#links.values()].map(({ to, rule }) => (to === node ? rule.delayNs : 0))) / MS;
  }

  #hasAnyFault(): boolean {
    return [...this.#links.values()].some(hasFault);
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

  /** Scans at once, so that even a short fault meets the open connections, and then for as long as it lasts. */
  async #watchForBypass(): Promise<void> {
    if (this.#hasAnyFault()) await this.#scanSockets();
    if (this.#isWatching) return;
    this.#isWatching = true;
    while (this.#hasAnyFault()) {
      await sleep(BYPASS_SCAN_INTERVAL_MS);
      this.#readLog();
      if (this.#hasAnyFault()) await this.#scanSockets();
    }
    this.#isWatching = false;
  }

  /** One list of sockets serves both to identify callers and to find a bypass. */
  #scanSockets(scope: 'all' | 'waiting' = 'all'): Promise<void> {
    return this.#callers.identify(async (isUnidentified, waiting) => {
      const isFaulted = this.#hasAnyFault();
      const sockets = await this.#owners.find(
        (localPort, remotePort) =>
          (isFaulted && this.#bypasses.isSuspect(remotePort)) || isUnidentified({ localPort, remotePort }),
        scope === 'waiting' ? waiting : undefined,
      );
      for (const bypass of this.#bypasses.findInOpenSockets(sockets)) this.#countBypass(bypass);
      return sockets;
    });
  }

  #readLog(): void {
    for (const bypass of this.#bypasses.findInContacts(this.#log.readContacts())) this.#countBypass(bypass);
  }

  /** Counts a bypass against the faults between its two nodes, and reports the first one that meets a fault. */
  #countBypass(bypass: Bypass): void {
    const pair = this.#findLinkPair(bypass.node, bypass.to);
    const faulted = pair === null ? [] : [pair.outbound, pair.inbound].filter(hasFault);
    for (const link of faulted) this.#bypassCounts.set(link, (this.#bypassCounts.get(link) ?? 0) + 1);
    if (faulted.length === 0 || this.#isBypassed) return;
    this.#isBypassed = true;
    this.#onBypass(because('link-bypassed', bypass));
  }
}

const hasFault = ({ rule }: ByteLink): boolean => !isSameLinkRule(rule, CLEAR_LINK);

function portOf(server: net.Server): number {
  return (server.address() as net.AddressInfo).port;
}
