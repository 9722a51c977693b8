/**
 * Tracks the faults currently applied to a simulated world, and when they began. Liveness oracles need this because a
 * cluster must make progress only while a majority is undisturbed.
 */

import { CLEAR_LINK, isSameLinkRule, type LinkRule } from '../world.ts';

export class FaultConditions {
  /** Time of the last change to any node or link. */
  changedAt = 0;
  /** When a paused node last resumed. It then handles its queued events, however old. */
  resumedAt = 0;
  /** A link has been slowed at some point, so messages may be in flight for longer than the base latency. */
  slowed = false;
  /** For each node, when its process, clock or disk was last disturbed. */
  readonly nodeDisturbedAt: number[];
  readonly #nodes: number;
  readonly #linkSince: number[];
  readonly #linkClear: boolean[];
  /** Since when no message filter has been active. Infinity while one is. */
  #unfilteredSince = 0;

  constructor(nodes: number) {
    this.#nodes = nodes;
    this.nodeDisturbedAt = new Array<number>(nodes).fill(0);
    this.#linkSince = new Array<number>(nodes * nodes).fill(0);
    this.#linkClear = new Array<boolean>(nodes * nodes).fill(true);
  }

  /** `until` is the current time, or the time when the fault's effects end. */
  noteNodeChange(node: number, until: number): void {
    this.changedAt = Math.max(this.changedAt, until);
    this.nodeDisturbedAt[node] = Math.max(this.nodeDisturbedAt[node] as number, until);
  }

  noteLinkChange(from: number, to: number, rule: LinkRule, now: number): void {
    this.changedAt = Math.max(this.changedAt, now);
    if (rule.delayNs > 0 || rule.jitterNs > 0 || rule.bytesPerSecond > 0 || rule.reorderPpm > 0) this.slowed = true;
    const link = from * this.#nodes + to;
    const isClear = isSameLinkRule(rule, CLEAR_LINK);
    if (isClear && this.#linkClear[link]) return;
    this.#linkClear[link] = isClear;
    this.#linkSince[link] = now;
  }

  /** A message filter makes every link faulty, because any type may be one that progress depends on. */
  noteFilterChange(isAnyActive: boolean, now: number): void {
    this.changedAt = Math.max(this.changedAt, now);
    this.#unfilteredSince = isAnyActive ? Number.POSITIVE_INFINITY : now;
  }

  /**
   * The time since which the links between two nodes have been healthy in both directions. Infinity if either is faulty
   * now.
   */
  connectedSince(a: number, b: number): number {
    const outbound = a * this.#nodes + b;
    const inbound = b * this.#nodes + a;
    if (!this.#linkClear[outbound] || !this.#linkClear[inbound]) return Number.POSITIVE_INFINITY;
    return Math.max(this.#linkSince[outbound] as number, this.#linkSince[inbound] as number, this.#unfilteredSince);
  }
}
