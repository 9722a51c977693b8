/**
 * The model of UDP between simulated programs (tracer/sockets/udp/ emulates their calls). Between two nodes a datagram
 * is a message on a `MessageLink`, which the nemesis can drop, delay, duplicate and reorder. Without a fault, each
 * arrives once and in order. A datagram to an address that no program of the trial has is dropped and counted.
 */

import { MS } from '../../../../history/time-units.ts';
import { between, type Draw, draws, pick } from '../../../../runtime/draw.ts';
import type { PeerFrame } from '../../../hosted-node.ts';
import { MessageLink } from '../../../message-link.ts';
import type { Clock, DatagramCounts, LinkCounts, RuledLink } from '../../../world.ts';
import { FAULT_FREE_NETWORK, type NetworkOptions } from '../../options.ts';
import type { RunningProgram } from '../running-program.ts';
import { type AddressSpace, INADDR_ANY, type PortId } from './address-space.ts';
import {
  type DatagramContent,
  encodeSocketEvent,
  formatAddress,
  portOf,
  type SocketAddress,
  withPort,
} from './records.ts';
import { LOOPBACK_NS, type MachineId, type PortAlias, type TcpRoutes } from './routes.ts';

export interface DatagramPlan {
  readonly clock: Clock;
  readonly seed: number;
  readonly routes: Pick<TcpRoutes, 'latencies' | 'links' | 'withoutPower'>;
  readonly addresses: AddressSpace;
  /** The machine that was given a port, or has listened there for TCP. */
  readonly ownerOfPort: (port: PortId) => MachineId | undefined;
  readonly findAlias: (port: number) => PortAlias | undefined;
}

export interface Datagram extends DatagramContent {
  readonly number: number;
}

export interface UdpSocket {
  readonly program: RunningProgram;
  readonly id: number;
  readonly address: SocketAddress;
  /** 0 unless it is connected. */
  readonly peer: SocketAddress;
  /** For each real port, the alias by which the socket has last sent there. Replies take the same way back. */
  readonly aliasPorts: Map<number, number>;
}

const NAMED_ADDRESSES_MAX = 3;
/** Each duplicate draws one of these limits for its extra delay. Only a late copy can undo a newer update. */
const COPY_DELAY_LIMITS_MS = [0, 20, 200, 2000];

export class DatagramNetwork {
  readonly #plan: DatagramPlan;
  readonly #links: readonly MessageLink[];
  readonly #options: NetworkOptions;
  readonly #drawSocket: Draw;
  readonly #drawCopyDelay: Draw;
  #copies = 0;
  #sockets: UdpSocket[] = [];
  /** Who has bound each port most recently. */
  readonly #owners = new Map<PortId, MachineId>();
  readonly #droppedByAddress = new Map<SocketAddress, { readonly port: PortId; readonly count: number }>();
  readonly #sentToPeers = new Map<MachineId, number>();
  #hasNodeListened = false;

  constructor(plan: DatagramPlan) {
    const { routes, seed } = plan;
    this.#plan = plan;
    this.#links = routes.links.map(({ from, to }) => new MessageLink(from, to, seed, sizeOfFrame));
    this.#options = { ...FAULT_FREE_NETWORK, latencyNs: routes.latencies.latencyNs };
    this.#drawSocket = draws(seed, 'udp.socket');
    this.#drawCopyDelay = draws(seed, 'udp.copy');
  }

  /** Port 0 removes the socket. */
  bind(program: RunningProgram, id: number, address: SocketAddress, peer: SocketAddress): void {
    const old = this.findSocket(program, id);
    this.#sockets = this.#sockets.filter((socket) => socket !== old);
    if (portOf(address) === 0) return;
    this.#sockets.push({ program, id, address, peer, aliasPorts: old?.aliasPorts ?? new Map() });
    this.#owners.set(this.#plan.addresses.identifyPort(program.node, address), program.node);
    this.#hasNodeListened ||= program.node !== null && peer === 0;
  }

  findSocket(program: RunningProgram, id: number): UdpSocket | undefined {
    return this.#sockets.find((socket) => socket.program === program && socket.id === id);
  }

  /** Undefined for a port that is no part of the trial. */
  ownerOf(port: PortId): MachineId | undefined {
    return this.#owners.has(port) ? this.#owners.get(port) : this.#plan.ownerOfPort(port);
  }

  /** Returns the machine that the datagram is for. If there is none, it does nothing. */
  send(sender: UdpSocket, asSent: Datagram, atNs: number): MachineId | undefined {
    const { clock, addresses, findAlias } = this.#plan;
    const alias = findAlias(portOf(asSent.destination));
    if (alias !== undefined) sender.aliasPorts.set(alias.port, portOf(asSent.destination));
    const datagram = alias ? { ...asSent, destination: withPort(asSent.destination, alias.port) } : asSent;
    const from = sender.program.node;
    const port = addresses.identifyPort(from, datagram.destination);
    const receiver = this.#findReceiver(datagram, port);
    const to = receiver === undefined ? this.ownerOf(port) : receiver.program.node;
    if (to === undefined) return undefined;
    if (from !== null && to !== null && from !== to) addOne(this.#sentToPeers, from);
    const replyAlias = receiver && findAlias(portOf(sourceSeenBy(receiver, datagram)));
    const link = this.#findLink(alias?.via ?? from, replyAlias?.via ?? to);
    const deliver = (): void => {
      const socket = this.#findReceiver(datagram, port);
      if (socket?.program.node === to) {
        const source = sourceSeenBy(socket, datagram);
        socket.program.sendRecord(encodeSocketEvent({ ...datagram, kind: 'datagram', id: socket.id, source }));
        if (link !== undefined) link.delivered++;
      } else if (sender.peer === asSent.destination) this.#sendPortUnreachable(sender, to, link);
    };
    if (link === undefined) clock.after(atNs - clock.now() + this.#fixedLatencyNs(from, to), deliver);
    else this.#carry(link, datagram, atNs, deliver);
    return to;
  }

  countDropped(sender: MachineId, address: SocketAddress): void {
    const count = (this.#droppedByAddress.get(address)?.count ?? 0) + 1;
    this.#droppedByAddress.set(address, { port: this.#plan.addresses.identifyPort(sender, address), count });
  }

  hasSentToPeer(node: MachineId): boolean {
    return this.#sentToPeers.has(node);
  }

  setRule({ from, to, rule }: RuledLink): void {
    this.#findLink(from, to)?.setRule(rule);
  }

  /** Adds a link's datagrams to the counts of its TCP traffic. */
  addLinkCounts(tcp: LinkCounts): LinkCounts {
    const link = this.#findLink(tcp.from, tcp.to);
    const sums = { ...tcp, lost: link?.lost ?? 0 };
    for (const name of ['sent', 'delivered', 'dropped', 'delayed', 'duplicated', 'reordered'] as const)
      sums[name] += link?.[name] ?? 0;
    return sums;
  }

  /** Undefined if the trial had nothing to do with UDP. */
  counts(): DatagramCounts | undefined {
    // A datagram was only early if a program of the trial has bound its port since.
    const dropped = [...this.#droppedByAddress]
      .filter(([, { port }]) => this.ownerOf(port) === undefined)
      .map(([address, { count }]) => [address, count] as const);
    if (!this.#hasNodeListened && this.#sentToPeers.size + dropped.length === 0) return undefined;
    return {
      betweenNodes: sumCounts([...this.#sentToPeers]),
      toOutside: sumCounts(dropped),
      outsideAddresses: dropped.slice(0, NAMED_ADDRESSES_MAX).map(([address]) => formatAddress(address)),
    };
  }

  #findLink(from: MachineId, to: MachineId): MessageLink | undefined {
    return this.#links.find((link) => link.from === from && link.to === to);
  }

  #fixedLatencyNs(from: MachineId, to: MachineId): number {
    return from === to ? LOOPBACK_NS : this.#plan.routes.latencies.clientLatencyNs.max;
  }

  /** The most specific socket gets it. Among equals, as with SO_REUSEPORT, each source keeps to one. */
  #findReceiver(datagram: Datagram, port: PortId): UdpSocket | undefined {
    const { source, destination } = datagram;
    const matching = this.#sockets
      .filter(({ address }) => address === destination || address === withPort(INADDR_ANY, portOf(destination)))
      .filter(({ program, address }) => this.#plan.addresses.identifyPort(program.node, address) === port)
      .filter((socket) => socket.peer === 0 || socket.peer === sourceSeenBy(socket, datagram));
    const rankOf = ({ address, peer }: UdpSocket): number => Number(address === destination) + Number(peer !== 0);
    const bestRank = Math.max(...matching.map(rankOf));
    const best = matching.filter((socket) => rankOf(socket) === bestRank);
    return best.length === 0 ? undefined : pick(this.#drawSocket(portOf(source)), best);
  }

  #carry(link: MessageLink, { bytes }: Datagram, atNs: number, deliver: () => void): void {
    const { clock } = this.#plan;
    const { sent: number, connection } = link;
    link.decideDelivery(atNs, this.#options, toFrame(bytes));
    const arriveAt = (arrivalNs: number) =>
      clock.after(arrivalNs - clock.now(), () => link.onArrival(number, connection) && deliver());
    if (link.firstArrival >= 0) arriveAt(link.firstArrival);
    if (link.secondArrival >= 0) arriveAt(link.secondArrival + this.#nextCopyDelayNs());
  }

  #nextCopyDelayNs(): number {
    const copy = this.#copies++;
    const limitMs = pick(this.#drawCopyDelay(copy, 0), COPY_DELAY_LIMITS_MS);
    return between(this.#drawCopyDelay(copy, 1), 0, limitMs) * MS;
  }

  /** ICMP's answer from a closed port, which only a connected socket notices. */
  #sendPortUnreachable({ program, id }: UdpSocket, machine: MachineId, outbound: MessageLink | undefined): void {
    const { clock, routes } = this.#plan;
    const ruleBack = outbound && this.#findLink(outbound.to, outbound.from)?.rule;
    if (routes.withoutPower.has(machine) || ruleBack?.drop || ruleBack?.cut) return;
    clock.after(this.#fixedLatencyNs(machine, program.node), () =>
      program.sendRecord(encodeSocketEvent({ kind: 'port-unreachable', id })),
    );
  }
}

const toFrame = (bytes: Buffer): PeerFrame => ({ type: 'datagram', term: 0, message: bytes.toString('latin1') });
const sizeOfFrame = ({ message }: PeerFrame): number => String(message).length;

const sourceSeenBy = ({ aliasPorts }: UdpSocket, { source }: Datagram): SocketAddress =>
  withPort(source, aliasPorts.get(portOf(source)) ?? portOf(source));

function addOne<Key>(counts: Map<Key, number>, key: Key): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

const sumCounts = (entries: readonly (readonly [unknown, number])[]): number =>
  entries.reduce((sum, [, count]) => sum + count, 0);
