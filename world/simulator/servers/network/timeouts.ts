/** When an end gives up on its peer: unacknowledged data, TCP_USER_TIMEOUT and keep-alive (tcp(7)). */

import { SECOND } from '../../../../history/time-units.ts';
import type { Clock } from '../../../world.ts';
import { Alarm } from './alarm.ts';
import type { Settings } from './records.ts';
import type { Obstacle } from './stream.ts';

/** Linux retransmits for this long by default. */
const RETRANSMISSIONS_NS = 924 * SECOND;

export interface Watched {
  readonly settings: Settings;
  /** Sends a keep-alive probe if one is needed. Returns false if it gets no answer. */
  probe(): boolean;
  timeOut(): void;
}

export class Timeouts {
  readonly #clock: Clock;
  readonly #end: Watched;
  readonly #givingUp: Alarm;
  readonly #probing: Alarm;
  #heardAt: number;
  #lostProbes = 0;

  constructor(clock: Clock, end: Watched) {
    this.#clock = clock;
    this.#end = end;
    this.#heardAt = clock.now();
    this.#givingUp = new Alarm(clock, () => end.timeOut());
    this.#probing = new Alarm(clock, () => this.#probe());
  }

  heard(): void {
    this.#heardAt = this.#clock.now();
    this.#lostProbes = 0;
  }

  /** By default, a sender waits for ever for a peer that answers but does not read. */
  heldBy(obstacle: Obstacle | null): void {
    const limitNs = this.#end.settings.userTimeoutNs ?? (obstacle === 'route' ? RETRANSMISSIONS_NS : null);
    if (obstacle === null) this.heard();
    if (obstacle === null || limitNs === null) this.#givingUp.clear();
    else if (!this.#givingUp.isSet) this.#givingUp.set(this.#clock.now() + limitNs);
  }

  /** Call this again when the settings change. */
  keepAlive(): void {
    const { keepAlive } = this.#end.settings;
    if (keepAlive !== null) this.#probing.set(this.#heardAt + keepAlive.idleNs);
  }

  stop(): void {
    this.#givingUp.clear();
    this.#probing.clear();
  }

  #probe(): void {
    const { keepAlive, userTimeoutNs } = this.#end.settings;
    if (keepAlive === null) return;
    const silentNs = this.#clock.now() - this.#heardAt;
    const isOver = userTimeoutNs === null ? this.#lostProbes >= keepAlive.probes : silentNs >= userTimeoutNs;
    if (silentNs < keepAlive.idleNs) this.keepAlive();
    else if (isOver && this.#lostProbes > 0) this.#end.timeOut();
    else if (this.#end.probe()) {
      this.heard();
      this.keepAlive();
    } else {
      this.#lostProbes++;
      this.#probing.set(this.#clock.now() + keepAlive.intervalNs);
    }
  }
}
