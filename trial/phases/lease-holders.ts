/**
 * Keeps a retired connection open while it holds a lease. Many stores free a session's locks when it is closed, and the
 * history would not show that release.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Completion, Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { Connection } from '../../systems/running-system.ts';
import type { Clock } from '../../world/world.ts';

interface Hold extends Pick<Invocation, 'key' | 'value'> {
  readonly connection: Connection;
  readonly until: number;
}

export class LeaseHolders {
  readonly #clock: Clock;
  readonly #holdNs: number;
  /** By key and owner, oldest first. */
  readonly #holds = new Map<string, Hold>();
  readonly #retired = new Set<Connection>();

  constructor(clock: Clock, holdMs: number) {
    this.#clock = clock;
    this.#holdNs = holdMs * MS || Infinity;
  }

  answered(connection: Connection, { f, key, value }: Invocation, { outcome, result }: Completion): void {
    const name = JSON.stringify([key, value]);
    const now = this.#clock.now();
    let hasEnded = this.#holds.delete(name);
    if (f === 'acquire' && outcome === 'ok' && result !== false)
      this.#holds.set(name, { key, value, connection, until: now + this.#holdNs });
    for (const [oldest, { until }] of this.#holds) {
      if (until > now) break;
      hasEnded = this.#holds.delete(oldest);
    }
    if (hasEnded) this.#closeIdle();
  }

  /** Whether the connection asks for a key that it holds for another owner. A session's lock would let it in again. */
  reenters(connection: Connection, { f, key, value }: Invocation): boolean {
    const isOfOther = (hold: Hold) =>
      hold.connection === connection && hold.key === key && !isDeepStrictEqual(hold.value, value);
    return f === 'acquire' && [...this.#holds.values()].some(isOfOther);
  }

  /** Closes the connection once it holds nothing. */
  retire(connection: Connection): void {
    this.#retired.add(connection);
    this.#closeIdle();
  }

  stop(): void {
    this.#holds.clear();
    this.#closeIdle();
  }

  #closeIdle(): void {
    if (this.#retired.size === 0) return;
    const holding = new Set(Array.from(this.#holds.values(), ({ connection }) => connection));
    for (const connection of [...this.#retired].filter((one) => !holding.has(one))) {
      this.#retired.delete(connection);
      connection.close();
    }
  }
}
