/**
 * One direction of a simulated TCP connection: a FIFO queue of segments with seeded arrival times. Retransmissions are
 * not modelled one by one. A segment that meets a blocked route or a closed window stays at the head of the queue until
 * it can pass, or until its sender abandons the connection.
 */

import type { Clock } from '../../../world.ts';
import { Alarm } from './alarm.ts';
import type { TcpRoute } from './routes.ts';

/** SYN-ACK, FIN and RST. */
export type TcpControlSegment = 'established' | 'end' | 'reset';
export type TcpSegment = Buffer | TcpControlSegment;
export type StreamObstacle = 'route' | 'window';

export interface StreamEnds {
  hasWindow(): boolean;
  onSegment(segment: TcpSegment): void;
  /** Tells the sender what holds up its next segment, or with null that a segment has passed. */
  onObstacle(obstacle: StreamObstacle | null): void;
}

/** A segment arrives whole if the window is open at all. */
const SEGMENT_BYTES_MAX = 65536;
/** Writes this close to each other usually arrive together. */
const BURST_NS = 20_000;

export class TcpStream {
  readonly route: TcpRoute;
  readonly #clock: Clock;
  readonly #ends: StreamEnds;
  readonly #alarm: Alarm;
  /**
   * `earliest` is the arrival time without the delay of the link's rule, which is the fault that the nemesis has set.
   */
  #queue: { readonly segment: TcpSegment; readonly earliest: number; arrivesAt: number }[] = [];
  #writes = 0;
  #lastSentAt = 0;
  /** The last write had MSG_MORE or TCP_CORK, so the next one may join its packet. */
  #expectsMore = false;
  #isAbandoned = false;

  constructor(clock: Clock, route: TcpRoute, ends: StreamEnds) {
    this.route = route;
    this.#clock = clock;
    this.#ends = ends;
    this.#alarm = new Alarm(clock, () => this.#deliver());
  }

  get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  sendControl(control: TcpControlSegment, atNs: number): void {
    const earliest = this.#arrivalOfWrite(atNs);
    // As in trials on real processes, a slow link does not slow down the handshake.
    this.#enqueue(control, earliest, control === 'established' ? 0 : this.#delayOf(0, atNs));
  }

  write(bytes: Buffer, atNs: number, expectsMore: boolean): void {
    const earliest = this.#arrivalOfWrite(atNs);
    const first = this.route.drawFirstPartBytes(this.#writes, bytes.length);
    this.#expectsMore = expectsMore;
    this.#enqueueBytes(bytes.subarray(0, first), atNs, earliest);
    if (first < bytes.length)
      this.#enqueueBytes(bytes.subarray(first), atNs, this.route.drawArrival(earliest, this.#writes));
  }

  /** The sender has forgotten the connection. What is on its way still arrives, unless it meets an obstacle. */
  abandon(): void {
    this.#isAbandoned = true;
    if (!this.#alarm.isSet || this.route.isBlocked()) this.#dropUnsent();
  }

  /** As in trials on real processes, a new rule ends the delays of the old one. */
  onRuleChanged(): void {
    const now = this.#clock.now();
    for (const queued of this.#queue) {
      const delayNs = this.route.link?.backlogDelayNs(now - queued.earliest) ?? 0;
      queued.arrivesAt = Math.max(queued.earliest, now + delayNs);
    }
    this.#alarm.clear();
    this.resume();
  }

  /** Call this when an obstacle may have gone. */
  resume(): void {
    if (!this.isEmpty && !this.#alarm.isSet) this.#alarm.set(this.route.drawArrival(this.#clock.now(), this.#writes));
  }

  #arrivalOfWrite(atNs: number): number {
    const write = ++this.#writes;
    const previous = this.#queue.at(-1)?.earliest ?? 0;
    const isInBurst = previous > atNs && (this.#expectsMore || atNs - this.#lastSentAt <= BURST_NS);
    this.#lastSentAt = atNs;
    if (!isInBurst) return this.route.drawArrival(atNs, write);
    if (this.#expectsMore || !this.route.isSentSeparately(write)) return previous;
    return Math.max(previous + 1, this.route.drawArrival(atNs, write));
  }

  #delayOf(bytes: number, atNs: number): number {
    return (this.route.link?.scheduleArrival(bytes, atNs, this.route.key) ?? atNs) - atNs;
  }

  #enqueueBytes(bytes: Buffer, atNs: number, earliest: number): void {
    for (let offset = 0; offset < bytes.length; offset += SEGMENT_BYTES_MAX) {
      const segment = bytes.subarray(offset, offset + SEGMENT_BYTES_MAX);
      const delayNs = this.#delayOf(segment.length, atNs);
      this.route.link?.countSent(delayNs > 0);
      this.#enqueue(segment, earliest, delayNs);
    }
  }

  #enqueue(segment: TcpSegment, earliest: number, delayNs: number): void {
    if (this.isEmpty) this.#alarm.set(earliest + delayNs);
    this.#queue.push({ segment, earliest, arrivesAt: earliest + delayNs });
  }

  #dropUnsent(): void {
    this.#queue = this.#queue.filter(({ segment }) => segment === 'reset');
  }

  #findObstacle(segment: TcpSegment): StreamObstacle | null {
    if (this.route.isBlocked()) return 'route';
    return typeof segment === 'string' || this.#ends.hasWindow() ? null : 'window';
  }

  #deliver(): void {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const { segment, arrivesAt } = next;
      if (arrivesAt > this.#clock.now()) {
        this.#alarm.set(arrivesAt);
        return;
      }
      const obstacle = this.#findObstacle(segment);
      this.#ends.onObstacle(obstacle);
      if (obstacle === null) {
        this.#queue.shift();
        this.#ends.onSegment(segment);
      } else if (this.#isAbandoned && segment !== 'reset') this.#dropUnsent();
      else return;
    }
  }
}
