/** One sign of life of a node, such as its answers to reads. Times are in milliseconds. */

import type { NodeId } from '../world.ts';

/** A shorter outage may be a busy machine or a garbage collection. */
const OUTAGE_MS_MIN = 500;
/** Where requests also fail without faults, a run of failures counts only if it is less likely than this. */
const CHANCE_MAX = 1e-4;

/** A run of requests of which none has succeeded. */
export interface Outage {
  readonly from: number;
  readonly lengthMs: number;
  readonly failed: number;
  /** Requests that have waited unusually long, and still do. */
  readonly hanging: number;
}

export class Sign {
  readonly node: NodeId;
  /** What an outage means: "n1 served no reads". */
  readonly words: string;
  successes = 0;
  /** When the latest request that succeeded was sent. */
  workedAt = Number.NEGATIVE_INFINITY;
  readonly #open = new Set<{ readonly at: number }>();
  #failures: { readonly from: number; readonly until: number; readonly count: number } | null = null;
  readonly #calm = { requests: 0, failed: 0, longestMs: 0 };

  constructor(node: NodeId, words: string) {
    this.node = node;
    this.words = words;
  }

  /** The longest wait for a success before any fault. */
  get usualMs(): number {
    return this.#calm.longestMs;
  }

  /** How long an outage must last to count. */
  get patienceMs(): number {
    return Math.max(OUTAGE_MS_MIN, 2 * this.usualMs);
  }

  /** Notes a request, and returns the function that notes its end. `isCalm` means that no fault has begun yet. */
  asked(at: number): (succeeded: boolean, now: number, isCalm: boolean) => void {
    const request = { at };
    this.#open.add(request);
    return (succeeded, now, isCalm) => {
      this.#open.delete(request);
      const from = Math.min(at, this.#failures?.from ?? at);
      if (isCalm) {
        this.#calm.requests++;
        if (succeeded) this.#calm.longestMs = Math.max(this.usualMs, now - from);
        else this.#calm.failed++;
      }
      if (succeeded) {
        this.successes++;
        this.workedAt = Math.max(this.workedAt, at);
        this.#failures = null;
      } else if (at >= this.workedAt) this.#failures = { from, until: now, count: (this.#failures?.count ?? 0) + 1 };
    };
  }

  /** Null while it works, and also if it never has. */
  outage(now: number): Outage | null {
    const open = [...this.#open].map(({ at }) => at).filter((at) => at >= this.workedAt);
    if (this.successes === 0 || (open.length === 0 && this.#failures === null)) return null;
    const { from: firstFailed = now, until = now, count: failed = 0 } = this.#failures ?? {};
    const from = Math.min(firstFailed, ...open);
    const hanging = open.filter((at) => now - at >= this.patienceMs / 2).length;
    return { from, lengthMs: (hanging > 0 || failed === 0 ? now : until) - from, failed, hanging };
  }

  /** Whether an outage is unlike what happens without faults. */
  isUnusual({ lengthMs, failed, hanging }: Outage): boolean {
    const failedShare = this.#calm.failed / Math.max(1, this.#calm.requests);
    return lengthMs >= this.patienceMs && (hanging > 0 || failedShare ** failed < CHANCE_MAX);
  }
}
