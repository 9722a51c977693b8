/** Keeps the evidence that the hooks which end faults work: a sign of life that a fault had ended is there again. */

import type { Hook, NodeId } from '../world.ts';
import type { Sign } from './sign.ts';
import { LATE_MS, type Watch } from './watch.ts';

export class Comebacks {
  readonly #awaited = new Map<Watch, readonly Sign[]>();
  readonly #seen = new Set<Hook>();

  /**
   * Notes that a fault is about to be undone. If it was proved, any of the signs will show that its hook heals. An
   * unproved fault may have acted all the same, so it stays in doubt until all of the signs are there.
   */
  expect(watch: Watch, signs: readonly Sign[]): void {
    this.#awaited.set(watch, signs);
  }

  /** From now on, the node's return says nothing about its earlier pauses. */
  killing(node: NodeId | null): void {
    this.#look();
    for (const watch of this.#awaited.keys())
      if (watch.subject.hook === 'pause' && watch.subject.node === node) this.#awaited.delete(watch);
  }

  awaitedSigns(): Sign[] {
    this.#look();
    return [...new Set([...this.#awaited.values()].flat())];
  }

  /** The first hook of whose faults none was seen to end. */
  neverSeen(): Hook | null {
    this.#look();
    return [...this.#awaited.keys()][0]?.subject.hook ?? null;
  }

  #look(): void {
    for (const [watch, signs] of this.#awaited) {
      const { subject, proof, returnedAt, closedAt } = watch;
      if (proof === null) {
        const overAt = Math.max(closedAt, returnedAt + LATE_MS);
        if (signs.every(({ workedAt }) => workedAt >= overAt)) this.#awaited.delete(watch);
      } else if (signs.some(({ workedAt }) => workedAt >= closedAt)) this.#seen.add(subject.hook);
    }
    for (const watch of this.#awaited.keys()) if (this.#seen.has(watch.subject.hook)) this.#awaited.delete(watch);
  }
}
