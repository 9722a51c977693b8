/**
 * One direction of one link between two nodes: decides for every message whether it arrives, how often and when. It
 * uses no sockets or timers: the network process supplies the time and performs the deliveries, so every rule can be
 * tested on virtual time.
 *
 * Random draws are keyed by (seed, link, message number), so traffic on other links does not affect them.
 */

import { countLeading } from '../../../../history/lists.ts';
import { chance, type Draw, draws } from '../../../../runtime/draw.ts';
import { MessageFilters } from '../../../message-filters.ts';
import { CLEAR_LINK, isSameLinkRule, type LinkCounts, type LinkRule, type NodeId } from '../../../world.ts';
import { forEachFrame, HEADER_BYTES } from './frames.ts';
import { parseFrame } from './parse-frame.ts';

/** Maximum number of messages queued on a link; further ones are dropped and counted. */
export const QUEUE_FRAMES_MAX = 20_000;
export const QUEUE_BYTES_MAX = 16 * 1024 * 1024;
/**
 * A reordered message is held back at least this long, even on a link without delay: a shorter hold would not let
 * another message overtake it, since the timers of the network process are no finer than a millisecond.
 */
export const REORDER_HOLD_MIN_NS = 2_000_000;

/** Hands complete frames to the receiving node; false if the node is unavailable. */
export type Deliver = (frames: Buffer, count: number) => boolean;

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

type SentMessage = Pick<MessageOutcome, 'number' | 'frame' | 'sentAt'>;

interface QueuedMessage extends SentMessage {
  readonly dueAt: number;
}

/** The keys of the random draws for one message. */
const LOSS = 0;
const DUPLICATE = 1;
const REORDER = 2;
const JITTER = 3;
const HOLD = 4;

export class MessageLink {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly #draw: Draw;
  readonly #deliver: Deliver;
  readonly #observe: ((outcome: MessageOutcome) => void) | undefined;
  readonly #filters: MessageFilters;
  #rule: LinkRule = CLEAR_LINK;
  #isPassThrough = true;
  /** In the order in which they are due; those that are due together, in the order of sending. */
  readonly #queue: QueuedMessage[] = [];
  #queuedBytes = 0;
  /** Due time of the last message that was not reordered. */
  #lastDueAt = 0;
  /** Under a bandwidth limit, when all messages sent so far have been transmitted. */
  #freeAt = 0;
  #highestArrived = -1;
  readonly #counts = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, reordered: 0 };

  constructor(
    from: NodeId,
    to: NodeId,
    seed: number,
    deliver: Deliver,
    observe?: (outcome: MessageOutcome) => void,
    filters = new MessageFilters(),
  ) {
    this.#filters = filters;
    this.#observe = observe;
    this.from = from;
    this.to = to;
    this.#draw = draws(seed, `network ${from}>${to}`);
    this.#deliver = deliver;
  }

  get rule(): LinkRule {
    return this.#rule;
  }

  /** When the next held message is due; Infinity if none is held. */
  get nextDueAt(): number {
    return this.#queue[0]?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Message counts since the start. `dropped` counts messages discarded by a rule or a full queue; a message whose
   * receiver was down is neither delivered nor dropped. Each copy of a duplicated message is delivered separately.
   */
  counts(): LinkCounts {
    return { from: this.from, to: this.to, ...this.#counts };
  }

  /** A batch of complete frames arrived from the sender at time `now`. */
  offer(batch: Buffer, count: number, now: number, sentAt = now): void {
    let number = this.#counts.sent;
    const forEachMessage = (handle: (sent: SentMessage) => void): void =>
      forEachFrame(batch, (start, end) => handle({ number: number++, frame: batch.subarray(start, end), sentAt }));
    this.#counts.sent += count;
    if (this.#rule.drop || this.#rule.cut) {
      forEachMessage((sent) => this.#drop(sent, now, 'cut'));
    } else if (this.#isPassThrough && this.#queue.length === 0 && this.#filters.isEmpty) {
      this.#highestArrived = this.#counts.sent - 1;
      const isDelivered = this.#deliver(batch, count);
      forEachMessage((sent) => this.#arrive(sent, now, isDelivered));
    } else {
      forEachMessage((sent) => this.#schedule(sent, now));
      this.deliverDue(now);
    }
  }

  /**
   * Applies a rule. Messages queued under the old rule are dropped if the link is now blocked, and otherwise delivered
   * at once in their scheduled order, so that healing does not wait for a throttled queue.
   */
  setRule(rule: LinkRule, now: number): void {
    if (isSameLinkRule(rule, this.#rule)) return;
    this.#rule = rule;
    this.#isPassThrough = isSameLinkRule({ ...rule, drop: false, cut: false }, CLEAR_LINK);
    if (rule.drop || rule.cut) {
      for (const held of this.#queue) this.#drop(held, now, 'cut');
      this.#queue.length = 0;
      this.#queuedBytes = 0;
    } else {
      this.deliverDue(now, Number.POSITIVE_INFINITY);
    }
    this.#lastDueAt = now;
    this.#freeAt = now;
  }

  /** Delivers every held message that is due by `until`. */
  deliverDue(now: number, until = now): void {
    while (this.#queue.length > 0 && this.nextDueAt <= until) {
      const held = this.#queue.shift() as QueuedMessage;
      this.#queuedBytes -= held.frame.length;
      if (held.number < this.#highestArrived) this.#counts.reordered++;
      else this.#highestArrived = held.number;
      this.#deliverUnlessFiltered(held, now);
    }
  }

  #deliverUnlessFiltered(sent: SentMessage, now: number): void {
    const isIntercepted =
      !this.#filters.isEmpty &&
      this.#filters.intercept(parseFrame(sent.frame.toString('utf8', HEADER_BYTES)).type, now, {
        lose: () => this.#report(sent, now, 'dropped'),
        release: (at) => {
          if (this.#rule.drop || this.#rule.cut) this.#drop(sent, at, 'cut');
          else this.#deliverUnlessFiltered(sent, at);
        },
      });
    if (!isIntercepted) this.#arrive(sent, now, this.#deliver(sent.frame, 1));
  }

  #arrive(sent: SentMessage, at: number, isDelivered: boolean): void {
    if (isDelivered) this.#counts.delivered++;
    this.#report(sent, at, isDelivered ? null : `${this.to} is not receiving`);
  }

  #drop(sent: SentMessage, at: number, loss: string): void {
    this.#counts.dropped++;
    this.#report(sent, at, loss);
  }

  #report({ number, frame, sentAt }: SentMessage, at: number, loss: string | null): void {
    this.#observe?.({ from: this.from, to: this.to, number, frame, sentAt, at, loss });
  }

  #schedule(sent: SentMessage, now: number): void {
    const { number, frame, sentAt } = sent;
    const rule = this.#rule;
    if (chance(this.#draw(number, LOSS), rule.lossPpm)) {
      this.#drop(sent, now, 'lost');
      return;
    }
    const isDuplicated = chance(this.#draw(number, DUPLICATE), rule.duplicatePpm);
    if (isDuplicated) this.#counts.duplicated++;
    for (let copy = 0; copy <= (isDuplicated ? 1 : 0); copy++) {
      if (this.#queue.length >= QUEUE_FRAMES_MAX || this.#queuedBytes + frame.length > QUEUE_BYTES_MAX) {
        this.#drop(sent, now, 'link-full');
        return;
      }
      let dueAt = now;
      if (rule.bytesPerSecond > 0) {
        this.#freeAt = Math.max(now, this.#freeAt) + Math.ceil((frame.length * 1e9) / rule.bytesPerSecond);
        dueAt = this.#freeAt;
      }
      dueAt += rule.delayNs + scaleDraw(rule.jitterNs, this.#draw(number, JITTER, copy));
      if (chance(this.#draw(number, REORDER, copy), rule.reorderPpm)) {
        const hold = rule.delayNs + scaleDraw(rule.jitterNs, this.#draw(number, HOLD, copy));
        dueAt += Math.max(hold, REORDER_HOLD_MIN_NS);
      } else {
        dueAt = Math.max(dueAt, this.#lastDueAt);
        this.#lastDueAt = dueAt;
      }
      if (dueAt > now && copy === 0) this.#counts.delayed++;
      const index = countLeading(this.#queue, (held) => held.dueAt <= dueAt);
      this.#queue.splice(index, 0, { dueAt, number, frame, sentAt });
      this.#queuedBytes += frame.length;
    }
  }
}

/** Maps a 32-bit draw to 0..max inclusive, even if max exceeds 32 bits. */
function scaleDraw(max: number, drawn: number): number {
  return Math.floor((drawn / 2 ** 32) * (max + 1));
}
