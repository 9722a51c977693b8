/**
 * Routes the lines that Maelstrom nodes write, unchanged, in either world. Latency delays every message without a
 * client at either end; faults act only between nodes.
 */

import { stringifyExactly } from '../../history/large-integers.ts';
import { MS } from '../../history/time-units.ts';
import { draws } from '../../seed/draw.ts';
import { FRAME_BYTES_MAX } from '../../world/processes/network/messages/frames.ts';
import type { Clock, NodeId } from '../../world/world.ts';
import type { Traffic } from '../running-system.ts';
import { type Body, excerpt, type Message, parseMessage } from './message.ts';
import { LATENCIES, type MaelstromOptions } from './options.ts';
import { services } from './services.ts';

/**
 * A message between two nodes, or between a node and a service. Its `src` may be a client whose request is being
 * forwarded.
 */
export interface Parcel {
  readonly from: string;
  readonly message: Message;
  readonly line: string;
  readonly sentAt: number;
}

/** How a world moves messages. */
export interface Transport {
  /** Calls the router's `deliver` when the parcel arrives, if it does. */
  carry(parcel: Parcel, delayNs: number): void;
  /** Calls `arrive` after the way between a client and a node. */
  crossToClient(arrive: () => void): void;
  /** Whether latency holds no message at present, and whether it holds too many. */
  readonly isEmpty: boolean;
  readonly isFlooded: boolean;
  readonly stalledNs: number;
}

export interface Endpoints {
  /** Sends a line to a node; false if the node cannot receive it. */
  say(node: NodeId, line: string, isFromPeer: boolean): boolean;
  /** Identifies the node's current run. It changes at a restart. */
  runOf(node: NodeId): unknown;
  onSendToPeer(parcel: Parcel): void;
  onProtocolError(node: NodeId, how: string): void;
  onSend(line: string): void;
  onReceive(line: string): void;
}

export interface Place {
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  readonly clock: Clock;
}

export type Reply = Body | 'timeout' | 'down';

const QUIET_MS = 50;

export class Router implements Traffic {
  sent = 0;
  sentBetweenNodes = 0;
  readonly #place: Place;
  readonly #options: MaelstromOptions;
  readonly #transport: Transport;
  readonly #ends: Endpoints;
  readonly #services;
  readonly #draw;
  readonly #clients = new Set<string>();
  /** The client requests without a reply, by client and message ID. They stay here after their deadline. */
  readonly #waiting = new Map<string, (reply: Reply) => void>();
  /** For each node, its latest run that has written to a service. */
  readonly #usedService = new Map<NodeId, unknown>();
  #ids = 0;
  #isClosed = false;

  constructor(place: Place, options: MaelstromOptions, transport: Transport, ends: Endpoints) {
    this.#place = place;
    this.#options = options;
    this.#transport = transport;
    this.#ends = ends;
    this.#services = services(place.seed);
    this.#draw = draws(place.seed, 'maelstrom.latency');
  }

  get stalledNs(): number {
    return this.#transport.stalledNs;
  }

  get unanswered(): number {
    return this.#waiting.size;
  }

  /** Nodes that never fall silent get the time that a message needs to pass through all of them. */
  settle(done: () => void): void {
    const { clock, nodes } = this.#place;
    const deadline = clock.now() + nodes.length * (QUIET_MS + (this.#options.latency ?? 0)) * MS;
    const look = (before: number): void => {
      const { sent } = this;
      if ((sent === before && this.#transport.isEmpty) || clock.now() > deadline) done();
      else clock.after(QUIET_MS * MS, () => look(sent));
    };
    look(0);
  }

  close(): void {
    this.#isClosed = true;
    for (const finish of this.#waiting.values()) finish('timeout');
  }

  addClient(name: string): void {
    this.#clients.add(name);
  }

  /** Calls `done` once, and never at once. If the first reply comes after the deadline, `late` gets it. */
  ask(request: Message, deadline: number, done: (reply: Reply) => void, late: (reply: Body) => void): void {
    const { clock } = this.#place;
    const name = `${request.src} ${request.body.msg_id}`;
    const line = this.#lineOf(request);
    let isDone = false;
    const finish = (reply: Reply): void => {
      if (reply !== 'timeout' && !this.#waiting.delete(name)) return;
      if (!isDone) {
        isDone = true;
        cancel();
        done(reply);
      } else if (typeof reply !== 'string') late(reply);
    };
    const cancel = clock.after(Math.max(0, deadline - clock.now()), () => finish('timeout'));
    this.#waiting.set(name, finish);
    this.#ends.onSend(line);
    const run = this.#ends.runOf(request.dest);
    this.#transport.crossToClient(() => {
      // A node that has restarted meanwhile must hear `init` first.
      const isDelivered = run === this.#ends.runOf(request.dest) && this.deliver(request.src, request.dest, line);
      if (!isDelivered) clock.after(0, () => finish('down'));
    });
  }

  /** Handles a line from a node or a service. */
  take(from: string, line: string): void {
    if (this.#isClosed || line.trim() === '') return;
    const problem = this.#route(from, line);
    if (problem !== null) this.#ends.onProtocolError(from, problem);
  }

  /** Returns false if the receiver cannot take the line. */
  deliver(from: string, to: string, line: string): boolean {
    const service = this.#services.get(to);
    // A service's reply to an earlier run waits for the greeting, as the messages of peers do.
    const isLeftOver = this.#services.has(from) && this.#usedService.get(to) !== this.#ends.runOf(to);
    if (service === undefined && !this.#ends.say(to, line, isLeftOver || this.#place.nodes.includes(from)))
      return false;
    this.#ends.onReceive(line);
    if (service === undefined) return true;
    const { src, body } = parseMessage(line) as Message;
    const reply = { ...service(src, body), in_reply_to: body.msg_id ?? null };
    this.take(to, this.#lineOf({ src: to, dest: src, body: reply }));
    return true;
  }

  #route(from: string, line: string): string | null {
    if (line.length > FRAME_BYTES_MAX / 3 && Buffer.byteLength(line) > FRAME_BYTES_MAX)
      return `wrote a line of more than ${FRAME_BYTES_MAX} bytes`;
    const message = parseMessage(line);
    if (typeof message === 'string') return message;
    const { src, dest, body } = message;
    const { nodes, clock } = this.#place;
    this.#ends.onSend(line);
    if (this.#clients.has(dest)) {
      this.#ends.onReceive(line);
      // A client takes only the first reply. A second may well differ, if the network has repeated a forwarded request.
      const finish = this.#waiting.get(`${dest} ${body.in_reply_to}`);
      if (finish !== undefined) this.#transport.crossToClient(() => finish(body));
      const isUnaddressed = body.in_reply_to == null && String(body.type).endsWith('_ok');
      return isUnaddressed ? `sent a reply without "in_reply_to": ${excerpt(line)}` : null;
    }
    const [direction, name] = this.#services.has(dest) ? ['from', src] : ['to', dest];
    if (!nodes.includes(name) && !this.#clients.has(name))
      return `sent a message ${direction} "${excerpt(name)}", which does not exist; the nodes are ${nodes[0]} to ${nodes.at(-1)}, and the services ${[...this.#services.keys()].join(', ')}`;
    if (this.#transport.isFlooded) return 'flooded the network: do the nodes pass messages on for ever?';
    if (this.#services.has(dest)) this.#usedService.set(from, this.#ends.runOf(from));
    const parcel = { from, message, line, sentAt: clock.now() };
    const { latency = 0, 'latency-dist': distribution = 'constant' } = this.#options;
    const share = LATENCIES[distribution](this.#draw(this.sent++) / 2 ** 32);
    this.#transport.carry(parcel, Math.round(latency * MS * share));
    if (nodes.includes(from) && nodes.includes(dest)) {
      if (from !== dest) this.sentBetweenNodes++;
      this.#ends.onSendToPeer(parcel);
    }
    return null;
  }

  #lineOf(message: Message): string {
    return stringifyExactly({ id: this.#ids++, ...message });
  }
}
