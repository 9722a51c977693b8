/**
 * Routes the lines that Maelstrom nodes write, unchanged. Latency delays every message without a client at either end; faults act only
 * between nodes. The lines pass through this process anyway, so the links are here too, and 25 nodes need no 600 connections.
 */

import { stringifyExactly } from '../../history/formats/large-integers.ts';
import { draws } from '../../seed/draw.ts';
import { encodeFrame, FRAME_BYTES_MAX, HEADER_BYTES } from '../../world/processes/network/messages/frames.ts';
import { Journal } from '../../world/processes/network/messages/journal.ts';
import { Link } from '../../world/processes/network/messages/link.ts';
import type { Site } from '../../world/processes/site.ts';
import { allLinks, type NodeId, type World } from '../../world/world.ts';
import type { Traffic } from '../running-system.ts';
import { type Body, excerpt, type Message, parseMessage } from './message.ts';
import { LATENCIES, type MaelstromOptions } from './options.ts';
import { services } from './services.ts';

export interface Endpoints {
  /** Sends a line to a node; false if the node cannot receive it. */
  say(node: NodeId, line: string, isFromPeer: boolean): boolean;
  onSendToPeer(from: NodeId): void;
  onProtocolError(node: NodeId, how: string): void;
  onSend(line: string): void;
  onReceive(line: string): void;
}

type Reply = Body | 'timeout' | 'down';

const MS = 1_000_000;
/** Limits the memory that latency takes when nodes answer every message with several. */
const DELAYED_BYTES_MAX = 256 * 1024 * 1024;
const TIMER_BYTES = 500;
const QUIET_MS = 50;
const STALL_MS = 500;

export class MessageNetwork implements Traffic {
  sent = 0;
  sentBetweenNodes = 0;
  stalledNs = 0;
  readonly #site: Site;
  readonly #options: MaelstromOptions;
  readonly #ends: Endpoints;
  readonly #services;
  readonly #draw;
  readonly #journal: Journal;
  readonly #links = new Map<string, Link>();
  /** When each link that holds messages will be looked at again. */
  readonly #wakeAt = new Map<Link, number>();
  readonly #clients = new Set<string>();
  /** Pending client requests, by client and message ID. */
  readonly #waiting = new Map<string, (reply: Reply) => void>();
  #ids = 0;
  #delayedBytes = 0;
  #isClosed = false;

  constructor(site: Site, options: MaelstromOptions, ends: Endpoints) {
    this.#site = site;
    this.#options = options;
    this.#ends = ends;
    this.#services = services(site.seed);
    this.#draw = draws(site.seed, 'maelstrom.latency');
    this.#journal = new Journal(site.directory);
    this.#measureStalls();
  }

  #measureStalls(): void {
    const { clock } = this.#site;
    const dueAt = clock.now() + QUIET_MS * MS;
    setTimeout(() => {
      const lateNs = clock.now() - dueAt;
      if (lateNs > STALL_MS * MS) this.stalledNs += lateNs;
      if (!this.#isClosed) this.#measureStalls();
    }, QUIET_MS).unref();
  }

  readonly setLinks: World['setLinks'] = (rules, done) => {
    for (const { from, to, rule } of rules) this.#link(from, to).setRule(rule, this.#site.clock.now());
    setImmediate(done);
  };

  readonly linkCounts: World['linkCounts'] = (done) => {
    const counts = allLinks(this.#site.nodes).map(({ from, to }) => this.#link(from, to).counts());
    setImmediate(done, counts);
  };

  /** Nodes that never fall silent get the time that a message needs to pass through all of them. */
  settle(done: () => void): void {
    const { clock, nodes } = this.#site;
    const deadline = clock.now() + nodes.length * (QUIET_MS + (this.#options.latency ?? 0)) * MS;
    const look = (before: number): void => {
      const { sent } = this;
      if ((sent === before && this.#delayedBytes === 0) || clock.now() > deadline) done();
      else clock.after(QUIET_MS * MS, () => look(sent));
    };
    look(0);
  }

  close(): void {
    this.#isClosed = true;
    for (const finish of this.#waiting.values()) finish('timeout');
    this.#journal.flush();
  }

  addClient(name: string): void {
    this.#clients.add(name);
  }

  ask(request: Message, deadline: number): Promise<Reply> {
    const { clock } = this.#site;
    const name = `${request.src} ${request.body.msg_id}`;
    const line = this.#lineOf(request);
    this.#ends.onSend(line);
    return new Promise((resolve) => {
      if (!this.#deliver(request.src, request.dest, line)) return void clock.after(0, () => resolve('down'));
      const finish = (reply: Reply): void => {
        this.#waiting.delete(name);
        cancel();
        resolve(reply);
      };
      const cancel = clock.after(Math.max(0, deadline - clock.now()), () => finish('timeout'));
      this.#waiting.set(name, finish);
    });
  }

  /** Handles a line from a node or a service. Its `src` may be a client whose request the node is forwarding. */
  take(from: string, line: string): void {
    if (this.#isClosed || line.trim() === '') return;
    const problem = this.#route(from, line);
    if (problem !== null) this.#ends.onProtocolError(from, problem);
  }

  #route(from: string, line: string): string | null {
    if (Buffer.byteLength(line) > FRAME_BYTES_MAX) return `wrote a line of more than ${FRAME_BYTES_MAX} bytes`;
    const message = parseMessage(line);
    if (typeof message === 'string') return message;
    const { src, dest, body } = message;
    const { nodes } = this.#site;
    const isKnown = (name: string): boolean => nodes.includes(name) || this.#clients.has(name);
    this.#ends.onSend(line);
    if (this.#clients.has(dest)) {
      this.#ends.onReceive(line);
      // A reply with no pending request is late or a duplicate.
      this.#waiting.get(`${dest} ${body.in_reply_to}`)?.(body);
      const isUnaddressed = body.in_reply_to == null && String(body.type).endsWith('_ok');
      return isUnaddressed ? `sent a reply without "in_reply_to": ${excerpt(line)}` : null;
    }
    const [direction, name] = this.#services.has(dest) ? ['from', src] : ['to', dest];
    if (!isKnown(name))
      return `sent a message ${direction} "${excerpt(name)}", which does not exist; the nodes are ${nodes[0]} to ${nodes.at(-1)}, and the services ${[...this.#services.keys()].join(', ')}`;
    if (this.#delayedBytes > DELAYED_BYTES_MAX) return 'flooded the network: do the nodes pass messages on for ever?';
    if (nodes.includes(from) && nodes.includes(dest)) {
      if (from !== dest) this.sentBetweenNodes++;
      this.#ends.onSendToPeer(from);
    }
    this.#send(this.#link(from, dest), encodeFrame(line));
    return null;
  }

  #send(link: Link, frame: Buffer): void {
    const { clock } = this.#site;
    const { latency = 0, 'latency-dist': distribution = 'constant' } = this.#options;
    const delayNs = Math.round(latency * MS * LATENCIES[distribution](this.#draw(this.sent++) / 2 ** 32));
    const sentAt = clock.now();
    const offer = (): void => {
      this.#delayedBytes -= frame.length + TIMER_BYTES;
      if (this.#isClosed) return;
      link.offer(frame, 1, clock.now(), sentAt);
      this.#wake(link);
    };
    this.#delayedBytes += frame.length + TIMER_BYTES;
    if (delayNs === 0) queueMicrotask(offer);
    else setTimeout(offer, delayNs / MS).unref();
  }

  #wake(link: Link): void {
    const { clock } = this.#site;
    const at = link.nextDueAt;
    if (at >= (this.#wakeAt.get(link) ?? Number.POSITIVE_INFINITY)) return;
    this.#wakeAt.set(link, at);
    clock.after(Math.max(MS, at - clock.now()), () => {
      if (this.#isClosed || this.#wakeAt.get(link) !== at) return;
      this.#wakeAt.delete(link);
      link.deliverDue(clock.now());
      this.#wake(link);
    });
  }

  #link(from: string, to: string): Link {
    const deliver = (frame: Buffer): boolean => this.#deliver(from, to, frame.toString('utf8', HEADER_BYTES));
    const link = this.#links.get(`${from}>${to}`) ?? new Link(from, to, this.#site.seed, deliver, this.#journal.add);
    this.#links.set(`${from}>${to}`, link);
    return link;
  }

  #deliver(from: string, to: string, line: string): boolean {
    const service = this.#services.get(to);
    if (service === undefined && !this.#ends.say(to, line, this.#site.nodes.includes(from))) return false;
    this.#ends.onReceive(line);
    if (service === undefined) return true;
    const { src, body } = parseMessage(line) as Message;
    this.take(
      to,
      this.#lineOf({ src: to, dest: src, body: { ...service(src, body), in_reply_to: body.msg_id ?? null } }),
    );
    return true;
  }

  #lineOf(message: Message): string {
    return stringifyExactly({ id: this.#ids++, ...message });
  }
}
