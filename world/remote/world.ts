/**
 * The `World` of an external cluster, which Ordeal does not start. The user's system file says where the nodes are, and
 * has hooks (`kill`, `restart`, `pause`, `resume`, `cut`) that inject and heal faults. This class only calls these
 * hooks, through a `HookWitness` that checks their effect. A node's hooks run one at a time, in the order of the
 * requests.
 */

import { because } from '../../history/reasons/reason.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { isResponse } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import type { Capability } from '../capabilities.ts';
import { buildNodeEvent } from '../node-event.ts';
import { waitUntilReady } from '../processes/supervisor/readiness.ts';
import { createTrialClock } from '../processes/trial-clock.ts';
import {
  type Crashes,
  type DirectedLink,
  type Done,
  type Evidence,
  type Links,
  type NodeId,
  type NodeState,
  type Pauses,
  type RuledLink,
  requireNode,
  type World,
  type WorldObserver,
} from '../world.ts';
import { buildHealthChecks, describeHookError, type RemoteNode, type SystemChecks } from './health-checks.ts';
import type { HookWatch } from './hook-watch.ts';
import { HookWitness } from './witness.ts';

/** How long a node may take to serve again after its restart. */
const START_TIMEOUT_MS = 60_000;
/** A hook that takes longer is considered hung. */
const HOOK_TIMEOUT_MS = 120_000;
/** The key of the queue for calls of `cut`. All other queues belong to a node. */
const NETWORK = Symbol('network');

type NodeHook = 'kill' | 'restart' | 'pause' | 'resume';

/** The functions through which a system reaches its nodes. */
export interface RemoteControls<Node> extends SystemChecks<Node>, Partial<Record<NodeHook, (node: Node) => unknown>> {
  readonly name: string;
  readonly nodes?: number;
  cut?(links: readonly { readonly from: Node; readonly to: Node }[]): unknown;
}

export function remoteCapabilities<Node>(system: RemoteControls<Node>): ReadonlySet<Capability> {
  const capabilities: Capability[] = [];
  if (system.cut !== undefined && system.nodes !== 1) capabilities.push('links');
  if (system.kill !== undefined && system.restart !== undefined) capabilities.push('kill');
  if (system.pause !== undefined && system.resume !== undefined) capabilities.push('pause');
  return new Set(capabilities);
}

export class RemoteWorld<Node extends RemoteNode> implements World {
  readonly kind = 'processes';
  readonly clock = createTrialClock(process.hrtime());
  readonly witness: HookWitness;
  readonly links?: Links;
  readonly crashes?: Crashes;
  readonly pauses?: Pauses;
  readonly nodes: readonly NodeId[];
  readonly #system: RemoteControls<Node>;
  readonly #observer: WorldObserver;
  readonly #nodes: ReadonlyMap<NodeId, Node>;
  /** Each node's state once the hooks asked for so far have run, so that no fault picks a node that is being killed. */
  readonly #states = new Map<NodeId, NodeState>();
  readonly #startMs: number;
  readonly #queues = new Map<NodeId | typeof NETWORK, Promise<unknown>>();
  /** For each node that is starting, ends the wait for it. */
  readonly #cancelStartWait = new Map<NodeId, () => void>();
  #isStopped = false;
  readonly #cutLinks = new Map<string, DirectedLink>();
  /** The names of the links that each watched call of `cut` has added. */
  readonly #cutWatches = new Map<HookWatch, readonly string[]>();
  readonly #stoppedNodeWatches = new Map<NodeId, { readonly watch: HookWatch; readonly at: number }>();

  constructor(
    system: RemoteControls<Node>,
    nodes: readonly Node[],
    observer: WorldObserver,
    startMs = START_TIMEOUT_MS,
  ) {
    this.#startMs = startMs;
    const capabilities = remoteCapabilities(system);
    if (capabilities.has('links')) this.links = { abilities: [], set: this.#setLinks.bind(this) };
    if (capabilities.has('kill')) this.crashes = { kill: this.#kill.bind(this), restart: this.#restart.bind(this) };
    if (capabilities.has('pause'))
      this.pauses = {
        pause: (id, done) => void this.#pause(id).then(done),
        resume: (id, done) => void this.#resume(id).then(done),
      };
    this.nodes = nodes.map(({ id }) => id);
    this.witness = new HookWitness(this.clock, this.nodes, buildHealthChecks(system, nodes));
    this.#system = system;
    this.#observer = observer;
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
  }

  readonly view: World['view'] = (id) => ({ id, state: this.#states.get(id) ?? 'running' });

  #setLinks(rules: readonly RuledLink[], done: () => void): void {
    const before = [...this.#cutLinks.keys()];
    for (const { from, to, rule } of rules) {
      const name = `${from}>${to}`;
      if (!rule.cut && !rule.drop) this.#cutLinks.delete(name);
      else if (!this.#cutLinks.has(name)) this.#cutLinks.set(name, { from, to });
    }
    const names = [...this.#cutLinks.keys()];
    const added = new Map([...this.#cutLinks].filter(([name]) => !before.includes(name)));
    const links = [...this.#cutLinks.values()].map(({ from, to }) => ({ from: this.#node(from), to: this.#node(to) }));
    const call = async (): Promise<void> => {
      for (const [watch, watchedNames] of this.#cutWatches)
        if (!watchedNames.some((name) => names.includes(name)) && this.#cutWatches.delete(watch))
          this.witness.close(watch);
      // Nobody would heal a fault that begins now.
      if (!this.#isStopped || added.size === 0) await this.#runHook('cut', () => this.#system.cut?.(links));
    };
    this.#enqueue(NETWORK, async () => {
      if (added.size > 0)
        this.#cutWatches.set(await this.witness.watch('cut', [...added.values()], call), [...added.keys()]);
      else if (names.length < before.length) await this.witness.undo('cut', call);
    }).then(done);
  }

  #kill(id: NodeId, done: Done): void {
    this.#setState(id, 'killed');
    this.#stopNode('kill', id).then(({ isSeen, failed: hookError }) => done({ gone: isSeen, failed: hookError }));
  }

  #restart(id: NodeId, done: Done): void {
    this.#setState(id, 'starting');
    new Promise<Evidence>((resolve) => {
      let stopWaiting: (() => void) | undefined;
      let isCancelled = false;
      let wasDown = false;
      this.#cancelStartWait.set(id, () => {
        isCancelled = true;
        stopWaiting?.();
        if (!this.#isStopped) resolve({ served: false, reason: 'was killed while it started' });
      });
      const call = () => {
        wasDown = this.#closeStopWatch(id);
        if (wasDown) this.#recordEvent(id, 'started');
        return this.#callNodeHook('restart', id);
      };
      this.#enqueue(id, () => this.witness.undo('kill', call)).then((hookError) => {
        if (isCancelled) return;
        stopWaiting = waitUntilReady(this.#node(id), this.#system, this.#startMs, {
          ready: () => {
            void this.witness.checkRecovery();
            resolve({ served: true, failed: hookError });
            this.#setState(id, 'running');
            if (wasDown) this.#recordEvent(id, 'serving');
          },
          late: (reason) => resolve({ served: false, failed: hookError, reason }),
        });
      });
    }).then(done);
  }

  /** Stops the health checks and the waits for starting nodes. */
  stop(): void {
    for (const id of this.nodes) this.#closeStopWatch(id);
    this.witness.stop();
    this.#isStopped = true;
    for (const end of this.#cancelStartWait.values()) end();
  }

  async #pause(id: NodeId): Promise<Evidence> {
    const { state } = this.view(id);
    if (state !== 'running') return { note: `is ${state}` };
    this.#setState(id, 'paused');
    const { failed: hookError } = await this.#stopNode('pause', id);
    return { failed: hookError };
  }

  async #resume(id: NodeId): Promise<Evidence> {
    const { state } = this.view(id);
    if (state !== 'paused') return { note: `is ${state}` };
    this.#setState(id, 'running');
    const call = async (): Promise<Evidence> => {
      const wasPaused = this.#closeStopWatch(id);
      const hookError = await this.#callNodeHook('resume', id);
      if (wasPaused && hookError === null) this.#recordEvent(id, 'resumed');
      return { state: hookError === null ? 'running' : 'paused', failed: hookError };
    };
    return this.#enqueue(id, () => this.witness.undo('pause', call));
  }

  #stopNode(hook: 'kill' | 'pause', id: NodeId): Promise<{ isSeen: boolean; failed: string | null }> {
    return this.#enqueue(id, async () => {
      let hookError: string | null = null;
      const watch = await this.witness.watch(hook, id, async () => {
        this.#closeStopWatch(id);
        hookError = await this.#callNodeHook(hook, id);
      });
      this.#stoppedNodeWatches.set(id, { watch, at: this.clock.now() });
      return { isSeen: watch.proof !== null, failed: hookError };
    });
  }

  /** Ends the watch over a killed or paused node. If it was seen to stop, records that and returns true. */
  #closeStopWatch(id: NodeId): boolean {
    const stop = this.#stoppedNodeWatches.get(id);
    if (stop === undefined) return false;
    const { watch, at } = stop;
    this.#stoppedNodeWatches.delete(id);
    this.witness.close(watch);
    if (watch.proof !== null) this.#recordEvent(id, watch.subject.hook === 'kill' ? 'exited' : 'paused', at);
    return watch.proof !== null;
  }

  /** Runs `act`, which must not reject, once everything that was asked of this node before has ended. */
  #enqueue<T>(subject: NodeId | typeof NETWORK, act: () => Promise<T>): Promise<T> {
    const result = (this.#queues.get(subject) ?? Promise.resolve()).then(act);
    this.#queues.set(subject, result);
    return result;
  }

  async #callNodeHook(hook: NodeHook, id: NodeId): Promise<string | null> {
    // Nobody would heal a fault that begins now.
    if (this.#isStopped && (hook === 'kill' || hook === 'pause')) return 'the trial is over';
    return this.#runHook(hook, () => this.#system[hook]?.(this.#node(id)));
  }

  /**
   * Resolves to null, or to the error message. A failure ends the trial, because its fault record can no longer be
   * trusted.
   */
  async #runHook(name: string, act: () => unknown): Promise<string | null> {
    const limitMs = Math.max(HOOK_TIMEOUT_MS, this.#startMs);
    const timeoutMessage = `it did not end within ${limitMs / 1000} s (to wait longer, set --start-time)`;
    try {
      const answer = await withTimeout(Promise.resolve(act()), limitMs, timeoutMessage);
      // Otherwise a restart that was refused would look like a store that does not come back.
      if (isResponse(answer) && answer.status >= 400) throw new Error(`it got HTTP ${answer.status}`);
      return null;
    } catch (error) {
      const hookError = describeHookError(error);
      this.#observer.failure(because('function-failed', { name, system: this.#system.name, cause: hookError }), null);
      return hookError;
    }
  }

  #setState(id: NodeId, state: NodeState): void {
    this.#cancelStartWait.get(id)?.();
    this.#cancelStartWait.delete(id);
    this.#states.set(id, state);
  }

  #recordEvent(id: NodeId, kind: NodeEvent['kind'], at = this.clock.now()): void {
    // `asked` marks an event that Ordeal brought about, unlike a crash.
    if (!this.#isStopped) this.#observer.nodeEvent(buildNodeEvent(at, id, kind, { asked: true }));
  }

  #node(id: NodeId): Node {
    return requireNode(this.#nodes, id);
  }
}
