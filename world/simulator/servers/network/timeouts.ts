/**
 * The timers by which one end of a simulated TCP connection gives up on its peer: the retransmission timeout,
 * TCP_USER_TIMEOUT and keep-alive probes, as in tcp(7).
 */

import { SECOND } from '../../../../history/time-units.ts';
import type { Clock } from '../../../world.ts';
import { Alarm } from './alarm.ts';
import type { SocketSettings } from './records.ts';
import type { StreamObstacle } from './stream.ts';

/** Linux retransmits for this long by default. */
const RETRANSMISSION_TIMEOUT_NS = 924 * SECOND;

export interface TimeoutTarget {
  readonly settings: SocketSettings;
  /** Sends a keep-alive probe if one is needed. Returns false if it gets no answer. */
  probe(): boolean;
  timeOut(): void;
}

export class TcpTimeouts {
  readonly #clock: Clock;
  readonly #endpoint: TimeoutTarget;
  readonly #abortAlarm: Alarm;
  readonly #probeAlarm: Alarm;
  #lastActivityNs: number;
  #lostProbes = 0;

  constructor(clock: Clock, endpoint: TimeoutTarget) {
    this.#clock = clock;
    this.#endpoint = endpoint;
    this.#lastActivityNs = clock.now();
    this.#abortAlarm = new Alarm(clock, () => endpoint.timeOut());
    this.#probeAlarm = new Alarm(clock, () => this.#probe());
  }

  notePeerActivity(): void {
    this.#lastActivityNs = this.#clock.now();
    this.#lostProbes = 0;
  }

  /**
   * Sending is held up by a blocked 'route' or the peer's closed 'window'; null means that a segment got through. A
   * closed window times out only with TCP_USER_TIMEOUT.
   */
  onObstacle(obstacle: StreamObstacle | null): void {
    const limitNs = this.#endpoint.settings.userTimeoutNs ?? (obstacle === 'route' ? RETRANSMISSION_TIMEOUT_NS : null);
    if (obstacle === null) this.notePeerActivity();
    if (obstacle === null || limitNs === null) this.#abortAlarm.clear();
    else if (!this.#abortAlarm.isSet) this.#abortAlarm.set(this.#clock.now() + limitNs);
  }

  /** Call this again when the settings change. */
  scheduleKeepAlive(): void {
    const { keepAlive } = this.#endpoint.settings;
    if (keepAlive !== null) this.#probeAlarm.set(this.#lastActivityNs + keepAlive.idleNs);
  }

  stop(): void {
    this.#abortAlarm.clear();
    this.#probeAlarm.clear();
  }

  #probe(): void {
    const { keepAlive, userTimeoutNs } = this.#endpoint.settings;
    if (keepAlive === null) return;
    const silentNs = this.#clock.now() - this.#lastActivityNs;
    const isExpired = userTimeoutNs === null ? this.#lostProbes >= keepAlive.probes : silentNs >= userTimeoutNs;
    if (silentNs < keepAlive.idleNs) this.scheduleKeepAlive();
    else if (isExpired && this.#lostProbes > 0) this.#endpoint.timeOut();
    else if (this.#endpoint.probe()) {
      this.notePeerActivity();
      this.scheduleKeepAlive();
    } else {
      this.#lostProbes++;
      this.#probeAlarm.set(this.#clock.now() + keepAlive.intervalNs);
    }
  }
}
