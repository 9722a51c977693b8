/**
 * One direction of a link that carries opaque bytes: its current rule and its traffic counters. It counts chunks as
 * they are read, because message boundaries are unknown. Bytes can't be lost, duplicated or reordered without breaking
 * the connection, so those parts of a rule are ignored.
 */

import { type Draw, draws } from '../runtime/draw.ts';
import { CLEAR_LINK, type DirectedLink, type LinkCounts, type LinkRule, type NodeId } from './world.ts';

/** A connection keeps one jitter value for a period of this many times the rule's `jitterNs`. */
const JITTERS_PER_PERIOD = 4;

export class ByteLink implements DirectedLink {
  readonly from: NodeId;
  readonly to: NodeId;
  rule: LinkRule = CLEAR_LINK;
  sent = 0;
  delivered = 0;
  dropped = 0;
  delayed = 0;
  readonly #draw: Draw;
  /** Under a bandwidth limit, the time in nanoseconds at which all bytes sent so far have been transmitted. */
  #freeAt = 0;

  constructor(from: NodeId, to: NodeId, seed: number) {
    this.from = from;
    this.to = to;
    this.#draw = draws(seed, `network ${from}>${to}`);
  }

  /** Whether bytes are held back until the rule changes. */
  get blocked(): boolean {
    return this.rule.drop || this.rule.cut;
  }

  /**
   * Reserves bandwidth for bytes that are sent now, and returns their arrival time in nanoseconds.
   *
   * Jitter is drawn once per connection and period. If it were drawn for each chunk, the delay of every busy connection
   * would be near the maximum, since chunks stay in order, and no connection would overtake another.
   */
  scheduleArrival(bytes: number, now: number, connection = 0): number {
    const { delayNs, jitterNs, bytesPerSecond } = this.rule;
    let transmittedAt = now;
    if (bytesPerSecond > 0) {
      this.#freeAt = Math.max(now, this.#freeAt) + Math.ceil((bytes * 1e9) / bytesPerSecond);
      transmittedAt = this.#freeAt;
    }
    if (jitterNs === 0) return transmittedAt + delayNs;
    const period = Math.floor(now / (JITTERS_PER_PERIOD * jitterNs + 1));
    return transmittedAt + delayNs + Math.floor((this.#draw(connection, period) / 2 ** 32) * (jitterNs + 1));
  }

  /** When the rule has just changed: how much longer data must wait that was written so long ago. */
  backlogDelayNs(ageNs: number): number {
    const { backlogNs = 0, backlogSpeedup } = this.rule;
    return backlogSpeedup === undefined ? 0 : Math.ceil(Math.max(0, backlogNs - ageNs) / backlogSpeedup);
  }

  countSent(isDelayed: boolean): void {
    this.sent++;
    if (this.blocked) this.dropped++;
    else if (isDelayed) this.delayed++;
  }

  setRule(rule: LinkRule): void {
    this.rule = rule;
    this.#freeAt = 0;
  }

  /**
   * `dropped` counts chunks that a partition blocked. They still arrive after it heals, as TCP would retransmit them.
   */
  counts(): LinkCounts {
    const { from, to, sent, delivered, dropped, delayed } = this;
    return { from, to, sent, delivered, dropped, delayed, duplicated: 0, reordered: 0 };
  }
}
