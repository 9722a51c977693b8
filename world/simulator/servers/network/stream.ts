/** One direction of a connection. What cannot pass waits in order, for as long as its sender would send it again. */

import type { Clock } from '../../../world.ts';
import { Alarm } from './alarm.ts';
import type { Route } from './routes.ts';

export type Signal = 'established' | 'end' | 'reset';
export type Piece = Buffer | Signal;
export type Obstacle = 'route' | 'window';

export interface StreamEnds {
  hasWindow(): boolean;
  arrive(piece: Piece): void;
  /** Tells the sender what holds up its next piece, or that one has passed. */
  heldBy(obstacle: Obstacle | null): void;
}

/** A piece arrives whole if the window is open at all. */
const PIECE_BYTES_MAX = 65536;
/** Writes this close to each other usually arrive together. */
const BURST_NS = 20_000;

export class Stream {
  readonly route: Route;
  readonly #clock: Clock;
  readonly #ends: StreamEnds;
  readonly #alarm: Alarm;
  /** `earliest` is the arrival without the link's rule. */
  #queue: { readonly piece: Piece; readonly earliest: number; arrivesAt: number }[] = [];
  #writes = 0;
  #lastSentAt = 0;
  #expectsMore = false;
  #isAbandoned = false;

  constructor(clock: Clock, route: Route, ends: StreamEnds) {
    this.route = route;
    this.#clock = clock;
    this.#ends = ends;
    this.#alarm = new Alarm(clock, () => this.#deliver());
  }

  get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  signal(signal: Signal, atNs: number): void {
    const earliest = this.#arrivalOfWrite(atNs);
    // As on processes, a slow link does not slow down the handshake.
    this.#add(signal, earliest, signal === 'established' ? 0 : this.#delayOf(0, atNs));
  }

  write(bytes: Buffer, atNs: number, expectsMore: boolean): void {
    const earliest = this.#arrivalOfWrite(atNs);
    const first = this.route.firstPart(this.#writes, bytes.length);
    this.#expectsMore = expectsMore;
    this.#addBytes(bytes.subarray(0, first), atNs, earliest);
    if (first < bytes.length) this.#addBytes(bytes.subarray(first), atNs, this.route.arrival(earliest, this.#writes));
  }

  /** The sender has forgotten the connection. What is on its way still arrives, unless it meets an obstacle. */
  abandon(): void {
    this.#isAbandoned = true;
    if (!this.#alarm.isSet || this.route.isBlocked()) this.#dropUnsent();
  }

  /** As on processes, a new rule ends the delays of the old one. */
  ruleChanged(): void {
    for (const queued of this.#queue) queued.arrivesAt = queued.earliest;
    this.#alarm.clear();
    this.resume();
  }

  /** Call this when an obstacle may have gone. */
  resume(): void {
    if (!this.isEmpty && !this.#alarm.isSet) this.#alarm.set(this.route.arrival(this.#clock.now(), this.#writes));
  }

  #arrivalOfWrite(atNs: number): number {
    const write = ++this.#writes;
    const previous = this.#queue.at(-1)?.earliest ?? 0;
    const isClose = previous > atNs && (this.#expectsMore || atNs - this.#lastSentAt <= BURST_NS);
    this.#lastSentAt = atNs;
    if (!isClose) return this.route.arrival(atNs, write);
    if (this.#expectsMore || !this.route.travelsAlone(write)) return previous;
    return Math.max(previous + 1, this.route.arrival(atNs, write));
  }

  #delayOf(bytes: number, atNs: number): number {
    return (this.route.link?.scheduleArrival(bytes, atNs, this.route.key) ?? atNs) - atNs;
  }

  #addBytes(bytes: Buffer, atNs: number, earliest: number): void {
    for (let at = 0; at < bytes.length; at += PIECE_BYTES_MAX) {
      const piece = bytes.subarray(at, at + PIECE_BYTES_MAX);
      const delayNs = this.#delayOf(piece.length, atNs);
      this.route.link?.countSent(delayNs > 0);
      this.#add(piece, earliest, delayNs);
    }
  }

  #add(piece: Piece, earliest: number, delayNs: number): void {
    if (this.isEmpty) this.#alarm.set(earliest + delayNs);
    this.#queue.push({ piece, earliest, arrivesAt: earliest + delayNs });
  }

  #dropUnsent(): void {
    this.#queue = this.#queue.filter(({ piece }) => piece === 'reset');
  }

  #obstacleTo(piece: Piece): Obstacle | null {
    if (this.route.isBlocked()) return 'route';
    return typeof piece === 'string' || this.#ends.hasWindow() ? null : 'window';
  }

  #deliver(): void {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const { piece, arrivesAt } = next;
      if (arrivesAt > this.#clock.now()) {
        this.#alarm.set(arrivesAt);
        return;
      }
      const obstacle = this.#obstacleTo(piece);
      this.#ends.heldBy(obstacle);
      if (obstacle === null) {
        this.#queue.shift();
        this.#ends.arrive(piece);
      } else if (this.#isAbandoned && piece !== 'reset') this.#dropUnsent();
      else return;
    }
  }
}
