/**
 * Holds the messages of one link between real processes until they are due. A `MessageLink` decides on loss and delay.
 * The caller supplies the time and performs the deliveries, so that the queue can be tested on virtual time.
 */

import { countLeading } from '../../../../history/lists.ts';
import { MessageFilters } from '../../../message-filters.ts';
import { MessageLink } from '../../../message-link.ts';
import { isSameLinkRule, type LinkRule, type NodeId } from '../../../world.ts';
import { forEachFrame, HEADER_BYTES } from './frames.ts';
import { parseFrame } from './parse-frame.ts';

/** Further messages are dropped and counted. */
export const QUEUE_BYTES_MAX = 16 * 1024 * 1024;

/** Hands a frame to the receiving node; false if the node is unavailable. */
export type Deliver = (frame: Buffer) => boolean;

/** What became of one message. */
export interface MessageOutcome {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Number of the message on its link. */
  readonly number: number;
  readonly frame: Buffer;
  readonly sentAt: number;
  /** When it arrived or was lost. */
  readonly at: number;
  /** Why it was lost; null if it arrived. */
  readonly loss: string | null;
}

type SentMessage = Pick<MessageOutcome, 'number' | 'frame' | 'sentAt'> & { readonly connection: number };

export class LinkQueue {
  readonly link: MessageLink<{ readonly type: string; readonly bytes: number }>;
  readonly #deliver: Deliver;
  readonly #observe: ((outcome: MessageOutcome) => void) | undefined;
  readonly #filters: MessageFilters;
  /** In the order in which they are due; those that are due together, in the order of sending. */
  readonly #queue: { readonly dueAt: number; readonly sent: SentMessage }[] = [];
  #queuedBytes = 0;

  constructor(
    from: NodeId,
    to: NodeId,
    seed: number,
    deliver: Deliver,
    observe?: (outcome: MessageOutcome) => void,
    filters = new MessageFilters(),
  ) {
    this.link = new MessageLink(from, to, seed, ({ bytes }) => bytes);
    this.#deliver = deliver;
    this.#observe = observe;
    this.#filters = filters;
  }

  /** When the next held message is due; Infinity if none is held. */
  get nextDueAt(): number {
    return this.#queue[0]?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  /** A batch of complete frames arrived from the sender at time `now`. */
  offer(batch: Buffer, now: number, sentAt = now): void {
    forEachFrame(batch, (start, end) => {
      const { sent: number, connection } = this.link;
      this.#schedule({ number, connection, frame: batch.subarray(start, end), sentAt }, now);
      this.deliverDue(now);
    });
  }

  /**
   * Applies a rule. Messages queued under the old rule are dropped if the link is now blocked, and otherwise delivered
   * at once in their scheduled order, so that healing does not wait for a throttled queue.
   */
  setRule(rule: LinkRule, now: number): void {
    if (isSameLinkRule(rule, this.link.rule)) return;
    this.link.setRule(rule);
    this.deliverDue(now, Number.POSITIVE_INFINITY);
    this.link.lastArrival = 0;
  }

  /** Delivers every held message that is due by `until`. */
  deliverDue(now: number, until = now): void {
    for (const { sent } of this.#queue.splice(
      0,
      countLeading(this.#queue, ({ dueAt }) => dueAt <= until),
    )) {
      this.#queuedBytes -= sent.frame.length;
      this.#arrive(sent, now);
    }
  }

  #schedule(sent: SentMessage, now: number): void {
    const { link } = this;
    const bytes = sent.frame.length;
    if (this.#queue.length > 0 && this.#queuedBytes + bytes > QUEUE_BYTES_MAX) {
      link.sent++;
      link.dropped++;
      this.#report(sent, now, 'link-full');
      return;
    }
    // Only background faults look at the type, so the frame need not be parsed.
    link.decideDelivery(now, null, { type: '', bytes });
    if (link.loss !== null) this.#report(sent, now, link.loss);
    for (const dueAt of [link.firstArrival, link.secondArrival]) {
      if (dueAt < 0) continue;
      const position = countLeading(this.#queue, (held) => held.dueAt <= dueAt);
      this.#queue.splice(position, 0, { dueAt, sent });
      this.#queuedBytes += bytes;
    }
  }

  /** A message whose receiver is down counts as neither delivered nor dropped. */
  #arrive(sent: SentMessage, now: number): void {
    const { link } = this;
    if (!link.onArrival(sent.number, sent.connection)) this.#report(sent, now, 'cut');
    else if (this.#filters.isEmpty || !this.#intercept(sent, now)) {
      const isDelivered = this.#deliver(sent.frame);
      if (isDelivered) link.delivered++;
      this.#report(sent, now, isDelivered ? null : `${link.to} is not receiving`);
    }
  }

  /** Returns true if a filter has taken the message. */
  #intercept(sent: SentMessage, now: number): boolean {
    return this.#filters.intercept(parseFrame(sent.frame.toString('utf8', HEADER_BYTES)).type, now, {
      lose: () => this.#report(sent, now, 'dropped'),
      release: (at) => {
        this.link.inFlight++;
        this.#arrive(sent, at);
      },
    });
  }

  #report({ number, frame, sentAt }: SentMessage, at: number, loss: string | null): void {
    this.#observe?.({ from: this.link.from, to: this.link.to, number, frame, sentAt, at, loss });
  }
}
