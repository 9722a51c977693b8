/**
 * The network between Maelstrom nodes on real processes. Each message waits out its latency, and then passes through an
 * in-memory link that applies the nemesis's faults. The nodes' lines pass through this process anyway, so there are no
 * sockets, of which 25 nodes would need 600.
 */

import { MS } from '../../../history/time-units.ts';
import { MessageFilters } from '../../../world/message-filters.ts';
import { encodeFrame, HEADER_BYTES } from '../../../world/processes/network/messages/frames.ts';
import { MessageJournal } from '../../../world/processes/network/messages/journal.ts';
import { LinkQueue } from '../../../world/processes/network/messages/link-queue.ts';
import type { Testbed } from '../../../world/processes/testbed.ts';
import { allLinks, type Links } from '../../../world/world.ts';
import type { MaelstromTransport, RoutedMessage } from '../router.ts';

/** Limits the memory that latency takes when nodes answer every message with several. */
const DELAYED_BYTES_MAX = 256 * 1024 * 1024;
/** An estimate of the memory that a delayed message's timer takes. */
const TIMER_BYTES = 500;
const STALL_CHECK_INTERVAL_MS = 50;
const STALL_THRESHOLD_MS = 500;

type Deliver = (from: string, to: string, line: string) => boolean;

export class ProcessLinks implements MaelstromTransport {
  stalledNs = 0;
  readonly #testbed: Testbed;
  readonly #deliver: Deliver;
  readonly #journal: MessageJournal;
  readonly #queues = new Map<string, LinkQueue>();
  readonly #filters = new MessageFilters();
  /** For each link that holds messages, when its next delivery is scheduled. */
  readonly #wakeAt = new Map<LinkQueue, number>();
  #delayedBytes = 0;
  #isClosed = false;

  constructor(testbed: Testbed, deliver: Deliver) {
    this.#testbed = testbed;
    this.#deliver = deliver;
    this.#journal = new MessageJournal(testbed.directory);
    this.#measureStalls();
  }

  get isEmpty(): boolean {
    return this.#delayedBytes === 0;
  }

  get isFlooded(): boolean {
    return this.#delayedBytes > DELAYED_BYTES_MAX;
  }

  readonly abilities = ['delay', 'messages', 'message-types'] as const;

  readonly set: Links['set'] = (rules, done) => {
    for (const { from, to, rule } of rules) this.#ensureQueue(from, to).setRule(rule, this.#testbed.clock.now());
    setImmediate(done);
  };

  readonly counts: NonNullable<Links['counts']> = (done) => {
    const counts = allLinks(this.#testbed.nodes).map(({ from, to }) => this.#ensureQueue(from, to).link.counts());
    setImmediate(done, counts);
  };

  readonly addFilter: NonNullable<Links['addFilter']> = (filter, onFirstMatch) => {
    const remove = this.#filters.add(filter, onFirstMatch);
    return (done) => setImmediate(done, remove(this.#testbed.clock.now()));
  };

  close(): void {
    this.#isClosed = true;
    this.#journal.flush();
  }

  afterClientLatency(arrive: () => void): void {
    arrive();
  }

  transmit({ from, message, line, sentAt }: RoutedMessage, delayNs: number): void {
    const queue = this.#ensureQueue(from, message.dest);
    const frame = encodeFrame(line);
    const offer = (): void => {
      this.#delayedBytes -= frame.length + TIMER_BYTES;
      if (this.#isClosed) return;
      queue.offer(frame, this.#testbed.clock.now(), sentAt);
      this.#scheduleDelivery(queue);
    };
    this.#delayedBytes += frame.length + TIMER_BYTES;
    if (delayNs === 0) queueMicrotask(offer);
    else setTimeout(offer, delayNs / MS).unref();
  }

  /** Adds up the long periods in which this process's event loop was blocked, and so delivered no messages. */
  #measureStalls(): void {
    const { clock } = this.#testbed;
    const dueAt = clock.now() + STALL_CHECK_INTERVAL_MS * MS;
    setTimeout(() => {
      const lateNs = clock.now() - dueAt;
      if (lateNs > STALL_THRESHOLD_MS * MS) this.stalledNs += lateNs;
      if (!this.#isClosed) this.#measureStalls();
    }, STALL_CHECK_INTERVAL_MS).unref();
  }

  #scheduleDelivery(queue: LinkQueue): void {
    const { clock } = this.#testbed;
    const dueAt = queue.nextDueAt;
    if (dueAt >= (this.#wakeAt.get(queue) ?? Number.POSITIVE_INFINITY)) return;
    this.#wakeAt.set(queue, dueAt);
    clock.after(Math.max(MS, dueAt - clock.now()), () => {
      if (this.#isClosed || this.#wakeAt.get(queue) !== dueAt) return;
      this.#wakeAt.delete(queue);
      queue.deliverDue(clock.now());
      this.#scheduleDelivery(queue);
    });
  }

  #ensureQueue(from: string, to: string): LinkQueue {
    const deliver = (frame: Buffer): boolean => this.#deliver(from, to, frame.toString('utf8', HEADER_BYTES));
    const { nodes, seed } = this.#testbed;
    // Services are beyond the reach of faults.
    const filters = from !== to && nodes.includes(from) && nodes.includes(to) ? this.#filters : undefined;
    const queue =
      this.#queues.get(`${from}>${to}`) ?? new LinkQueue(from, to, seed, deliver, this.#journal.add, filters);
    this.#queues.set(`${from}>${to}`, queue);
    return queue;
  }
}
