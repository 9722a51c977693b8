/**
 * Keys that take one write each. On any other key, the next write repairs a replica that has lost or skipped one, often
 * before that replica leads and can be read. trial/phases/write-once-checks.ts decides when they are written and read.
 */

import type { Completion, Invocation } from '../history/operation.ts';

/** Far beyond the rotating keys, and still of the form that scripts allow. */
const FIRST_NUMBER = 900_001;

export class WriteOnceKeys {
  readonly #keys = new Set<string>();
  /** A key whose write was refused is still empty. Using it again keeps an outage from adding thousands of keys. */
  readonly #refused: string[] = [];
  readonly #keysMax: number;

  constructor(keysMax = Infinity) {
    this.#keysMax = keysMax;
  }

  allocate(): string | null {
    if (this.#refused.length === 0 && this.#keys.size >= this.#keysMax) return null;
    const key = this.#refused.pop() ?? `k${FIRST_NUMBER + this.#keys.size}`;
    this.#keys.add(key);
    return key;
  }

  onWriteCompleted({ key }: Invocation, { outcome }: Completion): void {
    if (outcome === 'fail' && key !== null && this.#keys.has(key)) this.#refused.push(key);
  }

  has(key: string | null): boolean {
    return key !== null && this.#keys.has(key);
  }

  list(): readonly string[] {
    return [...this.#keys];
  }
}
