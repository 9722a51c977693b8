/**
 * One direction of a proxied TCP connection between nodes. It copies bytes from one socket to another, and queues them
 * while a network fault blocks or delays their link.
 */

import type { Socket } from 'node:net';
import { MS } from '../../../../history/time-units.ts';
import type { ByteLink } from '../../../byte-link.ts';
import type { LinkRule } from '../../../world.ts';

/** When this many bytes are queued, the sender has to wait, as it would with a full TCP window. */
const HELD_BYTES_MAX = 1024 * 1024;

/** A close or reset is queued like data, so it does not cross a blocked link. */
type Segment = Buffer | 'end' | 'reset';

let nextStreamId = 0;

export class ByteStream {
  /** Null for client traffic, which is never held back. */
  link: ByteLink | null;
  readonly #id = nextStreamId++;
  readonly #source: Socket;
  readonly #target: Socket;
  readonly #now: () => number;
  readonly #held: { readonly piece: Segment; readonly sentAt: number; arrivesAt: number }[] = [];
  #heldBytes = 0;
  #connected = false;
  #lastArrival = 0;
  /** The link's rule at the last release. */
  #releasedUnder: LinkRule | undefined;
  #timer: NodeJS.Timeout | null = null;

  constructor(source: Socket, target: Socket, link: ByteLink | null, now: () => number) {
    this.#source = source;
    this.#target = target;
    this.link = link;
    this.#now = now;
    source.on('data', (bytes: Buffer) => this.#receive(bytes));
    source.on('end', () => this.#receive('end'));
    source.on('error', () => this.#receive('reset'));
    target.on('drain', () => this.#applyBackpressure());
  }

  /** Called once the target is writable. */
  onConnected(): void {
    this.#connected = true;
    this.release();
  }

  /** Called after a rule change: delivers all held data in order, unless the link is still blocked. */
  release(): void {
    if (this.#isBlocked()) {
      this.#stopTimer();
      this.#applyBackpressure();
      return;
    }
    const rule = this.link?.rule;
    // A change in the other direction must not start the backlog's delays anew.
    if (rule?.backlogSpeedup !== undefined && rule === this.#releasedUnder) return;
    this.#releasedUnder = rule;
    const now = this.#held.length > 0 ? this.#now() : 0;
    for (const held of this.#held) held.arrivesAt = now + (this.link?.backlogDelayNs(now - held.sentAt) ?? 0);
    this.#deliverUntil(now);
    this.#lastArrival = 0;
  }

  #isBlocked(): boolean {
    return !this.#connected || (this.link?.blocked ?? false);
  }

  #receive(piece: Segment): void {
    const { link } = this;
    const bytes = typeof piece === 'string' ? 0 : piece.length;
    const now = link === null ? 0 : this.#now();
    const arrivesAt = Math.max(this.#lastArrival, link?.scheduleArrival(bytes, now, this.#id) ?? 0);
    if (bytes > 0) link?.countSent(arrivesAt > now);
    this.#lastArrival = arrivesAt;
    if (!this.#isBlocked() && this.#held.length === 0 && arrivesAt <= now) this.#deliver(piece);
    else {
      this.#held.push({ piece, sentAt: now, arrivesAt });
      this.#heldBytes += bytes;
      this.#startTimer();
    }
    this.#applyBackpressure();
  }

  #deliverUntil(time: number): void {
    while (this.#held.length > 0 && (this.#held[0]?.arrivesAt ?? 0) <= time) {
      const { piece } = this.#held.shift() as { piece: Segment };
      if (typeof piece !== 'string') this.#heldBytes -= piece.length;
      this.#deliver(piece);
    }
    this.#stopTimer();
    this.#startTimer();
    this.#applyBackpressure();
  }

  #deliver(piece: Segment): void {
    if (piece === 'reset') this.#target.resetAndDestroy();
    else if (piece === 'end') this.#target.end();
    else if (this.#target.writable) {
      this.#target.write(piece);
      if (this.link !== null) this.link.delivered++;
    }
  }

  #applyBackpressure(): void {
    if (this.#heldBytes >= HELD_BYTES_MAX || this.#target.writableNeedDrain) this.#source.pause();
    else this.#source.resume();
  }

  #startTimer(): void {
    const [first] = this.#held;
    if (first === undefined || this.#timer !== null || this.#isBlocked()) return;
    const waitMs = Math.ceil((first.arrivesAt - this.#now()) / MS);
    this.#timer = setTimeout(() => this.#deliverUntil(this.#now()), Math.max(0, waitMs));
  }

  #stopTimer(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }
}
