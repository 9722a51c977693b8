/**
 * Decides whether one call of a hook (the user's `kill`, `pause` or `cut` function for an external cluster) took
 * effect. The proof is a health signal that was up before the call and has an outage after it. One such signal is
 * enough: a proxy may keep a dead node's port open, and a client may fail over unnoticed.
 *
 * An outage of the target's port is proof by itself. Any other outage counts only if it is unusual, and if no other
 * fault or node explains it. witness.ts calls `update` on a timer. Times are in milliseconds.
 */

import type { FaultHook, NodeId } from '../world.ts';
import type { HealthSignal, SignalOutage } from './health-signal.ts';

/** A hook may return this long before it acts. */
export const HOOK_LAG_MS_MAX = 2000;
/** A fault is held this long for its evidence: the longer time only while an outage is building up. */
const WATCH_MS = { min: 500, max: 5000 };
/** An outage that began at most this long before the call is still attributed to it. */
const ONSET_TOLERANCE_MS = 250;
/** A cluster may adapt to a partition. An outage with this many failures counts even if it ends. */
const FAILURES_ENOUGH = 3;

export interface WatchSubject {
  readonly hook: FaultHook;
  /** Null for a cut. */
  readonly node: NodeId | null;
  /** The port checks of all nodes. */
  readonly ports: readonly HealthSignal[];
  /** The other signals that the hook should bring down. Unlike a port, they may depend on the whole cluster. */
  readonly signals: readonly HealthSignal[];
  /** The clients that should get no answers, or fewer. */
  readonly clients: readonly HealthSignal[];
  /** The clients of the other nodes. */
  readonly otherClients: readonly HealthSignal[];
}

/** What else could explain an outage. */
export interface OtherFaults {
  /** Whether another kind of fault began or ended in this time. */
  wasDisturbed(from: number, until: number): boolean;
  /** Whether any hook has aimed at the node since then. */
  wasTarget(node: NodeId, since: number): boolean;
}

export class HookWatch {
  readonly subject: WatchSubject;
  calledAt = Number.POSITIVE_INFINITY;
  returnedAt = Number.POSITIVE_INFINITY;
  closedAt = Number.POSITIVE_INFINITY;
  /**
   * The outage that proves the fault. Unless it is final, it is withdrawn if the signal returns while the fault lasts.
   */
  proof: { readonly signal: HealthSignal; readonly from: number; readonly isFinal: boolean } | null = null;
  /** Another node that stopped although the target did not. */
  hitInstead: NodeId | null = null;
  /** Other nodes that served no client either, while no port showed which node had stopped. */
  alsoSilent: readonly NodeId[] = [];
  /** An outage was seen, but another fault may have caused it. */
  isAmbiguous = false;
  /** The operations that succeeded after the hook had returned. */
  answered = 0;
  /** Whether the target's port still worked well after the hook had returned. */
  portWorked = false;
  /** False while waiting longer may still bring evidence. */
  isDecided = false;
  #answeredBefore = 0;
  #downBefore: ReadonlySet<HealthSignal> = new Set();

  constructor(subject: WatchSubject) {
    this.subject = subject;
  }

  onHookCalled(now: number): void {
    this.calledAt = now;
    this.#downBefore = new Set(this.subject.ports.filter((signal) => signal.outage(now)?.failed));
  }

  onHookReturned(now: number): void {
    this.returnedAt = now;
    this.#answeredBefore = this.#countSuccesses();
  }

  close(now: number): void {
    this.closedAt = Math.min(now, this.closedAt);
    this.isDecided = true;
  }

  isObserving(now: number): boolean {
    return now >= this.returnedAt && now < this.closedAt && !this.proof?.isFinal;
  }

  update(now: number, otherFaults: OtherFaults): void {
    if (!this.isObserving(now)) return;
    const { node, ports, signals } = this.subject;
    const targetPorts = ports.filter((signal) => signal.node === node);
    // Answers that were already on their way say nothing.
    if (this.subject.clients.some(({ lastSuccessAt }) => lastSuccessAt > this.returnedAt))
      this.answered = this.#countSuccesses() - this.#answeredBefore;
    this.portWorked = targetPorts.some(({ lastSuccessAt }) => lastSuccessAt >= this.returnedAt + HOOK_LAG_MS_MAX / 2);
    this.proof = this.#findProof(now, otherFaults);
    const isPortSilent = this.#findNewOutages(targetPorts, now).some(({ failed, hanging }) => failed + hanging > 0);
    const since = Math.max(this.returnedAt, this.proof?.from ?? 0);
    const idle = this.subject.otherClients.filter(({ lastSuccessAt }) => lastSuccessAt <= since);
    this.alsoSilent = isPortSilent ? [] : idle.map((signal) => signal.node);
    const isOutageDeveloping = this.#findNewOutages(
      [...ports.filter((signal) => signal.node === node || this.#isBystander(signal, otherFaults)), ...signals],
      now,
    ).some(({ failed, hanging }) => failed + hanging > 0);
    const limitMs = isOutageDeveloping && !this.isAmbiguous ? WATCH_MS.max : WATCH_MS.min;
    this.isDecided = this.proof !== null || now - this.returnedAt >= limitMs;
  }

  #findProof(now: number, otherFaults: OtherFaults): HookWatch['proof'] {
    const { hook, node, ports, signals } = this.subject;
    const portOutages = this.#findNewOutages(ports, now);
    const silent = portOutages.filter(
      (outage) => outage.failed > 0 || outage.lengthMs >= 2 * outage.signal.outageThresholdMs,
    );
    const targetOutage = silent.find(({ signal }) => signal.node === node);
    const bystanderOutage = silent.find(({ signal }) => this.#isBystander(signal, otherFaults));
    const isMisaimed =
      bystanderOutage &&
      !targetOutage &&
      this.portWorked &&
      !otherFaults.wasDisturbed(bystanderOutage.signal.lastSuccessAt, bystanderOutage.from);
    this.hitInstead = isMisaimed ? bystanderOutage.signal.node : null;
    if (targetOutage !== undefined)
      return { signal: targetOutage.signal, from: targetOutage.from, isFinal: targetOutage.failed > 0 };
    // The target's clients may only be waiting for another node. They time out before its port counts as silent.
    if (
      portOutages.some(({ signal, failed, hanging }) => failed + hanging > 0 && this.#isBystander(signal, otherFaults))
    )
      return null;

    for (const outage of this.#findNewOutages(signals, now)) {
      const { signal, from, failed } = outage;
      if (!signal.isUnusual(outage)) continue;
      // An outage that was already accepted stays the proof. That of a cut is assessed again, because it may become
      // final.
      if (this.proof?.signal === signal && this.proof.from === from && hook !== 'cut') return this.proof;
      if (otherFaults.wasDisturbed(signal.lastSuccessAt, from + Math.min(outage.lengthMs, HOOK_LAG_MS_MAX)))
        this.isAmbiguous = true;
      else return { signal, from, isFinal: hook === 'cut' && failed >= FAILURES_ENOUGH };
    }
    return null;
  }

  /** The current outages, apart from those that began before the call. */
  #findNewOutages(signals: readonly HealthSignal[], now: number): (SignalOutage & { readonly signal: HealthSignal })[] {
    return signals.flatMap((signal) => {
      const outage = signal.outage(now);
      const isNew =
        outage !== null &&
        !this.#downBefore.has(signal) &&
        outage.from >= this.calledAt - ONSET_TOLERANCE_MS - signal.baselineWaitMs;
      return isNew ? [{ ...outage, signal }] : [];
    });
  }

  #isBystander({ node }: HealthSignal, otherFaults: OtherFaults): boolean {
    return !otherFaults.wasTarget(node, this.calledAt - HOOK_LAG_MS_MAX);
  }

  #countSuccesses(): number {
    return this.subject.clients.reduce((sum, { successes }) => sum + successes, 0);
  }
}
