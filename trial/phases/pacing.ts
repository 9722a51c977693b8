/**
 * Decides when each client acts. Clients keep the spec's rate, with random gaps. In a burst, all that are waiting act
 * at once and on one key, so that operations overlap however low the rate is. They pay that time back with longer gaps
 * afterwards.
 */

import { MS } from '../../history/time-units.ts';
import { below, type Draw, draws } from '../../runtime/draw.ts';
import type { Clock } from '../../world/world.ts';
import type { CompleteSpec } from '../spec/schema.ts';

/** How far a burst may bring a client ahead of its rate: the longest gap, or this if it is more. */
const AHEAD_MAX_NS = 300 * MS;
const BURST_EVERY = { minNs: 500 * MS, gaps: 3 };

interface Pace {
  /** When its current operation is due. */
  dueAt: number;
  /** How far bursts have put it ahead of its rate. */
  aheadNs: number;
  /** How many of its next operations belong to the burst. */
  burstLeft: number;
  /** Set while it waits. */
  actNow: (() => void) | null;
}

/** Runs an operation. `burst` numbers the burst that it belongs to. */
type Act = (burst?: number) => void;

export class Pacing {
  readonly #clock: Clock;
  readonly #draw: Draw;
  /** The mean gap between two operations of a client; 0 if there is no limit. */
  readonly #gapNs: number;
  readonly #isLimited: boolean;
  readonly #paces: readonly Pace[];
  #burstCount = 0;

  constructor({ seed, clients, ratePerSecond }: CompleteSpec, clock: Clock) {
    this.#clock = clock;
    this.#draw = draws(seed, 'client.pacing');
    this.#isLimited = ratePerSecond > 0;
    this.#gapNs = this.#isLimited ? Math.round((clients * 1e9) / ratePerSecond) : 0;
    this.#paces = Array.from({ length: clients }, () => ({
      dueAt: clock.now(),
      aheadNs: 0,
      burstLeft: 0,
      actNow: null,
    }));
  }

  /** How often the rate allows a burst of one operation for each client. */
  get burstEveryNs(): number {
    return Math.max(BURST_EVERY.minNs, BURST_EVERY.gaps * this.#gapNs);
  }

  /** Uses up the time slot of an operation. A client that has fallen behind `now` does not try to catch up. */
  advance(client: number, count: number, now = 0): void {
    const pace = this.#paces[client] as Pace;
    // Between 0.5 and 1.5 times the mean gap, chosen uniformly.
    const gapNs = this.#isLimited ? Math.floor(this.#gapNs / 2) + below(this.#draw(client, count), this.#gapNs) : 0;
    const repaidNs = Math.min(pace.aheadNs, Math.floor(gapNs / 2));
    pace.aheadNs -= repaidNs;
    pace.dueAt = Math.max(pace.dueAt + gapNs + repaidNs, now);
  }

  /** Calls `act` when the client's current operation is due, or earlier for a burst. */
  whenDue(client: number, now: number, act: Act): void {
    const pace = this.#paces[client] as Pace;
    const fire = (): void => {
      const isInBurst = pace.burstLeft > 0;
      pace.actNow = null;
      if (isInBurst) pace.burstLeft--;
      act(isInBurst ? this.#burstCount : undefined);
    };
    if (pace.dueAt <= now || (pace.burstLeft > 0 && this.#tryBringForward(pace))) {
      fire();
      return;
    }
    const cancel = this.#clock.after(pace.dueAt - now, fire);
    pace.actNow = () => {
      cancel();
      fire();
    };
  }

  /** Begins a burst of this many operations for each client. */
  startBurst(operations: number): void {
    this.#burstCount++;
    for (const pace of this.#paces) {
      pace.burstLeft = Math.max(pace.burstLeft, operations);
      if (pace.actNow !== null && this.#tryBringForward(pace)) pace.actNow();
    }
  }

  #tryBringForward(pace: Pace): boolean {
    const earlyNs = Math.max(0, pace.dueAt - this.#clock.now());
    if (pace.aheadNs + earlyNs > Math.max(AHEAD_MAX_NS, 1.5 * this.#gapNs)) return false;
    pace.aheadNs += earlyNs;
    pace.dueAt -= earlyNs;
    return true;
  }
}
