/**
 * Links that carry messages. Every message between two nodes passes through the relay. A node connects once for each
 * peer; for each such link there is one onward connection to the receiver. The relay parses payloads only while a
 * message filter is active.
 */

import { once } from 'node:events';
import net from 'node:net';
import { MS } from '../../../../history/time-units.ts';
import { type FilterCounts, type FirstMatch, type MessageFilter, MessageFilters } from '../../../message-filters.ts';
import { allLinks, type LinkCounts, type NodeId, type RuledLink } from '../../../world.ts';
import { createTrialClock } from '../../trial-clock.ts';
import type { Addresses, NetworkBackend, NetworkConfig } from '../control.ts';
import { encodeFrame, FrameSplitter, frameEnd, parseFrame } from './frames.ts';
import { type Hello, parseHello } from './hello.ts';
import { MessageJournal } from './journal.ts';
import { LinkQueue } from './link-queue.ts';

/** Delay before reconnecting to a running node. */
const RETRY_MS = 10;
/** Messages to a node are dropped once it has this many unread bytes, as can happen while it is paused. */
const BACKLOG_BYTES_MAX = 16 * 1024 * 1024;

/** One direction of one link, with its connection from the sender and its connection to the receiver. */
class RelayRoute {
  readonly queue: LinkQueue;
  readonly #hello: Buffer;
  #source: net.Socket | null = null;
  #target: net.Socket | null = null;
  #port: number | null = null;

  constructor(
    from: NodeId,
    to: NodeId,
    { seed, token }: NetworkConfig,
    journal: MessageJournal,
    filters: MessageFilters,
  ) {
    this.#hello = encodeFrame(JSON.stringify({ hello: 'peer', token, from, to } satisfies Hello));
    this.queue = new LinkQueue(from, to, seed, (frame) => this.#deliver(frame), journal.add, filters);
  }

  /** Where the receiver listens, or null while it is down. */
  setPort(port: number | null): void {
    this.#port = port;
    this.#target?.destroy();
    this.#target = null;
    this.connect();
  }

  /** Connects to the receiver, unless it is already connected, the link is cut or the receiver is down. */
  connect(): void {
    if (this.#target !== null || this.#port === null || this.queue.link.rule.cut) return;
    const target = net.connect({ host: '127.0.0.1', port: this.#port, noDelay: true });
    this.#target = target;
    target.write(this.#hello);
    target.resume();
    target.on('error', () => {});
    target.on('close', () => {
      if (this.#target !== target) return;
      this.#target = null;
      setTimeout(() => this.connect(), RETRY_MS);
    });
  }

  attach(source: net.Socket): void {
    this.#source?.destroy();
    this.#source = source;
  }

  /** Closes both connections. */
  close(): void {
    const target = this.#target;
    this.#target = null;
    target?.destroy();
    this.#source?.destroy();
    this.#source = null;
  }

  #deliver(frame: Buffer): boolean {
    const target = this.#target;
    if (target === null || target.writableLength > BACKLOG_BYTES_MAX) return false;
    // Frames that are delivered together take one system call.
    if (!target.writableCorked) {
      target.cork();
      process.nextTick(() => target.uncork());
    }
    target.write(frame);
    return true;
  }
}

export class Relay implements NetworkBackend {
  readonly #journal: MessageJournal;
  readonly #token: string;
  readonly #now: () => number;
  readonly #routes = new Map<string, RelayRoute>();
  readonly #filters = new MessageFilters();
  readonly #filterRemovers = new Map<number, (now: number) => FilterCounts>();
  /** Fires when the next queued message is due. */
  #timer: NodeJS.Timeout | undefined;
  #timerAt = Number.POSITIVE_INFINITY;

  constructor(config: NetworkConfig) {
    this.#journal = new MessageJournal(config.directory);
    this.#token = config.token;
    this.#now = createTrialClock(config.origin).now;
    for (const { from, to } of allLinks(config.nodes))
      this.#routes.set(`${from}>${to}`, new RelayRoute(from, to, config, this.#journal, this.#filters));
  }

  async listen(): Promise<Addresses> {
    const listener = net.createServer({ noDelay: true }, (socket) => this.#accept(socket));
    await once(listener.listen(0, '127.0.0.1'), 'listening');
    return { relayPort: (listener.address() as net.AddressInfo).port, nodes: {} };
  }

  setPort(node: NodeId, port: number | null): void {
    // A trial may end right after a node goes down, or after it has asked for the counts.
    this.#journal.flush();
    for (const route of this.#routes.values()) if (route.queue.link.to === node) route.setPort(port);
  }

  setRules(rules: readonly RuledLink[]): void {
    for (const { from, to, rule } of rules) {
      const route = this.#routes.get(`${from}>${to}`);
      route?.queue.setRule(rule, this.#now());
      if (rule.cut) route?.close();
      else route?.connect();
    }
  }

  addFilter(filterId: number, filter: MessageFilter, onFirstMatch: (match: FirstMatch) => void): void {
    this.#filterRemovers.set(filterId, this.#filters.add(filter, onFirstMatch));
  }

  removeFilter(filterId: number): FilterCounts | undefined {
    const counts = this.#filterRemovers.get(filterId)?.(this.#now());
    this.#filterRemovers.delete(filterId);
    return counts;
  }

  counts(): readonly LinkCounts[] {
    this.#journal.flush();
    return [...this.#routes.values()].map((route) => route.queue.link.counts());
  }

  #accept(socket: net.Socket): void {
    const splitter = new FrameSplitter();
    let route: RelayRoute | undefined;
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => {
      try {
        let frames = splitter.push(chunk);
        if (frames === null) return;
        if (route === undefined) {
          const hello = parseHello(parseFrame(frames, 0, frameEnd(frames, 0)), this.#token);
          if (hello?.hello === 'link') route = this.#routes.get(`${hello.from}>${hello.to}`);
          frames = frames.subarray(frameEnd(frames, 0));
          // A cut link refuses connections. Frames already sent on this one count as dropped, which shows that the cut
          // took effect.
          if (route === undefined || route.queue.link.rule.cut) socket.destroy();
          else route.attach(socket);
        }
        if (route === undefined || frames.length === 0) return;
        route.queue.offer(frames, this.#now());
        this.#wakeAt(route.queue.nextDueAt);
      } catch {
        socket.destroy();
      }
    });
  }

  #wakeAt(at: number): void {
    if (at >= this.#timerAt) return;
    clearTimeout(this.#timer);
    this.#timerAt = at;
    this.#timer = setTimeout(() => this.#deliverDue(), Math.max(1, Math.ceil((at - this.#now()) / MS)));
  }

  #deliverDue(): void {
    this.#timerAt = Number.POSITIVE_INFINITY;
    const now = this.#now();
    for (const route of this.#routes.values()) {
      route.queue.deliverDue(now);
      this.#wakeAt(route.queue.nextDueAt);
    }
  }
}
