/**
 * A client gets a new connection after a timeout. This keeps the old ("retired") one open while it holds a lease: many
 * stores free a session's locks when it closes, and the history would not show that release.
 */

import { isDeepStrictEqual } from 'node:util';
import { isAcquire } from '../../history/declarations/questions.ts';
import type { Completion, Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { Connection } from '../../systems/running-system.ts';
import { HOLD_TIMES_PER_TENURE, isGranted, isRenewedKey } from '../../workload/kept-leases.ts';
import type { Clock } from '../../world/world.ts';

interface Hold extends Pick<Invocation, 'key' | 'value'> {
  readonly connection: Connection;
  readonly expiresAt: number;
}

export class LeaseHolders {
  readonly #clock: Clock;
  readonly #holdNs: number;
  /** By key and owner, oldest first. */
  readonly #holds = new Map<string, Hold>();
  /** A lease that is renewed through another connection may still depend on these, each until the given time. */
  readonly #renewedUntil = new Map<Connection, number>();
  readonly #retired = new Set<Connection>();

  constructor(clock: Clock, holdMs: number) {
    this.#clock = clock;
    // A hold time of 0 means that a lease never expires.
    this.#holdNs = holdMs * MS || Infinity;
  }

  onAnswer(connection: Connection, { f, key, value }: Invocation, answer: Completion): void {
    const holdId = JSON.stringify([key, value]);
    const now = this.#clock.now();
    let hasAnyHoldEnded = this.#holds.delete(holdId);
    const isGrant = isAcquire({ f }) && isGranted(answer);
    if (isGrant && isRenewedKey(key))
      this.#renewedUntil.set(connection, now + (HOLD_TIMES_PER_TENURE + 1) * this.#holdNs);
    if (isGrant) this.#holds.set(holdId, { key, value, connection, expiresAt: now + this.#holdNs });
    for (const [oldest, { expiresAt }] of this.#holds) {
      if (expiresAt > now) break;
      hasAnyHoldEnded = this.#holds.delete(oldest);
    }
    if (hasAnyHoldEnded) this.#closeIdle();
  }

  /** Whether the connection asks for a key that it holds for another owner. A reentrant session lock would grant it. */
  wouldReenter(connection: Connection, { f, key, value }: Invocation): boolean {
    const hasOtherOwner = (hold: Hold) =>
      hold.connection === connection && hold.key === key && !isDeepStrictEqual(hold.value, value);
    return isAcquire({ f }) && [...this.#holds.values()].some(hasOtherOwner);
  }

  /** Closes the connection once it holds nothing. */
  retire(connection: Connection): void {
    this.#retired.add(connection);
    this.#closeIdle();
  }

  stop(): void {
    this.#holds.clear();
    this.#renewedUntil.clear();
    this.#closeIdle();
  }

  #closeIdle(): void {
    if (this.#retired.size === 0) return;
    const holding = new Set(Array.from(this.#holds.values(), ({ connection }) => connection));
    for (const [connection, until] of this.#renewedUntil) {
      if (until > this.#clock.now()) holding.add(connection);
      else this.#renewedUntil.delete(connection);
    }
    for (const connection of [...this.#retired].filter((retired) => !holding.has(retired))) {
      this.#retired.delete(connection);
      connection.close();
    }
  }
}
