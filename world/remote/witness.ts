/**
 * Proves that faults on an external cluster took effect. There, the user's hooks (`kill`, `pause`, `cut`) inject the
 * faults, and Ordeal sees only their consequences. For each call of a hook, this class selects the health signals that
 * should go down, runs their checks on a timer, and lets a `HookWatch` decide. It also notes when any fault begins or
 * ends, so that an outage caused by one fault is not taken as proof of another.
 */

import { MS } from '../../history/time-units.ts';
import type { Clock, DirectedLink, Done, EffectEvidence, FaultHook, FaultWitness, NodeId } from '../world.ts';
import { HEALTH_CHECK_TIMEOUT_MS, type HealthCheck } from './health-checks.ts';
import type { HealthSignal } from './health-signal.ts';
import { CheckSignal, HealthSignals } from './health-signals.ts';
import { summarizeHookEffect } from './hook-effect.ts';
import { HOOK_LAG_MS_MAX, HookWatch, type WatchSubject } from './hook-watch.ts';
import { RecoveryEvidence } from './recovery-evidence.ts';

const TICK_MS = 25;
const CHECK_INTERVAL_MS_MIN = 100;
/** How long it takes until a change shows. */
const SETTLE_MS = 100;
/** A node that has just come back may still start an election. */
const STEADY_MS = 1000;

/** A time in which a fault began or ended. `hook` is null for faults of other kinds. */
interface FaultTransition {
  readonly hook: FaultHook | null;
  readonly from: number;
  until: number;
}

export class HookWitness implements FaultWitness {
  readonly #clock: Clock;
  readonly #nodes: readonly NodeId[];
  readonly #signals: HealthSignals;
  /** Each watch, and when it began on the trial's clock. */
  readonly #watches = new Map<HookWatch, number>();
  readonly #transitions: FaultTransition[] = [];
  /** For each hook that has been seen to work, the longest that it took to act after its return. */
  readonly #lagsMs = new Map<FaultHook, number>();
  readonly #recovery = new RecoveryEvidence();
  readonly #waiting = new Set<() => void>();
  #isStopped = false;
  #stopTicking: (() => void) | null = null;

  constructor(clock: Clock, nodes: readonly NodeId[], checks: readonly HealthCheck[]) {
    this.#clock = clock;
    this.#nodes = nodes;
    this.#signals = new HealthSignals(clock, nodes, checks);
  }

  readonly operation: FaultWitness['operation'] = (node, kind) => {
    if (this.#stopTicking === null) this.#tick();
    return this.#signals.operation(node, kind);
  };

  beginOtherFault(): () => void {
    return this.#beginTransition(null);
  }

  serving(): NodeId[] {
    const now = this.#signals.now();
    return this.#nodes.filter((node) => {
      const { operations, writes } = this.#signals.clientSignalsOf(node);
      const { successes, lastSuccessAt } = writes.successes > 0 ? writes : operations;
      return successes > 0 && !this.#wasDisturbed(lastSuccessAt - STEADY_MS, now);
    });
  }

  effectOf(hook: FaultHook, nodes: readonly NodeId[], since: number, done: Done<EffectEvidence>): void {
    const recent = [...this.#watches].flatMap(([watch, at]) =>
      at >= since && watch.subject.hook === hook ? watch : [],
    );
    const watches = (hook === 'cut' ? [null] : nodes).flatMap(
      (node) => recent.find(({ subject }) => subject.node === node) ?? [],
    );
    this.#waitUntil(
      () => watches.every(({ isDecided }) => isDecided),
      () => {
        done(
          summarizeHookEffect(
            hook,
            watches,
            this.#signals.checkSignals.filter(({ check }) => check.to !== undefined),
          ),
        );
      },
    );
  }

  findUnrecoveredHook(done: (hook: FaultHook | null) => void): void {
    void this.checkRecovery().then(() => done(this.#recovery.findUnrecoveredHook()));
  }

  /**
   * Reruns the checks that faults have brought down. Clients alone may miss a recovery, because a node that is back may
   * fail again before any of them reaches it.
   */
  async checkRecovery(): Promise<void> {
    const checkSignals = this.#recovery.awaitedSignals().filter((signal) => signal instanceof CheckSignal);
    const rerunCheck = async (signal: CheckSignal): Promise<void> => {
      await signal.answer;
      this.#signals.runCheck(signal);
      await signal.answer;
    };
    await Promise.all(checkSignals.map(rerunCheck));
  }

  /** Calls a hook that begins a fault on a node or on links. `call` must not reject. */
  async watch(
    hook: FaultHook,
    target: NodeId | readonly DirectedLink[],
    call: () => Promise<unknown>,
  ): Promise<HookWatch> {
    const watch = new HookWatch(
      typeof target === 'string' ? this.#buildNodeSubject(hook, target) : this.#buildCutSubject(target),
    );
    if (this.#stopTicking === null) this.#tick();
    this.#watches.set(watch, this.#clock.now());
    await this.#runChecks(this.#selectChecksToRun(watch));
    if (hook === 'kill') this.#recovery.onKill(watch.subject.node);
    const endTransition = this.#beginTransition(hook);
    watch.onHookCalled(this.#signals.now());
    await call();
    watch.onHookReturned(this.#signals.now());
    endTransition();
    // A killed node may be started again at once.
    if (hook === 'kill')
      await this.#runChecks(
        this.#selectChecksToRun(watch).filter(({ node, check }) => check.portFor && node === target),
      );
    this.#updateWatch(watch);
    return watch;
  }

  /** Calls a hook that ends a fault. */
  undo<T>(hook: FaultHook, call: () => Promise<T>): Promise<T> {
    const endTransition = this.#beginTransition(hook);
    return call().finally(endTransition);
  }

  close(watch: HookWatch): void {
    watch.close(this.#signals.now());
    this.#recovery.awaitRecovery(watch, this.#selectRecoverySignals(watch));
  }

  #selectRecoverySignals({ proof, subject }: HookWatch): HealthSignal[] {
    // A leader that was replaced does not lead again.
    if (proof === null)
      return subject.signals.filter(
        (signal) => signal.successes > 0 && !(signal instanceof CheckSignal && signal.check.isLeaderCheck),
      );
    const { signal } = proof;
    // A store may serve although a link is still cut.
    const isLinkCheck = signal instanceof CheckSignal && signal.check.to !== undefined;
    const { operations, writes } = this.#signals.clientSignalsOf(signal.node);
    return isLinkCheck ? [signal] : [signal, subject.hook === 'cut' ? writes : operations];
  }

  /** Also ends all waits, so that no heal is left undone. */
  stop(): void {
    this.#isStopped = true;
    this.#stopTicking?.();
    for (const check of [...this.#waiting]) check();
  }

  #buildNodeSubject(hook: FaultHook, node: NodeId): WatchSubject {
    const clients = [this.#signals.clientSignalsOf(node).operations];
    const ports = this.#signals.checkSignals.filter(({ check }) => check.portFor === hook);
    const otherClients = this.#nodes
      .filter((id) => id !== node)
      .map((id) => this.#signals.clientSignalsOf(id).operations);
    const checks = this.#selectNodeChecks().filter((signal) => signal.node === node);
    return { hook, node, ports, clients, otherClients, signals: [...checks, ...clients] };
  }

  /** A node that is cut off may still serve reads, and its loss may show on any other. */
  #buildCutSubject(links: readonly DirectedLink[]): WatchSubject {
    const linkSignals = this.#signals.checkSignals.filter(({ check }) =>
      links.some(({ from, to }) => from === check.node && to === check.to),
    );
    const all = this.#nodes.map((node) => this.#signals.clientSignalsOf(node));
    const signals =
      linkSignals.length > 0
        ? linkSignals
        : [
            ...all.flatMap(({ operations, writes, reads }) => [operations, writes, reads]),
            ...this.#selectNodeChecks(),
            ...this.#selectIsolatedLeaderChecks(links),
          ];
    const clients = all.map(({ operations }) => operations);
    return { hook: 'cut', node: null, ports: [], signals, clients, otherClients: [] };
  }

  /**
   * The leader checks of the nodes that the cut separates from a majority. There are none if any node was recently
   * killed or paused, because a leader also steps down some time after its followers have stopped.
   */
  #selectIsolatedLeaderChecks(links: readonly DirectedLink[]): HealthSignal[] {
    if (this.#nodes.some((node) => this.#wasTarget(node, this.#signals.now() - STEADY_MS))) return [];
    const isCutOff = (node: NodeId) => 2 * links.filter(({ from }) => from === node).length >= this.#nodes.length;
    return this.#signals.checkSignals.filter(({ node, check }) => check.isLeaderCheck && isCutOff(node));
  }

  /**
   * The system's `ready` and `status` checks: those that test neither a port (`portFor`), a link (`to`) nor leadership.
   */
  #selectNodeChecks(): HealthSignal[] {
    return this.#signals.checkSignals.filter(
      ({ check }) => check.portFor === undefined && check.to === undefined && !check.isLeaderCheck,
    );
  }

  /** Whether a fault began or ended in this time, allowing for a hook that acts after it has returned. */
  #wasDisturbed(from: number, until: number, ignoredHook?: FaultHook): boolean {
    return this.#transitions.some((transition) => {
      const lagMs = transition.hook === null ? 0 : (this.#lagsMs.get(transition.hook) ?? HOOK_LAG_MS_MAX);
      return (
        transition.hook !== ignoredHook && transition.from <= until && transition.until + lagMs + SETTLE_MS >= from
      );
    });
  }

  #wasTarget(node: NodeId, since: number): boolean {
    return [...this.#watches.keys()].some(({ subject, closedAt }) => subject.node === node && closedAt >= since);
  }

  #beginTransition(hook: FaultHook | null): () => void {
    const transition = { hook, from: this.#signals.now(), until: Number.POSITIVE_INFINITY };
    this.#signals.isFaultFree = false;
    this.#transitions.push(transition);
    return () => {
      transition.until = this.#signals.now();
    };
  }

  #selectChecksToRun({ subject: { node, ports, signals } }: HookWatch): CheckSignal[] {
    const now = this.#signals.now();
    const checkSignals = [...ports, ...signals].filter((signal) => signal instanceof CheckSignal);
    return checkSignals.filter((signal) => signal.node === node || !this.#wasTarget(signal.node, now));
  }

  /** Starts the checks, and waits a limited time for their results, except for checks that are known to fail. */
  async #runChecks(signals: readonly CheckSignal[]): Promise<void> {
    // The two times are equal if the latest run passed, or if there was none.
    const awaited = signals.filter(
      (signal) => signal.lastSuccessAt === signal.lastRunAt || (signal.successes > 0 && signal.check.portFor),
    );
    for (const signal of signals) this.#signals.runCheck(signal);
    const limit = new Promise<void>((resolve) => this.#clock.after((HEALTH_CHECK_TIMEOUT_MS / 2) * MS, resolve));
    await Promise.race([Promise.all(awaited.map(({ answer }) => answer)), limit]);
  }

  #updateWatch(watch: HookWatch): void {
    const { hook } = watch.subject;
    watch.update(this.#signals.now(), {
      wasDisturbed: (from, until) => this.#wasDisturbed(from, until, hook),
      wasTarget: (node, since) => this.#wasTarget(node, since),
    });
    if (watch.proof !== null)
      this.#lagsMs.set(
        hook,
        Math.min(HOOK_LAG_MS_MAX, Math.max(this.#lagsMs.get(hook) ?? 0, watch.proof.from - watch.returnedAt)),
      );
  }

  #tick(): void {
    this.#stopTicking = this.#clock.after(TICK_MS * MS, () => this.#tick());
    const now = this.#signals.now();
    for (const watch of this.#watches.keys()) {
      if (!watch.isObserving(now)) continue;
      const intervalMs = Math.max(CHECK_INTERVAL_MS_MIN, (now - watch.returnedAt) / 4);
      for (const signal of this.#selectChecksToRun(watch))
        if (signal.lastRunAt <= watch.calledAt || now - signal.lastRunAt >= intervalMs) this.#signals.runCheck(signal);
      this.#updateWatch(watch);
    }
    for (const check of [...this.#waiting]) check();
  }

  #waitUntil(condition: () => boolean, then: () => void): void {
    const check = (): void => {
      if ((this.#isStopped || condition()) && this.#waiting.delete(check)) then();
    };
    this.#waiting.add(check);
    queueMicrotask(check);
  }
}
