/**
 * The TCP network between simulated servers and their clients. The supervisor answers a program's calls
 * (programs/supervisor/sockets), and this carries what they send. Link rules mean what they do on processes.
 */

import { type Clock, isSameLinkRule, type Links, type NodeId, type RuledLink } from '../../../world.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';
import { EPHEMERAL_PORTS, FIRST_EPHEMERAL_PORT } from '../../protocol/constants.ts';
import type { RunningProgram } from '../running-program.ts';
import { Endpoint, type Socket } from './endpoint.ts';
import { type Call, Handshakes, type Listener } from './handshakes.ts';
import { type Address, decodeSocketCall, encodeSocketEvent, portOf } from './records.ts';
import { type Latencies, type Machine, type Route, Routes } from './routes.ts';
import { describe, endsTrial, nameOf, type Unsimulated } from './unsimulated.ts';

export interface NetworkPlan {
  readonly clock: Clock;
  readonly seed: number;
  readonly nodes: readonly NodeId[];
  readonly latencies?: Latencies | undefined;
  /** The node to which a port was given, whether it listens there or not. */
  readonly ownerOfPort: (port: number) => NodeId | null | undefined;
  /** A program has done something that makes the trial meaningless. */
  readonly unfit: (what: Unsimulated) => void;
}

interface ProgramSockets {
  readonly byId: Map<number, Listener | Call | Endpoint>;
  lastIncomingId: number;
}

const REFUSALS_MAX = 1000;
/** Above the ports that sockets get by chance. */
const FIRST_ALIAS = FIRST_EPHEMERAL_PORT + EPHEMERAL_PORTS;

export class TcpNetwork {
  readonly links: Links;
  readonly #plan: NetworkPlan;
  readonly #routes: Routes;
  readonly #handshakes: Handshakes;
  readonly #programs = new WeakMap<RunningProgram, ProgramSockets>();
  /** The calling end of each connection that a program still has. */
  readonly #callers = new Set<Endpoint>();
  readonly #aliases: { readonly via: NodeId; readonly port: number }[] = [];
  readonly #booted = new Set<Machine>();
  readonly #haveListened = new Set<Machine>();
  readonly #haveCalled = new Set<Machine>();
  readonly #refusals = new Map<string, { readonly what: Unsimulated; readonly port: number }>();

  constructor(plan: NetworkPlan) {
    const { clock, seed, nodes, ownerOfPort } = plan;
    const routes = new Routes(seed, nodes, plan.latencies);
    this.#plan = plan;
    this.#routes = routes;
    this.#handshakes = new Handshakes({ clock, routes, ownerOfPort, connect: this.#connect.bind(this) });
    this.links = {
      abilities: ['close', 'delay'],
      set: (rules, done) => {
        this.#setRules(rules);
        clock.after(0, done);
      },
      counts: (done) => void clock.after(0, () => done(routes.links.map((link) => link.counts()))),
    };
  }

  launchRecords(node: Machine): StepRecord[] {
    if (this.#booted.has(node)) return [];
    this.#booted.add(node);
    return [encodeSocketEvent({ kind: 'booted' })];
  }

  take(program: RunningProgram, record: EmittedRecord): void {
    const call = decodeSocketCall(record);
    const { id } = call;
    const atNs = Math.max(record.atNs, this.#plan.clock.now());
    const socket = this.#socketsOf(program).byId.get(id);
    const endpoint = socket instanceof Endpoint ? socket : null;
    const listener = socket !== undefined && 'backlog' in socket ? socket : null;
    switch (call.kind) {
      case 'listen': {
        const { address, settings, backlog } = call;
        if (listener !== null) listener.backlog = backlog;
        else this.#listen({ program, id, address, settings, backlog, waiting: new Set() });
        break;
      }
      case 'connect':
        this.#call({ program, id, address: call.address, settings: call.settings }, call.peer, atNs);
        break;
      case 'accept':
        listener?.waiting.delete(call.acceptedId);
        break;
      case 'send':
        endpoint?.send(call.bytes, atNs, call.expectsMore);
        break;
      case 'read':
        endpoint?.hasRead(call.totalReadBytes);
        break;
      case 'shutdown':
        endpoint?.end(atNs);
        break;
      case 'close':
        this.#close(program, id, call.totalReadBytes, call.sendsReset, atNs);
        break;
      case 'set-options':
        if (socket !== undefined) socket.settings = call.settings;
        break;
      case 'unsimulated':
        this.#refuse(program.node, nameOf(call.feature, call.dnsQuery), call.address, call.dnsQuery);
    }
  }

  /**
   * Switch a node off before killing it, so that its sockets close in silence. Afterwards it resets its old connections
   * at once. Linux would wait for a packet, but a peer's next heartbeat may come later than a trial ends.
   */
  setPower(node: NodeId, isOn: boolean): void {
    const { withoutPower } = this.#routes;
    if (isOn !== withoutPower.has(node)) return;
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

  listens(node: NodeId, port: number): boolean {
    return this.portsOf(node).includes(port);
  }

  /** Whether the node listens, but only on these ports, and has never called anyone. */
  onlyAccepts(node: NodeId, ports: readonly number[]): boolean {
    const own = this.portsOf(node);
    return own.length > 0 && own.every((port) => ports.includes(port)) && !this.#haveCalled.has(node);
  }

  /** Returns another number for a port. A client that connects to it goes over the links of the node `via`. */
  portVia(via: NodeId, port: number): number {
    const known = this.#aliases.findIndex((alias) => alias.via === via && alias.port === port);
    return FIRST_ALIAS + (known >= 0 ? known : this.#aliases.push({ via, port }) - 1);
  }

  /** What has failed only because it is not simulated, and may explain why a program does not work. */
  refusals(): Unsimulated[] {
    const stands = ({ name, node }: Unsimulated, port: number): boolean => {
      // Most runtimes try IPv6 first.
      if (name === 'ipv6') return !this.#haveListened.has(node) && !this.#haveCalled.has(node);
      return name !== 'port' || this.#handshakes.ownerOf(port) === undefined;
    };
    return [...this.#refusals.values()].filter(({ what, port }) => stands(what, port)).map(({ what }) => what);
  }

  portsOf(node: NodeId): number[] {
    return [...this.#handshakes.listeners].flatMap(({ program, address }) =>
      program.node === node ? portOf(address) : [],
    );
  }

  #socketsOf(program: RunningProgram): ProgramSockets {
    const sockets = this.#programs.get(program) ?? { byId: new Map(), lastIncomingId: 0 };
    this.#programs.set(program, sockets);
    return sockets;
  }

  #add(socket: Listener | Call | Endpoint): void {
    this.#socketsOf(socket.program).byId.set(socket.id, socket);
  }

  #listen(listener: Listener): void {
    this.#add(listener);
    this.#haveListened.add(listener.program.node);
    this.#handshakes.listen(listener);
  }

  #call(socket: Socket, to: Address, atNs: number): void {
    const { via = socket.program.node, port = portOf(to) } = this.#aliases[portOf(to) - FIRST_ALIAS] ?? {};
    const call = { ...socket, via, to: to - portOf(to) + port };
    this.#add(call);
    this.#haveCalled.add(call.program.node);
    if (this.#handshakes.ownerOf(port) === undefined) this.#refuse(call.program.node, 'port', call.to);
    this.#handshakes.begin(call, atNs);
  }

  #connect(call: Call, listener: Listener, there: Route, back: Route): void {
    const sockets = this.#socketsOf(listener.program);
    // The supervisor gives out the odd ids.
    sockets.lastIncomingId += 2;
    const caller = new Endpoint(this.#plan.clock, call, there);
    const callee = new Endpoint(this.#plan.clock, { ...listener, id: sockets.lastIncomingId, address: call.to }, back);
    this.#add(caller);
    this.#add(callee);
    this.#callers.add(caller);
    listener.waiting.add(callee.id);
    listener.program.tell(
      encodeSocketEvent({ kind: 'incoming', id: listener.id, newId: callee.id, address: call.to, peer: call.address }),
    );
    callee.answer(caller);
  }

  #close(program: RunningProgram, id: number, totalRead: number, resets: boolean, atNs: number): void {
    const { byId } = this.#socketsOf(program);
    const socket = byId.get(id);
    if (socket === undefined) return;
    byId.delete(id);
    if (socket instanceof Endpoint) {
      socket.close(totalRead, resets, atNs);
      if (!socket.peer.isOpen) for (const end of [socket, socket.peer]) this.#callers.delete(end);
    } else if ('backlog' in socket) {
      this.#handshakes.listeners.delete(socket);
      for (const waiting of socket.waiting) this.#close(program, waiting, 0, true, atNs);
    } else this.#handshakes.cancel(socket);
  }

  #setRules(rules: readonly RuledLink[]): void {
    const changed = new Set<Route['link']>();
    for (const { from, to, rule } of rules) {
      const link = this.#routes.link(from, to);
      if (link === null || isSameLinkRule(link.rule, rule)) continue;
      link.setRule(rule);
      changed.add(link);
    }
    for (const caller of this.#callers) {
      const ends = [caller, caller.peer];
      const { link } = caller.outgoing.route;
      if (changed.has(link) && link?.rule.cut) {
        link.countSent(false);
        for (const end of ends) end.takeReset();
        this.#callers.delete(caller);
      } else for (const { outgoing } of ends) if (changed.has(outgoing.route.link)) outgoing.ruleChanged();
    }
    this.#handshakes.retry();
  }

  #refuse(node: Machine, name: Unsimulated['name'], address: Address, data?: Buffer): void {
    const what = { node, name, how: describe(name, address, data), atNs: this.#plan.clock.now() };
    const key = `${node} ${what.how}`;
    const isNew = !this.#refusals.has(key);
    if (!isNew || this.#refusals.size < REFUSALS_MAX) this.#refusals.set(key, { what, port: portOf(address) });
    if (isNew && endsTrial(what)) this.#plan.unfit(what);
  }
}
