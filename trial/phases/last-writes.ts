/**
 * Makes clients read the most recently written keys first after a crash. A crash tends to lose the last writes, and the
 * next write to such a register would hide the loss.
 */

import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Invocation } from '../../history/operation.ts';

const KEYS_MAX = 3;

export class LastWrites {
  /** The keys of the latest acknowledged changes, newest first. */
  #latest: string[] = [];
  readonly #unread = new Set<string>();
  #crashedAt = -1;

  onCrash(at: number): void {
    this.#crashedAt = at;
    for (const key of this.#latest) this.#unread.add(key);
  }

  onSuccess(invocation: Invocation, invokedAt: number): void {
    const { key } = invocation;
    if (key === null) return;
    if (invokedAt > this.#crashedAt) this.#unread.delete(key);
    if (isReadOnlyOperation(invocation)) return;
    this.#latest = [...new Set([key, ...this.#latest])].slice(0, KEYS_MAX);
    // Its answer was on its way during the crash.
    if (invokedAt <= this.#crashedAt) this.#unread.add(key);
  }

  /** The key that a client must read in place of its next operation, if any. */
  pickUnreadKey(client: number): string | undefined {
    return [...this.#unread][client % this.#unread.size];
  }
}
