/**
 * Collects evidence that the user's hooks for ending faults on an external cluster (restart, resume, healing a cut)
 * work: a health signal that went down during a fault is up again after it. Without that evidence, a cluster that does
 * not recover may be the hook's fault rather than the store's.
 */

import type { FaultHook, NodeId } from '../world.ts';
import type { HealthSignal } from './health-signal.ts';
import { HOOK_LAG_MS_MAX, type HookWatch } from './hook-watch.ts';

export class RecoveryEvidence {
  /**
   * The signals that should come back, for each observed call of a hook. A watch's `proof` is the outage that the call
   * caused, `returnedAt` is when the hook returned, and `closedAt` when healing began.
   */
  readonly #awaited = new Map<HookWatch, readonly HealthSignal[]>();
  readonly #recoveredHooks = new Set<FaultHook>();

  /**
   * Notes that a fault is about to be undone. If the fault was proved, the return of any one signal shows that its hook
   * heals. An unproved fault may have acted all the same, so it stays in doubt until all of the signals are up.
   */
  awaitRecovery(watch: HookWatch, signals: readonly HealthSignal[]): void {
    this.#awaited.set(watch, signals);
  }

  /** Forgets the node's pauses: if it returns after this kill, that does not show that `resume` works. */
  onKill(node: NodeId | null): void {
    this.#update();
    for (const watch of this.#awaited.keys())
      if (watch.subject.hook === 'pause' && watch.subject.node === node) this.#awaited.delete(watch);
  }

  awaitedSignals(): HealthSignal[] {
    this.#update();
    return [...new Set([...this.#awaited.values()].flat())];
  }

  /** The first hook after which no recovery was ever seen, or null. */
  findUnrecoveredHook(): FaultHook | null {
    this.#update();
    return [...this.#awaited.keys()][0]?.subject.hook ?? null;
  }

  #update(): void {
    for (const [watch, signals] of this.#awaited) {
      const { subject, proof, returnedAt, closedAt } = watch;
      if (proof === null) {
        const faultOverAt = Math.max(closedAt, returnedAt + HOOK_LAG_MS_MAX);
        if (signals.every(({ lastSuccessAt }) => lastSuccessAt >= faultOverAt)) this.#awaited.delete(watch);
      } else if (signals.some(({ lastSuccessAt }) => lastSuccessAt >= closedAt)) this.#recoveredHooks.add(subject.hook);
    }
    for (const watch of this.#awaited.keys())
      if (this.#recoveredHooks.has(watch.subject.hook)) this.#awaited.delete(watch);
  }
}
