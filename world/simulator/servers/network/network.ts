/**
 * The model of the network between simulated servers and their clients. The tracer emulates a program's socket
 * calls (tracer/sockets/) and reports them here. This class connects sockets, carries their data, and applies the
 * nemesis's link rules, which mean the same as in trials on real processes. It leaves UDP to datagrams.ts.
 */

import type { DatagramCounts } from '../../../world.ts';
import { type Clock, isSameLinkRule, type Links, type NodeId, type RuledLink } from '../../../world.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';
import { EPHEMERAL_PORTS, FIRST_EPHEMERAL_PORT } from '../../protocol/constants.ts';
import type { RunningProgram } from '../running-program.ts';
import type { AddressSpace, PortId } from './address-space.ts';
import { DatagramNetwork } from './datagrams.ts';
import { type SimulatedSocket, TcpEndpoint } from './endpoint.ts';
import { Handshakes, type PendingConnect, type TcpListener } from './handshakes.ts';
import {
  type DatagramContent,
  decodeSocketCall,
  encodeSocketEvent,
  formatAddress,
  portOf,
  type SocketAddress,
  withPort,
} from './records.ts';
import { type Latencies, type MachineId, type PortAlias, type TcpRoute, TcpRoutes } from './routes.ts';
import { classifyFeature, describeUnsimulatedCall, isFatal, type UnsimulatedCall } from './unsimulated.ts';

export interface NetworkPlan {
  readonly clock: Clock;
  readonly seed: number;
  readonly nodes: readonly NodeId[];
  readonly latencies?: Latencies | undefined;
  readonly addresses: AddressSpace;
  /** The node to which a port was given, whether it listens there or not. */
  readonly ownerOfPort: (port: PortId) => NodeId | null | undefined;
  /** Called when a program needs a feature that the simulator lacks, so that the trial cannot go on. */
  readonly onFatalUnsimulatedCall: (what: UnsimulatedCall) => void;
}

export interface ConnectionEnd {
  /** Connections are numbered from 1, in the order in which they were established. Each datagram counts as one. */
  readonly connection: number;
  readonly peer: MachineId;
  /** For a datagram, the address to which it was sent. */
  readonly datagramTo?: string;
}

interface ProgramSockets {
  readonly byId: Map<number, TcpListener | PendingConnect | TcpEndpoint>;
  /**
   * By socket id. They are never removed, because a program may still read from a connection that is gone. A UDP socket
   * has that of the datagram which it has last sent or read.
   */
  readonly connectionEnds: Map<number, ConnectionEnd>;
  lastIncomingId: number;
}

const UNSIMULATED_CALLS_MAX = 1000;
/** The aliases that `portVia` hands out lie above the ephemeral ports. */
const FIRST_ALIAS_PORT = FIRST_EPHEMERAL_PORT + EPHEMERAL_PORTS;

export class ServerNetwork {
  readonly links: Links;
  readonly #plan: NetworkPlan;
  readonly #routes: TcpRoutes;
  readonly #handshakes: Handshakes;
  readonly #datagrams: DatagramNetwork;
  /** The receiving end of each datagram, by its number. */
  readonly #datagramEnds = new Map<number, ConnectionEnd>();
  readonly #programs = new WeakMap<RunningProgram, ProgramSockets>();
  /** The calling end of each connection that a program still has. */
  readonly #callers = new Set<TcpEndpoint>();
  readonly #aliases: PortAlias[] = [];
  readonly #booted = new Set<MachineId>();
  readonly #haveListened = new Set<MachineId>();
  readonly #haveConnected = new Set<MachineId>();
  readonly #unsimulatedCalls = new Map<string, { readonly what: UnsimulatedCall; readonly port: PortId }>();
  connectionCount = 0;

  constructor(plan: NetworkPlan) {
    const { clock, seed, nodes, addresses, ownerOfPort } = plan;
    const routes = new TcpRoutes(seed, nodes, plan.latencies);
    this.#plan = plan;
    this.#routes = routes;
    this.#handshakes = new Handshakes({ clock, routes, addresses, ownerOfPort, connect: this.#establish.bind(this) });
    this.#datagrams = new DatagramNetwork({
      clock,
      seed,
      routes,
      addresses,
      ownerOfPort: (port) => this.#handshakes.ownerOf(port),
      findAlias: (port) => this.#aliases[port - FIRST_ALIAS_PORT],
    });
    this.links = {
      abilities: ['close', 'delay', 'messages'],
      set: (rules, done) => {
        this.#setRules(rules);
        clock.after(0, done);
      },
      counts: (done) =>
        void clock.after(0, () => done(routes.links.map((link) => this.#datagrams.addLinkCounts(link.counts())))),
    };
  }

  launchRecords(node: MachineId): StepRecord[] {
    const events = this.#plan.addresses.describeHost(node);
    if (!this.#booted.has(node)) events.push({ kind: 'booted', hasClients: node === null });
    this.#booted.add(node);
    return events.map(encodeSocketEvent);
  }

  onRecord(program: RunningProgram, record: EmittedRecord): void {
    const call = decodeSocketCall(record);
    const { id } = call;
    const atNs = Math.max(record.atNs, this.#plan.clock.now());
    const socket = this.#socketsOf(program).byId.get(id);
    const endpoint = socket instanceof TcpEndpoint ? socket : null;
    const listener = socket !== undefined && 'backlog' in socket ? socket : null;
    switch (call.kind) {
      case 'listen': {
        const { address, settings, backlog } = call;
        if (listener !== null) listener.backlog = backlog;
        else this.#listen({ program, id, address, settings, backlog, acceptQueue: new Set() });
        break;
      }
      case 'connect':
        this.#beginConnect({ program, id, address: call.address, settings: call.settings }, call.peer, atNs);
        break;
      case 'accept':
        listener?.acceptQueue.delete(call.acceptedId);
        break;
      case 'send':
        endpoint?.send(call.bytes, atNs, call.expectsMore);
        break;
      case 'read':
        endpoint?.onRead(call.totalReadBytes);
        break;
      case 'shutdown':
        endpoint?.shutdown(atNs);
        break;
      case 'close':
        this.#close(program, id, call.totalReadBytes, call.sendsReset, atNs);
        break;
      case 'set-options':
        if (socket !== undefined) socket.settings = call.settings;
        break;
      case 'bind-udp':
        this.#datagrams.bind(program, id, call.address, call.peer);
        break;
      case 'send-datagram':
        this.#sendDatagram(program, id, call, atNs);
        break;
      case 'read-datagram':
        this.#socketsOf(program).connectionEnds.set(id, this.#datagramEnds.get(call.number) as ConnectionEnd);
        break;
      case 'unsimulated':
        if (call.feature === 'address' && this.#datagrams.findSocket(program, id))
          this.#dropDatagram(program, call.address);
        else
          this.#noteUnsimulated(
            program.node,
            classifyFeature(call.feature, call.dnsQuery),
            call.address,
            call.dnsQuery,
          );
    }
  }

  /**
   * Switch a node off before killing it, so that its sockets close in silence. Afterwards it resets its old connections
   * at once. Linux would wait for a packet, but a peer's next heartbeat may come later than a trial ends.
   */
  setPower(node: NodeId, isOn: boolean): void {
    const { withoutPower } = this.#routes;
    const wasOn = !withoutPower.has(node);
    if (isOn === wasOn) return;
    const ends = [...this.#callers].flatMap((end) => [end, end.peer]).filter(({ program }) => program.node === node);
    if (isOn) {
      withoutPower.delete(node);
      for (const end of ends) end.reset();
      this.#handshakes.retry();
    } else {
      withoutPower.add(node);
      this.#booted.delete(node);
      for (const end of ends) end.forget();
    }
  }

  countDatagrams(): DatagramCounts | undefined {
    return this.#datagrams.counts();
  }

  hasPower(node: NodeId): boolean {
    return !this.#routes.withoutPower.has(node);
  }

  requireConnectionEnd(program: RunningProgram, socketId: number): ConnectionEnd {
    const end = this.#socketsOf(program).connectionEnds.get(socketId);
    if (end === undefined) throw new Error(`socket ${socketId} has never been connected`);
    return end;
  }

  isListening(node: NodeId, port: number): boolean {
    return this.listenersOf(node).map(portOf).includes(port);
  }

  /** Whether the node listens, but only on these ports, and has never opened a connection or sent to a peer. */
  onlyAccepts(node: NodeId, ports: readonly number[]): boolean {
    const listeningPorts = this.listenersOf(node).map(portOf);
    return (
      listeningPorts.length > 0 &&
      listeningPorts.every((port) => ports.includes(port)) &&
      !this.#haveConnected.has(node) &&
      !this.#datagrams.hasSentToPeer(node)
    );
  }

  /** Returns another number for a port. A client that connects to it goes over the links of the node `via`. */
  portVia(via: NodeId, port: number): number {
    const known = this.#aliases.findIndex((alias) => alias.via === via && alias.port === port);
    return FIRST_ALIAS_PORT + (known >= 0 ? known : this.#aliases.push({ via, port }) - 1);
  }

  /** What has failed only because it is not simulated, and may explain why a program does not work. */
  listUnsimulatedCalls(): UnsimulatedCall[] {
    const isRelevant = ({ name, node }: UnsimulatedCall, port: PortId): boolean => {
      // Most runtimes try IPv6 first.
      if (name === 'ipv6') return !this.#haveListened.has(node) && !this.#haveConnected.has(node);
      if (name === 'udp') return this.#datagrams.ownerOf(port) === undefined;
      // A connect to an unknown port was harmless if a program of the trial has listened there since.
      return name !== 'port' || this.#handshakes.ownerOf(port) === undefined;
    };
    return [...this.#unsimulatedCalls.values()]
      .filter(({ what, port }) => isRelevant(what, port))
      .map(({ what }) => what);
  }

  listenersOf(node: NodeId): SocketAddress[] {
    return [...this.#handshakes.listeners].flatMap(({ program, address }) => (program.node === node ? address : []));
  }

  #socketsOf(program: RunningProgram): ProgramSockets {
    const sockets = this.#programs.get(program) ?? { byId: new Map(), connectionEnds: new Map(), lastIncomingId: 0 };
    this.#programs.set(program, sockets);
    return sockets;
  }

  #add(socket: TcpListener | PendingConnect | TcpEndpoint): void {
    this.#socketsOf(socket.program).byId.set(socket.id, socket);
  }

  #listen(listener: TcpListener): void {
    this.#add(listener);
    this.#haveListened.add(listener.program.node);
    this.#handshakes.listen(listener);
  }

  #beginConnect(socket: SimulatedSocket, to: SocketAddress, atNs: number): void {
    const { via = socket.program.node, port = portOf(to) } = this.#aliases[portOf(to) - FIRST_ALIAS_PORT] ?? {};
    const pending = { ...socket, via, to: withPort(to, port) };
    this.#add(pending);
    const { node } = socket.program;
    this.#haveConnected.add(node);
    const owner = this.#handshakes.ownerOf(this.#plan.addresses.identifyPort(node, pending.to));
    if (owner === undefined) this.#noteUnsimulated(node, 'port', pending.to);
    this.#handshakes.begin(pending, atNs);
  }

  #establish(pending: PendingConnect, listener: TcpListener, outbound: TcpRoute, inbound: TcpRoute): void {
    const sockets = this.#socketsOf(listener.program);
    // Incoming connections get even ids, because the tracer gives the odd ones to sockets that the program creates.
    sockets.lastIncomingId += 2;
    const caller = new TcpEndpoint(this.#plan.clock, pending, outbound);
    const callee = new TcpEndpoint(
      this.#plan.clock,
      { ...listener, id: sockets.lastIncomingId, address: pending.to },
      inbound,
    );
    this.#add(caller);
    this.#add(callee);
    this.#callers.add(caller);
    const connection = ++this.connectionCount;
    this.#socketsOf(caller.program).connectionEnds.set(caller.id, { connection, peer: callee.program.node });
    sockets.connectionEnds.set(callee.id, { connection, peer: caller.program.node });
    listener.acceptQueue.add(callee.id);
    listener.program.sendRecord(
      encodeSocketEvent({
        kind: 'incoming',
        id: listener.id,
        newId: callee.id,
        address: pending.to,
        peer: pending.address,
      }),
    );
    callee.completeHandshake(caller);
  }

  #sendDatagram(program: RunningProgram, id: number, content: DatagramContent, atNs: number): void {
    const sender = this.#datagrams.findSocket(program, id);
    if (sender === undefined) throw new Error(`socket ${id} has no port`);
    const number = ++this.connectionCount;
    const peer = this.#datagrams.send(sender, { ...content, number }, atNs);
    const end = { connection: number, peer: program.node, datagramTo: formatAddress(content.destination) };
    this.#socketsOf(program).connectionEnds.set(id, peer === undefined ? end : { ...end, peer });
    if (peer === undefined) this.#dropDatagram(program, content.destination);
    else this.#datagramEnds.set(number, end);
  }

  #dropDatagram({ node }: RunningProgram, address: SocketAddress): void {
    this.#datagrams.countDropped(node, address);
    this.#noteUnsimulated(node, 'udp', address);
  }

  #close(program: RunningProgram, id: number, totalRead: number, sendsReset: boolean, atNs: number): void {
    const { byId } = this.#socketsOf(program);
    const socket = byId.get(id);
    if (socket === undefined) return;
    byId.delete(id);
    if (socket instanceof TcpEndpoint) {
      socket.close(totalRead, sendsReset, atNs);
      if (!socket.peer.isOpen) for (const end of [socket, socket.peer]) this.#callers.delete(end);
    } else if ('backlog' in socket) {
      this.#handshakes.listeners.delete(socket);
      for (const queuedId of socket.acceptQueue) this.#close(program, queuedId, 0, true, atNs);
    } else this.#handshakes.cancel(socket);
  }

  #setRules(rules: readonly RuledLink[]): void {
    const changed = new Set<TcpRoute['link']>();
    for (const { from, to, rule } of rules) {
      const link = this.#routes.link(from, to);
      if (link === null || isSameLinkRule(link.rule, rule)) continue;
      link.setRule(rule);
      this.#datagrams.setRule({ from, to, rule });
      changed.add(link);
    }
    for (const caller of this.#callers) {
      const ends = [caller, caller.peer];
      const { link } = caller.outgoing.route;
      if (changed.has(link) && link?.rule.cut) {
        link.countSent(false);
        for (const end of ends) end.onReset();
        this.#callers.delete(caller);
      } else for (const { outgoing } of ends) if (changed.has(outgoing.route.link)) outgoing.onRuleChanged();
    }
    this.#handshakes.retry();
  }

  #noteUnsimulated(node: MachineId, name: UnsimulatedCall['name'], address: SocketAddress, data?: Buffer): void {
    const what = { node, name, how: describeUnsimulatedCall(name, address, data), atNs: this.#plan.clock.now() };
    const key = `${node} ${what.how}`;
    const isNew = !this.#unsimulatedCalls.has(key);
    if (!isNew || this.#unsimulatedCalls.size < UNSIMULATED_CALLS_MAX)
      this.#unsimulatedCalls.set(key, { what, port: this.#plan.addresses.identifyPort(node, address) });
    if (isNew && isFatal(what)) this.#plan.onFatalUnsimulatedCall(what);
  }
}
