/**
 * The links between Maelstrom nodes on real processes. Their lines pass through this process anyway, so 25 nodes need
 * no 600 connections.
 */

import { MS } from '../../../history/time-units.ts';
import { encodeFrame, HEADER_BYTES } from '../../../world/processes/network/messages/frames.ts';
import { MessageJournal } from '../../../world/processes/network/messages/journal.ts';
import { MessageLink } from '../../../world/processes/network/messages/link.ts';
import type { Testbed } from '../../../world/processes/testbed.ts';
import { allLinks, type Links } from '../../../world/world.ts';
import type { Parcel, Transport } from '../router.ts';

/** Limits the memory that latency takes when nodes answer every message with several. */
const DELAYED_BYTES_MAX = 256 * 1024 * 1024;
const TIMER_BYTES = 500;
const LOOK_EVERY_MS = 50;
const STALL_MS = 500;

type Deliver = (from: string, to: string, line: string) => boolean;

export class ProcessLinks implements Transport {
  stalledNs = 0;
  readonly #site: Testbed;
  readonly #deliver: Deliver;
  readonly #journal: MessageJournal;
  readonly #links = new Map<string, MessageLink>();
  /** When each link that holds messages will be looked at again. */
  readonly #wakeAt = new Map<MessageLink, number>();
  #delayedBytes = 0;
  #isClosed = false;

  constructor(site: Testbed, deliver: Deliver) {
    this.#site = site;
    this.#deliver = deliver;
    this.#journal = new MessageJournal(site.directory);
    this.#measureStalls();
  }

  get isEmpty(): boolean {
    return this.#delayedBytes === 0;
  }

  get isFlooded(): boolean {
    return this.#delayedBytes > DELAYED_BYTES_MAX;
  }

  readonly abilities = ['delay', 'messages'] as const;

  readonly set: Links['set'] = (rules, done) => {
    for (const { from, to, rule } of rules) this.#link(from, to).setRule(rule, this.#site.clock.now());
    setImmediate(done);
  };

  readonly counts: NonNullable<Links['counts']> = (done) => {
    const counts = allLinks(this.#site.nodes).map(({ from, to }) => this.#link(from, to).counts());
    setImmediate(done, counts);
  };

  close(): void {
    this.#isClosed = true;
    this.#journal.flush();
  }

  crossToClient(arrive: () => void): void {
    arrive();
  }

  carry({ from, message, line, sentAt }: Parcel, delayNs: number): void {
    const link = this.#link(from, message.dest);
    const frame = encodeFrame(line);
    const offer = (): void => {
      this.#delayedBytes -= frame.length + TIMER_BYTES;
      if (this.#isClosed) return;
      link.offer(frame, 1, this.#site.clock.now(), sentAt);
      this.#wake(link);
    };
    this.#delayedBytes += frame.length + TIMER_BYTES;
    if (delayNs === 0) queueMicrotask(offer);
    else setTimeout(offer, delayNs / MS).unref();
  }

  #measureStalls(): void {
    const { clock } = this.#site;
    const dueAt = clock.now() + LOOK_EVERY_MS * MS;
    setTimeout(() => {
      const lateNs = clock.now() - dueAt;
      if (lateNs > STALL_MS * MS) this.stalledNs += lateNs;
      if (!this.#isClosed) this.#measureStalls();
    }, LOOK_EVERY_MS).unref();
  }

  #wake(link: MessageLink): void {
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

  #link(from: string, to: string): MessageLink {
    const deliver = (frame: Buffer): boolean => this.#deliver(from, to, frame.toString('utf8', HEADER_BYTES));
    const link =
      this.#links.get(`${from}>${to}`) ?? new MessageLink(from, to, this.#site.seed, deliver, this.#journal.add);
    this.#links.set(`${from}>${to}`, link);
    return link;
  }
}
