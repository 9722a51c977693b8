/**
 * Runs TCP proxies between the nodes, on loopback and without privileges. Each ordered pair of nodes gets a proxy, so the port identifies
 * the caller. Each node also gets a shared proxy that any other node may use.
 */

import net from 'node:net';
import { because, type Reason } from '../../../../history/reasons/reason.ts';
import { allLinks, CLEAR_LINK, type LinkCounts, type NodeId, type RuledLink, sameRule } from '../../../world.ts';
import { batched, connectionsTo } from '../../supervisor/sockets.ts';
import type { Addresses, NetworkConfig, NodePorts, PortsByName } from '../control.ts';
import { ByteLink } from './byte-link.ts';
import { reservePort } from './ports.ts';
import { type LinkPair, ProxiedConnection } from './proxied-connection.ts';

const HOST = '127.0.0.1';
/** How often to check for connections that bypass the proxies while a link is cut. */
const LOOK_EVERY_MS = 250;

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
  readonly #bypassed: (reason: Reason) => void;
  readonly #links: ReadonlyMap<string, ByteLink>;
  readonly #connections = new Set<ProxiedConnection>();
  /** All ports but the shared ones. */
  readonly #addresses = new Map<number, Address>();
  readonly #sharedPorts = new Map<number, NodeId>();
  #looking = false;
  #rulesPending = 0;
  /** The connections to shared ports. Callers that arrive together share one lookup. */
  readonly #callers = batched(() => connectionsTo(this.#sharedPorts, this.#processes));

  constructor(
    config: NetworkConfig,
    processes: ReadonlyMap<number, NodeId>,
    now: () => number,
    bypassed: (reason: Reason) => void,
  ) {
    this.#config = config;
    this.#processes = processes;
    this.#now = now;
    this.#bypassed = bypassed;
    const { nodes, seed } = config;
    this.#links = new Map(allLinks(nodes).map(({ from, to }) => [`${from}>${to}`, new ByteLink(from, to, seed)]));
  }

  /** Opens all proxies, and chooses the ports of the nodes. */
  async listen(): Promise<Addresses> {
    const { nodes, ports } = this.#config;
    const chosen: { [node: NodeId]: NodePorts } = {};
    for (const to of nodes) {
      const own: { [name: string]: number } = {};
      const shared: { [name: string]: number } = {};
      for (const name of ports) {
        const server = this.#proxy((caller) => this.#takeUnnamed(caller, to, own[name] as number));
        own[name] = await reservePort(server);
        shared[name] = portOf(server);
        this.#addresses.set(own[name], { to, from: null });
        this.#sharedPorts.set(shared[name], to);
      }
      const from: { [caller: NodeId]: PortsByName } = {};
      for (const caller of nodes) if (caller !== to) from[caller] = await this.#listenFor(caller, to, own);
      chosen[to] = { host: HOST, own, shared, from };
    }
    return { relayPort: 0, nodes: chosen };
  }

  /** Applies the rules. Afterwards, no byte that they forbid is in flight. */
  async setRules(rules: readonly RuledLink[]): Promise<void> {
    this.#rulesPending++;
    await this.#nameCallers();
    this.#rulesPending--;
    const changed = new Set<ByteLink>();
    for (const { from, to, rule } of rules) {
      const link = this.#links.get(`${from}>${to}`);
      if (link === undefined || sameRule(link.rule, rule)) continue;
      link.setRule(rule);
      changed.add(link);
    }
    for (const connection of [...this.#connections]) {
      const { links } = connection;
      if (links !== null && (changed.has(links.there) || changed.has(links.back))) connection.ruleChanged();
    }
    if (!this.#looking) void this.#watchForBypass();
  }

  counts(): readonly LinkCounts[] {
    return [...this.#links.values()].map((link) => link.counts());
  }

  async #listenFor(caller: NodeId, to: NodeId, own: PortsByName): Promise<PortsByName> {
    const ports: { [name: string]: number } = {};
    for (const [name, port] of Object.entries(own)) {
      const server = this.#proxy((socket) => this.#take(socket, port, this.#pair(caller, to)));
      await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
      ports[name] = portOf(server);
      this.#addresses.set(ports[name], { to, from: caller });
    }
    return ports;
  }

  #proxy(take: (caller: net.Socket) => void): net.Server {
    return net.createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, take);
  }

  #pair(from: NodeId, to: NodeId): LinkPair | null {
    const there = this.#links.get(`${from}>${to}`);
    const back = this.#links.get(`${to}>${from}`);
    return there === undefined || back === undefined ? null : { there, back };
  }

  #take(caller: net.Socket, port: number, links: LinkPair | null): void {
    const connection = new ProxiedConnection(caller, port, links, this.#now, () =>
      this.#connections.delete(connection),
    );
    this.#connections.add(connection);
  }

  /** On a shared port, the caller can be identified only by the process that owns the socket. */
  async #takeUnnamed(caller: net.Socket, to: NodeId, port: number): Promise<void> {
    // Without /proc a lookup can outlast an election timeout, so a caller waits for it only if a rule could apply.
    const links = [...this.#links.values()];
    if (links.every(({ rule }) => sameRule(rule, CLEAR_LINK))) {
      this.#take(caller, port, null);
      // Lookups are costly. Once the counts show that peers connect, the next change of rules is soon enough.
      return this.#rulesPending === 0 && links.some(({ sent }) => sent > 0) ? undefined : this.#nameCallers();
    }
    caller.on('error', () => {});
    const owner = (await this.#callers()).find(
      ({ localPort, remotePort }) => localPort === caller.remotePort && remotePort === caller.localPort,
    )?.node;
    this.#take(caller, port, owner === undefined ? null : this.#pair(owner, to));
  }

  /** Retries unidentified callers: a process that connected before it was registered would otherwise count as a client forever. */
  async #nameCallers(): Promise<void> {
    const unnamed = [...this.#connections].filter(({ links }) => links === null);
    if (unnamed.length === 0) return;
    for (const { node, localPort, remotePort } of await this.#callers()) {
      const connection = unnamed.find(
        ({ callerPort, proxyPort }) => callerPort === localPort && proxyPort === remotePort,
      );
      connection?.belongsTo(this.#pair(node, this.#sharedPorts.get(remotePort) as NodeId));
    }
  }

  /**
   * While any link is cut, keeps trying to identify unknown callers and checks for nodes that bypass their link. Such nodes are not
   * partitioned from each other, regardless of the rules.
   */
  async #watchForBypass(): Promise<void> {
    this.#looking = true;
    while ([...this.#links.values()].some(({ blocked }) => blocked)) {
      const reason = await this.#findBypass();
      if (reason !== null) {
        this.#bypassed(reason);
        return;
      }
      await this.#nameCallers();
      await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS));
    }
    this.#looking = false;
  }

  async #findBypass(): Promise<Reason | null> {
    for (const { node, remotePort } of await connectionsTo(this.#addresses, this.#processes)) {
      const { from, to } = this.#addresses.get(remotePort) as Address;
      const pair = this.#pair(node, to);
      if (pair === null || from === node || !(pair.there.blocked || pair.back.blocked)) continue;
      const how = from === null ? 'at its own port' : `at the address that was given to ${from} alone`;
      return because('link-bypassed', { node, to, how });
    }
    return null;
  }
}

function portOf(server: net.Server): number {
  return (server.address() as net.AddressInfo).port;
}
