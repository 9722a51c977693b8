/** Watches the calls of a running cluster's hooks. It notes all faults, so that none vouches for another. */

import { MS } from '../../history/time-units.ts';
import type { Clock, DirectedLink, Done, Effect, Hook, NodeId, Witness } from '../world.ts';
import { Comebacks } from './comebacks.ts';
import { hookEffect } from './hook-effect.ts';
import { PROBE_TIMEOUT_MS, type Probe } from './probes.ts';
import type { Sign } from './sign.ts';
import { ProbedSign, Signs } from './signs.ts';
import { LATE_MS, Watch, type Watched } from './watch.ts';

const TICK_MS = 25;
const PROBE_EVERY_MS_MIN = 100;
/** How long it takes until a change shows. */
const SETTLE_MS = 100;
/** A node that has just come back may still start an election. */
const STEADY_MS = 1000;

/** A time in which a fault began or ended. `hook` is null for faults of other kinds. */
interface Change {
  readonly hook: Hook | null;
  readonly from: number;
  until: number;
}

export class HookWitness implements Witness {
  readonly #clock: Clock;
  readonly #nodes: readonly NodeId[];
  readonly #signs: Signs;
  /** Each watch, and when it began on the trial's clock. */
  readonly #watches = new Map<Watch, number>();
  readonly #changes: Change[] = [];
  /** For each hook that has been seen to work, the longest that it took to act after its return. */
  readonly #lagsMs = new Map<Hook, number>();
  readonly #comebacks = new Comebacks();
  readonly #waiting = new Set<() => void>();
  #isStopped = false;
  #stopTicking: (() => void) | null = null;

  constructor(clock: Clock, nodes: readonly NodeId[], probes: readonly Probe[]) {
    this.#clock = clock;
    this.#nodes = nodes;
    this.#signs = new Signs(clock, nodes, probes);
  }

  readonly operation: Witness['operation'] = (node, kind) => {
    if (this.#stopTicking === null) this.#tick();
    return this.#signs.operation(node, kind);
  };

  otherFault(): () => void {
    return this.#change(null);
  }

  serving(): NodeId[] {
    const now = this.#signs.now();
    return this.#nodes.filter((node) => {
      const { operations, writes } = this.#signs.ofClients(node);
      const { successes, workedAt } = writes.successes > 0 ? writes : operations;
      return successes > 0 && !this.#wasDisturbed(workedAt - STEADY_MS, now);
    });
  }

  effectOf(hook: Hook, nodes: readonly NodeId[], since: number, done: Done<Effect>): void {
    const recent = [...this.#watches].flatMap(([watch, at]) =>
      at >= since && watch.subject.hook === hook ? watch : [],
    );
    const watches = (hook === 'cut' ? [null] : nodes).flatMap(
      (node) => recent.find(({ subject }) => subject.node === node) ?? [],
    );
    this.#when(
      () => watches.every(({ isDecided }) => isDecided),
      () => {
        done(
          hookEffect(
            hook,
            watches,
            this.#signs.probed.filter(({ probe }) => probe.to !== undefined),
          ),
        );
      },
    );
  }

  neverUndone(done: (hook: Hook | null) => void): void {
    void this.lookForComebacks().then(() => done(this.#comebacks.neverSeen()));
  }

  /** Probes what the faults have silenced. A node that is back may fail again before any client reaches it. */
  async lookForComebacks(): Promise<void> {
    const probed = this.#comebacks.awaitedSigns().filter((sign) => sign instanceof ProbedSign);
    const askAgain = async (sign: ProbedSign): Promise<void> => {
      await sign.answer;
      this.#signs.ask(sign);
      await sign.answer;
    };
    await Promise.all(probed.map(askAgain));
  }

  /** Calls a hook that begins a fault on a node or on links. `call` must not reject. */
  async watch(hook: Hook, target: NodeId | readonly DirectedLink[], call: () => Promise<unknown>): Promise<Watch> {
    const watch = new Watch(typeof target === 'string' ? this.#ofNode(hook, target) : this.#ofLinks(target));
    if (this.#stopTicking === null) this.#tick();
    this.#watches.set(watch, this.#clock.now());
    await this.#probe(this.#probedOf(watch));
    if (hook === 'kill') this.#comebacks.killing(watch.subject.node);
    const changed = this.#change(hook);
    watch.called(this.#signs.now());
    await call();
    watch.returned(this.#signs.now());
    changed();
    // A killed node may be started again at once.
    if (hook === 'kill')
      await this.#probe(this.#probedOf(watch).filter(({ node, probe }) => probe.portFor && node === target));
    this.#look(watch);
    return watch;
  }

  /** Calls a hook that ends a fault. */
  undo<T>(hook: Hook, call: () => Promise<T>): Promise<T> {
    const changed = this.#change(hook);
    return call().finally(changed);
  }

  close(watch: Watch): void {
    watch.close(this.#signs.now());
    this.#comebacks.expect(watch, this.#signsOfComeback(watch));
  }

  #signsOfComeback({ proof, subject }: Watch): Sign[] {
    // A leader that was replaced does not lead again.
    if (proof === null)
      return subject.signs.filter(
        (sign) => sign.successes > 0 && !(sign instanceof ProbedSign && sign.probe.isOfLeader),
      );
    const { sign } = proof;
    // A store may serve although a link is still cut.
    const isOfLink = sign instanceof ProbedSign && sign.probe.to !== undefined;
    const { operations, writes } = this.#signs.ofClients(sign.node);
    return isOfLink ? [sign] : [sign, subject.hook === 'cut' ? writes : operations];
  }

  /** Also ends all waits, so that no heal is left undone. */
  stop(): void {
    this.#isStopped = true;
    this.#stopTicking?.();
    for (const check of [...this.#waiting]) check();
  }

  #ofNode(hook: Hook, node: NodeId): Watched {
    const clients = [this.#signs.ofClients(node).operations];
    const ports = this.#signs.probed.filter(({ probe }) => probe.portFor === hook);
    const otherClients = this.#nodes.filter((id) => id !== node).map((id) => this.#signs.ofClients(id).operations);
    const checks = this.#checks().filter((sign) => sign.node === node);
    return { hook, node, ports, clients, otherClients, signs: [...checks, ...clients] };
  }

  /** A node that is cut off may still serve reads, and its loss may show on any other. */
  #ofLinks(links: readonly DirectedLink[]): Watched {
    const reaches = this.#signs.probed.filter(({ probe }) =>
      links.some(({ from, to }) => from === probe.node && to === probe.to),
    );
    const all = this.#nodes.map((node) => this.#signs.ofClients(node));
    const signs =
      reaches.length > 0
        ? reaches
        : [
            ...all.flatMap(({ operations, writes, reads }) => [operations, writes, reads]),
            ...this.#checks(),
            ...this.#leadersCutOff(links),
          ];
    const clients = all.map(({ operations }) => operations);
    return { hook: 'cut', node: null, ports: [], signs, clients, otherClients: [] };
  }

  /** A leader also steps down some time after its followers have stopped, so none of them may have. */
  #leadersCutOff(links: readonly DirectedLink[]): Sign[] {
    if (this.#nodes.some((node) => this.#wasTarget(node, this.#signs.now() - STEADY_MS))) return [];
    const isCutOff = (node: NodeId) => 2 * links.filter(({ from }) => from === node).length >= this.#nodes.length;
    return this.#signs.probed.filter(({ node, probe }) => probe.isOfLeader && isCutOff(node));
  }

  #checks(): Sign[] {
    return this.#signs.probed.filter(
      ({ probe }) => probe.portFor === undefined && probe.to === undefined && !probe.isOfLeader,
    );
  }

  #wasDisturbed(from: number, until: number, own?: Hook): boolean {
    return this.#changes.some((change) => {
      const lagMs = change.hook === null ? 0 : (this.#lagsMs.get(change.hook) ?? LATE_MS);
      return change.hook !== own && change.from <= until && change.until + lagMs + SETTLE_MS >= from;
    });
  }

  #wasTarget(node: NodeId, since: number): boolean {
    return [...this.#watches.keys()].some(({ subject, closedAt }) => subject.node === node && closedAt >= since);
  }

  #change(hook: Hook | null): () => void {
    const change = { hook, from: this.#signs.now(), until: Number.POSITIVE_INFINITY };
    this.#signs.isCalm = false;
    this.#changes.push(change);
    return () => {
      change.until = this.#signs.now();
    };
  }

  #probedOf({ subject: { node, ports, signs } }: Watch): ProbedSign[] {
    const now = this.#signs.now();
    const probed = [...ports, ...signs].filter((sign) => sign instanceof ProbedSign);
    return probed.filter((sign) => sign.node === node || !this.#wasTarget(sign.node, now));
  }

  /** Waits a while for the answers, unless a probe is known not to work. */
  async #probe(signs: readonly ProbedSign[]): Promise<void> {
    const awaited = signs.filter(
      (sign) => sign.workedAt === sign.askedAt || (sign.successes > 0 && sign.probe.portFor),
    );
    for (const sign of signs) this.#signs.ask(sign);
    const limit = new Promise<void>((resolve) => this.#clock.after((PROBE_TIMEOUT_MS / 2) * MS, resolve));
    await Promise.race([Promise.all(awaited.map(({ answer }) => answer)), limit]);
  }

  #look(watch: Watch): void {
    const { hook } = watch.subject;
    watch.look(this.#signs.now(), {
      wasDisturbed: (from, until) => this.#wasDisturbed(from, until, hook),
      wasTarget: (node, since) => this.#wasTarget(node, since),
    });
    if (watch.proof !== null)
      this.#lagsMs.set(
        hook,
        Math.min(LATE_MS, Math.max(this.#lagsMs.get(hook) ?? 0, watch.proof.from - watch.returnedAt)),
      );
  }

  #tick(): void {
    this.#stopTicking = this.#clock.after(TICK_MS * MS, () => this.#tick());
    const now = this.#signs.now();
    for (const watch of this.#watches.keys()) {
      if (!watch.isLooking(now)) continue;
      const everyMs = Math.max(PROBE_EVERY_MS_MIN, (now - watch.returnedAt) / 4);
      for (const sign of this.#probedOf(watch))
        if (sign.askedAt <= watch.calledAt || now - sign.askedAt >= everyMs) this.#signs.ask(sign);
      this.#look(watch);
    }
    for (const check of [...this.#waiting]) check();
  }

  #when(holds: () => boolean, then: () => void): void {
    const check = (): void => {
      if ((this.#isStopped || holds()) && this.#waiting.delete(check)) then();
    };
    this.#waiting.add(check);
    queueMicrotask(check);
  }
}
