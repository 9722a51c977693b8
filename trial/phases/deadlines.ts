/** Every wait of a trial's phases for the store goes through `Deadlines.retry`. */

import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { stepBackNsOf } from '../../nemesis/faults/machine/wall-clock.ts';
import { shiftsClocks } from '../../nemesis/lookup.ts';
import type { Clock } from '../../world/world.ts';
import { type Coroutine, sleep } from './coroutine.ts';

const PAUSE_NS = { step: 100 * MS, max: 1000 * MS };
/** While a wall clock catches up, each pause takes this share of the time that is left. */
const CATCH_UP_SHARE = 0.05;

export interface RetryOptions<Failure> {
  /** When the time begins to count. Default: now. A function lets progress renew it. */
  readonly since?: number | (() => number);
  /** Default: the recovery time. */
  readonly limitMs?: number;
  /** The pause after a round that has failed. By default it grows to a second. */
  readonly pauseNs?: (round: number, failure: Failure) => number;
}

export class Deadlines {
  readonly #clock: Clock;
  readonly #recoveryMs: number;
  /** When each healed wall clock will show again the latest time that it has shown. */
  #clocksCatchUpAt = -Infinity;

  constructor(clock: Clock, recoveryMs: number) {
    this.#clock = clock;
    this.#recoveryMs = recoveryMs;
  }

  /** Healing sets a clock back that ran ahead. A correct store may refuse to serve until it has caught up. */
  onFault(fault: FaultRecord): void {
    const { startedAt, endedAt, params, targets } = fault;
    if (!shiftsClocks(fault) || endedAt === null || targets.length === 0) return;
    const stepBackNs = stepBackNsOf(params, endedAt - startedAt);
    if (stepBackNs > 0) this.#clocksCatchUpAt = Math.max(this.#clocksCatchUpAt, endedAt + stepBackNs);
  }

  /** The deadline of a wait that began at `since`. */
  after(since: number, limitMs = this.#recoveryMs): number {
    return Math.max(since, this.#clocksCatchUpAt) + limitMs * MS;
  }

  /**
   * Repeats `attempt` until it returns null, and otherwise returns its last failure. Only an attempt that began after
   * the deadline is the last, so a stall of Ordeal itself is never held against the store.
   */
  *retry<Failure>(
    attempt: (round: number, isLast: boolean) => Coroutine<Failure | null>,
    { since = this.#clock.now(), limitMs, pauseNs = growingPauseNs }: RetryOptions<Failure> = {},
  ): Coroutine<Failure | null> {
    const clock = this.#clock;
    const leftNs = (): number => this.after(typeof since === 'number' ? since : since(), limitMs) - clock.now();
    for (let round = 0; ; round++) {
      const beganAt = clock.now();
      const failure = yield* attempt(round, leftNs() < 0);
      if (failure === null || leftNs() + clock.now() < beganAt) return failure;
      const wantedNs = Math.max(pauseNs(round, failure), CATCH_UP_SHARE * (this.#clocksCatchUpAt - clock.now()));
      yield* sleep(clock, Math.ceil(Math.max(0, Math.min(wantedNs, leftNs() + 1))));
    }
  }

  /** Like `retry`, for a state that is only looked at. */
  poll<Failure>(look: () => Failure | null, options: RetryOptions<Failure> = {}): Coroutine<Failure | null> {
    // biome-ignore lint/correctness/useYield: looking takes no time
    function* attempt(): Coroutine<Failure | null> {
      return look();
    }
    return this.retry(attempt, { pauseNs: () => PAUSE_NS.step, ...options });
  }
}

export const growingPauseNs = (round: number): number => Math.min(PAUSE_NS.step * (1 + round), PAUSE_NS.max);
