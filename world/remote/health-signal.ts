/**
 * A health signal follows one kind of request to one node of an external cluster, such as client reads or a health
 * check. It measures their latency and failure rate before the first fault, and detects outages that this baseline does
 * not explain. Such an outage is the proof that a fault took effect. Times are in milliseconds.
 */

import type { NodeId } from '../world.ts';

/** A busy machine or a garbage collection explains a shorter outage. A store that is slow anyway gets more time. */
const OUTAGE_MS = { min: 500, max: 2000 };
/** Where requests also fail without faults, a run of failures counts only if it is less likely than this. */
const CHANCE_MAX = 1e-4;

/** A run of requests of which none has succeeded. */
export interface SignalOutage {
  readonly from: number;
  readonly lengthMs: number;
  readonly failed: number;
  /** A request that was sent after the first failure has failed, too. One stall does not explain that. */
  readonly failedAgain: boolean;
  /** Requests that have waited unusually long, and still do. */
  readonly hanging: number;
}

/** The failures since the last success: `from` the sending of the first `until` the end of the last. */
interface FailureStreak {
  readonly from: number;
  readonly firstEndedAt: number;
  readonly until: number;
  readonly count: number;
  /** See `SignalOutage.failedAgain`. */
  readonly failedAgain: boolean;
}

export class HealthSignal {
  readonly node: NodeId;
  /** What an outage means: "n1 served no reads". */
  readonly outageText: string;
  successes = 0;
  /** When the latest request that succeeded was sent. */
  lastSuccessAt = Number.NEGATIVE_INFINITY;
  readonly #pending = new Set<{ readonly at: number }>();
  #failures: FailureStreak | null = null;
  readonly #baseline = { requests: 0, failed: 0, longestMs: 0 };

  constructor(node: NodeId, outageText: string) {
    this.node = node;
    this.outageText = outageText;
  }

  /** The longest wait for a success before any fault. */
  get baselineWaitMs(): number {
    return this.#baseline.longestMs;
  }

  /** How long an outage must last to count. */
  get outageThresholdMs(): number {
    return Math.min(OUTAGE_MS.max, Math.max(OUTAGE_MS.min, 2 * this.baselineWaitMs));
  }

  /** Notes a request, and returns the function that notes its end. Requests with `isFaultFree` form the baseline. */
  beginRequest(at: number): (succeeded: boolean, now: number, isFaultFree: boolean) => void {
    const request = { at };
    this.#pending.add(request);
    return (succeeded, now, isFaultFree) => {
      this.#pending.delete(request);
      const from = Math.min(at, this.#failures?.from ?? at);
      if (isFaultFree) {
        this.#baseline.requests++;
        if (succeeded) this.#baseline.longestMs = Math.max(this.baselineWaitMs, now - from);
        else this.#baseline.failed++;
      }
      if (succeeded) {
        this.successes++;
        this.lastSuccessAt = Math.max(this.lastSuccessAt, at);
        this.#failures = null;
      } else if (at >= this.lastSuccessAt) {
        const { firstEndedAt = now, count = 0, failedAgain: again = false } = this.#failures ?? {};
        this.#failures = {
          from,
          firstEndedAt,
          until: now,
          count: count + 1,
          failedAgain: again || (count > 0 && at >= firstEndedAt),
        };
      }
    };
  }

  /**
   * The current outage. Null if no request has failed or is pending since the last success, or if none has ever
   * succeeded.
   */
  outage(now: number): SignalOutage | null {
    const pendingSince = [...this.#pending].map(({ at }) => at).filter((at) => at >= this.lastSuccessAt);
    if (this.successes === 0 || (pendingSince.length === 0 && this.#failures === null)) return null;
    const { from: firstFailed = now, until = now, count: failed = 0, failedAgain = false } = this.#failures ?? {};
    const from = Math.min(firstFailed, ...pendingSince);
    const hanging = pendingSince.filter((at) => now - at >= this.outageThresholdMs / 2).length;
    return { from, lengthMs: (hanging > 0 || failed === 0 ? now : until) - from, failed, failedAgain, hanging };
  }

  /** Whether an outage is unlike what happens without faults. */
  isUnusual({ lengthMs, failed, failedAgain, hanging }: SignalOutage): boolean {
    if (hanging > 0 && lengthMs >= Math.max(OUTAGE_MS.max, 2 * this.outageThresholdMs)) return true;
    const failedShare = this.#baseline.failed / Math.max(1, this.#baseline.requests);
    return lengthMs >= this.outageThresholdMs && failedAgain && failedShare ** failed < CHANCE_MAX;
  }
}
