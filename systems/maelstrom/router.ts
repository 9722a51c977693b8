/**
 * Routes JSON lines, unchanged, between Maelstrom nodes, clients and services such as `lin-kv`, and matches replies to
 * the clients' requests. A transport moves the messages, on real processes or in the simulator. The configured
 * latency delays every message without a client at either end; faults act only between nodes.
 */

import { stringifyExactly } from '../../history/large-integers.ts';
import { MS } from '../../history/time-units.ts';
import { draws } from '../../runtime/draw.ts';
import { FRAME_BYTES_MAX } from '../../world/processes/network/messages/frames.ts';
import type { Clock, NodeId } from '../../world/world.ts';
import type { Traffic } from '../running-system.ts';
import { excerpt, type MaelstromMessage, type MessageBody, parseMessage } from './message.ts';
import { LATENCY_DISTRIBUTIONS, type MaelstromOptions } from './options.ts';
import { createServices } from './services.ts';

/**
 * A message between two nodes, or between a node and a service. Its `src` may be a client whose request is being
 * forwarded.
 */
export interface RoutedMessage {
  readonly from: string;
  readonly message: MaelstromMessage;
  readonly line: string;
  readonly sentAt: number;
}

/** How a world moves messages. */
export interface MaelstromTransport {
  /** Calls the router's `deliver` when the message arrives, unless it is lost. */
  transmit(routed: RoutedMessage, delayNs: number): void;
  /** Calls `arrive` after the time that a message takes between a client and a node, in either direction. */
  afterClientLatency(arrive: () => void): void;
  /** Whether no message is currently waiting out its latency. */
  readonly isEmpty: boolean;
  /** Whether so many messages are waiting that they would exhaust memory. */
  readonly isFlooded: boolean;
  readonly stalledNs: number;
}

export interface RouterEndpoints {
  /** Sends a line to a node; false if the node cannot receive it. */
  writeLine(node: NodeId, line: string, isFromPeer: boolean): boolean;
  /** Identifies the node's current incarnation. It changes at a restart. */
  incarnationOf(node: NodeId): unknown;
  onSendToPeer(routed: RoutedMessage): void;
  onProtocolError(node: NodeId, problem: string): void;
  onSend(line: string): void;
  onReceive(line: string): void;
}

export interface RouterContext {
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  readonly clock: Clock;
}

export type ReplyOrFailure = MessageBody | 'timeout' | 'down';

const QUIET_MS = 50;

export class Router implements Traffic {
  sent = 0;
  sentBetweenNodes = 0;
  readonly #context: RouterContext;
  readonly #options: MaelstromOptions;
  readonly #transport: MaelstromTransport;
  readonly #endpoints: RouterEndpoints;
  readonly #services;
  readonly #draw;
  readonly #clients = new Set<string>();
  /** The client requests without a reply, by client and message ID. They stay here after their deadline. */
  readonly #pendingRequests = new Map<string, (reply: ReplyOrFailure) => void>();
  /** For each node, its latest incarnation that has sent to a service. */
  readonly #serviceUsers = new Map<NodeId, unknown>();
  #nextMessageId = 0;
  #isClosed = false;

  constructor(
    context: RouterContext,
    options: MaelstromOptions,
    transport: MaelstromTransport,
    endpoints: RouterEndpoints,
  ) {
    this.#context = context;
    this.#options = options;
    this.#transport = transport;
    this.#endpoints = endpoints;
    this.#services = createServices(context.seed);
    this.#draw = draws(context.seed, 'maelstrom.latency');
  }

  get stalledNs(): number {
    return this.#transport.stalledNs;
  }

  get unanswered(): number {
    return this.#pendingRequests.size;
  }

  /**
   * Waits until no message has been sent for QUIET_MS, but at most as long as a message needs to pass through all
   * nodes.
   */
  settle(done: () => void): void {
    const { clock, nodes } = this.#context;
    const deadline = clock.now() + nodes.length * (QUIET_MS + (this.#options.latency ?? 0)) * MS;
    const checkQuiet = (sentBefore: number): void => {
      const { sent } = this;
      if ((sent === sentBefore && this.#transport.isEmpty) || clock.now() > deadline) done();
      else clock.after(QUIET_MS * MS, () => checkQuiet(sent));
    };
    checkQuiet(0);
  }

  close(): void {
    this.#isClosed = true;
    for (const finish of this.#pendingRequests.values()) finish('timeout');
  }

  addClient(name: string): void {
    this.#clients.add(name);
  }

  /**
   * Calls `done` exactly once, and never synchronously. If the first reply comes after the deadline, `late` gets it.
   */
  sendRequest(
    request: MaelstromMessage,
    deadline: number,
    done: (reply: ReplyOrFailure) => void,
    late: (reply: MessageBody) => void,
  ): void {
    const { clock } = this.#context;
    const requestKey = `${request.src} ${request.body.msg_id}`;
    const line = this.#encode(request);
    let isDone = false;
    const finish = (reply: ReplyOrFailure): void => {
      if (reply !== 'timeout' && !this.#pendingRequests.delete(requestKey)) return;
      if (!isDone) {
        isDone = true;
        cancelTimer();
        done(reply);
      } else if (typeof reply !== 'string') late(reply);
    };
    const cancelTimer = clock.after(Math.max(0, deadline - clock.now()), () => finish('timeout'));
    this.#pendingRequests.set(requestKey, finish);
    this.#endpoints.onSend(line);
    const incarnation = this.#endpoints.incarnationOf(request.dest);
    this.#transport.afterClientLatency(() => {
      // The request is dropped if the node has restarted meanwhile, because it must receive `init` first.
      const isDelivered =
        incarnation === this.#endpoints.incarnationOf(request.dest) && this.deliver(request.src, request.dest, line);
      if (!isDelivered) clock.after(0, () => finish('down'));
    });
  }

  /** Handles a line from a node or a service. */
  onLine(from: string, line: string): void {
    if (this.#isClosed || line.trim() === '') return;
    const problem = this.#route(from, line);
    if (problem !== null) this.#endpoints.onProtocolError(from, problem);
  }

  /** Returns false if the receiver cannot take the line. */
  deliver(from: string, to: string, line: string): boolean {
    const service = this.#services.get(to);
    // A service's reply to an earlier incarnation is held until the handshake ends, like the messages of peers.
    const isForEarlierIncarnation =
      this.#services.has(from) && this.#serviceUsers.get(to) !== this.#endpoints.incarnationOf(to);
    if (
      service === undefined &&
      !this.#endpoints.writeLine(to, line, isForEarlierIncarnation || this.#context.nodes.includes(from))
    )
      return false;
    this.#endpoints.onReceive(line);
    if (service === undefined) return true;
    const { src, body } = parseMessage(line) as MaelstromMessage;
    const reply = { ...service(src, body), in_reply_to: body.msg_id ?? null };
    this.onLine(to, this.#encode({ src: to, dest: src, body: reply }));
    return true;
  }

  /** Sends the line on. Returns a description of the sender's protocol error, or null. */
  #route(from: string, line: string): string | null {
    // A UTF-16 unit takes at most 3 bytes in UTF-8, so shorter lines need not be measured.
    if (line.length > FRAME_BYTES_MAX / 3 && Buffer.byteLength(line) > FRAME_BYTES_MAX)
      return `wrote a line of more than ${FRAME_BYTES_MAX} bytes`;
    const message = parseMessage(line);
    if (typeof message === 'string') return message;
    const { src, dest, body } = message;
    const { nodes, clock } = this.#context;
    this.#endpoints.onSend(line);
    if (this.#clients.has(dest)) {
      this.#endpoints.onReceive(line);
      // A client takes only the first reply. A second may well differ, if the network has repeated a forwarded request.
      const finish = this.#pendingRequests.get(`${dest} ${body.in_reply_to}`);
      if (finish !== undefined) this.#transport.afterClientLatency(() => finish(body));
      const isUnaddressed = body.in_reply_to == null && String(body.type).endsWith('_ok');
      return isUnaddressed ? `sent a reply without "in_reply_to": ${excerpt(line)}` : null;
    }
    // A service replies to `src`, so that name must exist. For any other message, `dest` must.
    const [direction, name] = this.#services.has(dest) ? ['from', src] : ['to', dest];
    if (!nodes.includes(name) && !this.#clients.has(name))
      return `sent a message ${direction} "${excerpt(name)}", which does not exist; the nodes are ${nodes[0]} to ${nodes.at(-1)}, and the services ${[...this.#services.keys()].join(', ')}`;
    if (this.#transport.isFlooded) return 'flooded the network: do the nodes pass messages on for ever?';
    if (this.#services.has(dest)) this.#serviceUsers.set(from, this.#endpoints.incarnationOf(from));
    const routed = { from, message, line, sentAt: clock.now() };
    const { latency = 0, 'latency-dist': distribution = 'constant' } = this.#options;
    const latencyFactor = LATENCY_DISTRIBUTIONS[distribution](this.#draw(this.sent++) / 2 ** 32);
    this.#transport.transmit(routed, Math.round(latency * MS * latencyFactor));
    if (nodes.includes(from) && nodes.includes(dest)) {
      if (from !== dest) this.sentBetweenNodes++;
      this.#endpoints.onSendToPeer(routed);
    }
    return null;
  }

  #encode(message: MaelstromMessage): string {
    return stringifyExactly({ id: this.#nextMessageId++, ...message });
  }
}
