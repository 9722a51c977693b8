/**
 * One direction of one connection: takes bytes from a socket and writes them to another one, when the rule of the link
 * lets them pass.
 */

import type { Socket } from 'node:net';
import { MS } from '../../../../history/time-units.ts';
import type { ByteLink } from '../../../byte-link.ts';

/** When this many bytes are queued, the sender has to wait, as it would with a full TCP window. */
const HELD_BYTES_MAX = 1024 * 1024;

/** A close or reset is queued like data, so it does not cross a blocked link. */
type Piece = Buffer | 'end' | 'reset';

let streams = 0;

export class ByteStream {
  /** Null for client traffic, which is never held back. */
  link: ByteLink | null;
  readonly #number = streams++;
  readonly #source: Socket;
  readonly #target: Socket;
  readonly #now: () => number;
  readonly #held: { readonly piece: Piece; readonly arrivesAt: number }[] = [];
  #heldBytes = 0;
  #connected = false;
  #lastArrival = 0;
  #timer: NodeJS.Timeout | null = null;

  constructor(source: Socket, target: Socket, link: ByteLink | null, now: () => number) {
    this.#source = source;
    this.#target = target;
    this.link = link;
    this.#now = now;
    source.on('data', (bytes: Buffer) => this.#take(bytes));
    source.on('end', () => this.#take('end'));
    source.on('error', () => this.#take('reset'));
    target.on('drain', () => this.#regulate());
  }

  /** Called once the target is writable. */
  connected(): void {
    this.#connected = true;
    this.release();
  }

  /** Called after a rule change: delivers all held data in order, unless the link is still blocked. */
  release(): void {
    if (this.#blocked()) {
      this.#disarm();
      this.#regulate();
      return;
    }
    this.#deliverUntil(Number.POSITIVE_INFINITY);
    this.#lastArrival = 0;
  }

  #blocked(): boolean {
    return !this.#connected || (this.link?.blocked ?? false);
  }

  #take(piece: Piece): void {
    const { link } = this;
    const bytes = typeof piece === 'string' ? 0 : piece.length;
    const now = link === null ? 0 : this.#now();
    const arrivesAt = Math.max(this.#lastArrival, link?.scheduleArrival(bytes, now, this.#number) ?? 0);
    if (bytes > 0) link?.countSent(arrivesAt > now);
    this.#lastArrival = arrivesAt;
    if (!this.#blocked() && this.#held.length === 0 && arrivesAt <= now) this.#deliver(piece);
    else {
      this.#held.push({ piece, arrivesAt });
      this.#heldBytes += bytes;
      this.#arm();
    }
    this.#regulate();
  }

  #deliverUntil(time: number): void {
    while (this.#held.length > 0 && (this.#held[0]?.arrivesAt ?? 0) <= time) {
      const { piece } = this.#held.shift() as { piece: Piece };
      if (typeof piece !== 'string') this.#heldBytes -= piece.length;
      this.#deliver(piece);
    }
    this.#disarm();
    this.#arm();
    this.#regulate();
  }

  #deliver(piece: Piece): void {
    if (piece === 'reset') this.#target.resetAndDestroy();
    else if (piece === 'end') this.#target.end();
    else if (this.#target.writable) {
      this.#target.write(piece);
      if (this.link !== null) this.link.delivered++;
    }
  }

  #regulate(): void {
    if (this.#heldBytes >= HELD_BYTES_MAX || this.#target.writableNeedDrain) this.#source.pause();
    else this.#source.resume();
  }

  #arm(): void {
    const [first] = this.#held;
    if (first === undefined || this.#timer !== null || this.#blocked()) return;
    const waitMs = Math.ceil((first.arrivesAt - this.#now()) / MS);
    this.#timer = setTimeout(() => this.#deliverUntil(this.#now()), Math.max(0, waitMs));
  }

  #disarm(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }
}
