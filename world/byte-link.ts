/**
 * One direction of a link that carries opaque bytes: its current rule and its traffic counters. It counts chunks as
 * they are read, because message boundaries are unknown. Bytes can't be lost, duplicated or reordered without breaking
 * the connection, so those parts of a rule are ignored.
 */

import { type Draw, draws } from '../seed/draw.ts';
import { CLEAR_LINK, type DirectedLink, type LinkCounts, type LinkRule, type NodeId } from './world.ts';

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
  /** When the throttled line is free again. */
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
   * The arrival time of bytes sent now. A connection keeps its jitter for a while. Drawn for each chunk, it would be
   * near the maximum on every busy connection, since chunks stay in order, and no connection would overtake another.
   */
  arrival(bytes: number, now: number, connection = 0): number {
    const { delayNs, jitterNs, bytesPerSecond } = this.rule;
    let at = now;
    if (bytesPerSecond > 0) {
      this.#freeAt = Math.max(now, this.#freeAt) + Math.ceil((bytes * 1e9) / bytesPerSecond);
      at = this.#freeAt;
    }
    if (jitterNs === 0) return at + delayNs;
    const period = Math.floor(now / (JITTERS_PER_PERIOD * jitterNs + 1));
    return at + delayNs + Math.floor((this.#draw(connection, period) / 2 ** 32) * (jitterNs + 1));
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
