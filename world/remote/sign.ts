/** One sign of life of a node, such as its answers to reads. Times are in milliseconds. */

import type { NodeId } from '../world.ts';

/** A busy machine or a garbage collection explains a shorter outage. A store that is slow anyway gets more time. */
const OUTAGE_MS = { min: 500, max: 2000 };
/** Where requests also fail without faults, a run of failures counts only if it is less likely than this. */
const CHANCE_MAX = 1e-4;

/** A run of requests of which none has succeeded. */
export interface Outage {
  readonly from: number;
  readonly lengthMs: number;
  readonly failed: number;
  /** A request that was sent after the first failure has failed, too. One stall does not explain that. */
  readonly failedAgain: boolean;
  /** Requests that have waited unusually long, and still do. */
  readonly hanging: number;
}

interface Failures {
  readonly from: number;
  readonly firstEndedAt: number;
  readonly until: number;
  readonly count: number;
  readonly again: boolean;
}

export class Sign {
  readonly node: NodeId;
  /** What an outage means: "n1 served no reads". */
  readonly words: string;
  successes = 0;
  /** When the latest request that succeeded was sent. */
  workedAt = Number.NEGATIVE_INFINITY;
  readonly #open = new Set<{ readonly at: number }>();
  #failures: Failures | null = null;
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
    return Math.min(OUTAGE_MS.max, Math.max(OUTAGE_MS.min, 2 * this.usualMs));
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
      } else if (at >= this.workedAt) {
        const { firstEndedAt = now, count = 0, again = false } = this.#failures ?? {};
        this.#failures = {
          from,
          firstEndedAt,
          until: now,
          count: count + 1,
          again: again || (count > 0 && at >= firstEndedAt),
        };
      }
    };
  }

  /** Null while it works, and also if it never has. */
  outage(now: number): Outage | null {
    const open = [...this.#open].map(({ at }) => at).filter((at) => at >= this.workedAt);
    if (this.successes === 0 || (open.length === 0 && this.#failures === null)) return null;
    const {
      from: firstFailed = now,
      until = now,
      count: failed = 0,
      again: failedAgain = false,
    } = this.#failures ?? {};
    const from = Math.min(firstFailed, ...open);
    const hanging = open.filter((at) => now - at >= this.patienceMs / 2).length;
    return { from, lengthMs: (hanging > 0 || failed === 0 ? now : until) - from, failed, failedAgain, hanging };
  }

  /** Whether an outage is unlike what happens without faults. */
  isUnusual({ lengthMs, failed, failedAgain, hanging }: Outage): boolean {
    if (hanging > 0 && lengthMs >= Math.max(OUTAGE_MS.max, 2 * this.patienceMs)) return true;
    const failedShare = this.#calm.failed / Math.max(1, this.#calm.requests);
    return lengthMs >= this.patienceMs && failedAgain && failedShare ** failed < CHANCE_MAX;
  }
}
