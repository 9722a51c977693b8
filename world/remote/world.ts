/**
 * The world of an external cluster. The system file says where the nodes are and how to inject faults. This world
 * touches nothing else, and never starts or stops a process itself. A node's hooks run one after another, in the order
 * in which they were asked for.
 */

import { because } from '../../history/reasons/reason.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { inTime } from '../../runtime/in-time.ts';
import { isResponse } from '../../runtime/user-code/user-answers.ts';
import type { Capability } from '../capabilities.ts';
import { nodeEvent } from '../node-event.ts';
import { waitUntilReady } from '../processes/supervisor/readiness.ts';
import { trialClock } from '../processes/trial-clock.ts';
import {
  type Crashes,
  type DirectedLink,
  type Done,
  type Evidence,
  type Links,
  type NodeId,
  type NodeState,
  nodeIn,
  type Pauses,
  type RuledLink,
  type World,
  type WorldObserver,
} from '../world.ts';
import { type Checks, failureOfHook, probesOf, type RemoteNode } from './probes.ts';
import type { Watch } from './watch.ts';
import { HookWitness } from './witness.ts';

/** How long a node may take to serve again after its restart. */
const START_MS = 60_000;
/** A hook that takes longer hangs. */
const HOOK_MS = 120_000;
/** Calls of `cut` take turns, too. */
const NETWORK = Symbol('network');

type NodeHook = 'kill' | 'restart' | 'pause' | 'resume';

/** The functions through which a system reaches its nodes. */
export interface RemoteControls<Node> extends Checks<Node>, Partial<Record<NodeHook, (node: Node) => unknown>> {
  readonly name: string;
  readonly nodes?: number;
  cut?(links: readonly { readonly from: Node; readonly to: Node }[]): unknown;
}

export function elsewhereCapabilities<Node>(system: RemoteControls<Node>): ReadonlySet<Capability> {
  const can: Capability[] = [];
  if (system.cut !== undefined && system.nodes !== 1) can.push('links');
  if (system.kill !== undefined && system.restart !== undefined) can.push('kill');
  if (system.pause !== undefined && system.resume !== undefined) can.push('pause');
  return new Set(can);
}

export class ElsewhereWorld<Node extends RemoteNode> implements World {
  readonly kind = 'processes';
  readonly clock = trialClock(process.hrtime());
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
  readonly #turns = new Map<NodeId | typeof NETWORK, Promise<unknown>>();
  /** For each node that is starting, ends the wait for it. */
  readonly #endStart = new Map<NodeId, () => void>();
  #isStopped = false;
  readonly #cut = new Map<string, DirectedLink>();
  /** The names of the links that each watched call of `cut` has added. */
  readonly #cutWatches = new Map<Watch, readonly string[]>();
  readonly #stops = new Map<NodeId, { readonly watch: Watch; readonly at: number }>();

  constructor(system: RemoteControls<Node>, nodes: readonly Node[], observer: WorldObserver, startMs = START_MS) {
    this.#startMs = startMs;
    const can = elsewhereCapabilities(system);
    if (can.has('links')) this.links = { abilities: [], set: this.#setLinks.bind(this) };
    if (can.has('kill')) this.crashes = { kill: this.#kill.bind(this), restart: this.#restart.bind(this) };
    if (can.has('pause'))
      this.pauses = {
        pause: (id, done) => void this.#pause(id).then(done),
        resume: (id, done) => void this.#resume(id).then(done),
      };
    this.nodes = nodes.map(({ id }) => id);
    this.witness = new HookWitness(this.clock, this.nodes, probesOf(system, nodes));
    this.#system = system;
    this.#observer = observer;
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
  }

  readonly view: World['view'] = (id) => ({ id, state: this.#states.get(id) ?? 'running' });

  #setLinks(rules: readonly RuledLink[], done: () => void): void {
    const before = [...this.#cut.keys()];
    for (const { from, to, rule } of rules) {
      const name = `${from}>${to}`;
      if (!rule.cut && !rule.drop) this.#cut.delete(name);
      else if (!this.#cut.has(name)) this.#cut.set(name, { from, to });
    }
    const names = [...this.#cut.keys()];
    const added = new Map([...this.#cut].filter(([name]) => !before.includes(name)));
    const links = [...this.#cut.values()].map(({ from, to }) => ({ from: this.#node(from), to: this.#node(to) }));
    const call = async (): Promise<void> => {
      for (const [watch, own] of this.#cutWatches)
        if (!own.some((name) => names.includes(name)) && this.#cutWatches.delete(watch)) this.witness.close(watch);
      // Nobody would heal a fault that begins now.
      if (!this.#isStopped || added.size === 0) await this.#try('cut', () => this.#system.cut?.(links));
    };
    this.#inTurn(NETWORK, async () => {
      if (added.size > 0)
        this.#cutWatches.set(await this.witness.watch('cut', [...added.values()], call), [...added.keys()]);
      else if (names.length < before.length) await this.witness.undo('cut', call);
    }).then(done);
  }

  #kill(id: NodeId, done: Done): void {
    this.#become(id, 'killed');
    this.#stopNode('kill', id).then(({ isSeen, failed }) => done({ gone: isSeen, failed }));
  }

  #restart(id: NodeId, done: Done): void {
    this.#become(id, 'starting');
    new Promise<Evidence>((started) => {
      let stopWaiting: (() => void) | undefined;
      let isOver = false;
      let wasDown = false;
      this.#endStart.set(id, () => {
        isOver = true;
        stopWaiting?.();
        if (!this.#isStopped) started({ served: false, reason: 'was killed while it started' });
      });
      const call = () => {
        wasDown = this.#endStop(id);
        if (wasDown) this.#event(id, 'started');
        return this.#call('restart', id);
      };
      this.#inTurn(id, () => this.witness.undo('kill', call)).then((failed) => {
        if (isOver) return;
        stopWaiting = waitUntilReady(this.#node(id), this.#system, this.#startMs, {
          ready: () => {
            void this.witness.lookForComebacks();
            started({ served: true, failed });
            this.#become(id, 'running');
            if (wasDown) this.#event(id, 'serving');
          },
          late: (reason) => started({ served: false, failed, reason }),
        });
      });
    }).then(done);
  }

  /** Stops probing the nodes. */
  stop(): void {
    for (const id of this.nodes) this.#endStop(id);
    this.witness.stop();
    this.#isStopped = true;
    for (const end of this.#endStart.values()) end();
  }

  async #pause(id: NodeId): Promise<Evidence> {
    const { state } = this.view(id);
    if (state !== 'running') return { note: `is ${state}` };
    this.#become(id, 'paused');
    const { failed } = await this.#stopNode('pause', id);
    return { failed };
  }

  async #resume(id: NodeId): Promise<Evidence> {
    const { state } = this.view(id);
    if (state !== 'paused') return { note: `is ${state}` };
    this.#become(id, 'running');
    const call = async (): Promise<Evidence> => {
      const wasPaused = this.#endStop(id);
      const failed = await this.#call('resume', id);
      if (wasPaused && failed === null) this.#event(id, 'resumed');
      return { state: failed === null ? 'running' : 'paused', failed };
    };
    return this.#inTurn(id, () => this.witness.undo('pause', call));
  }

  #stopNode(hook: 'kill' | 'pause', id: NodeId): Promise<{ isSeen: boolean; failed: string | null }> {
    return this.#inTurn(id, async () => {
      let failed: string | null = null;
      const watch = await this.witness.watch(hook, id, async () => {
        this.#endStop(id);
        failed = await this.#call(hook, id);
      });
      this.#stops.set(id, { watch, at: this.clock.now() });
      return { isSeen: watch.proof !== null, failed };
    });
  }

  /** Ends the watch over a killed or paused node. If it was seen to stop, records that and returns true. */
  #endStop(id: NodeId): boolean {
    const stop = this.#stops.get(id);
    if (stop === undefined) return false;
    const { watch, at } = stop;
    this.#stops.delete(id);
    this.witness.close(watch);
    if (watch.proof !== null) this.#event(id, watch.subject.hook === 'kill' ? 'exited' : 'paused', at);
    return watch.proof !== null;
  }

  /** Runs `act`, which must not reject, once everything that was asked of this node before has ended. */
  #inTurn<T>(subject: NodeId | typeof NETWORK, act: () => Promise<T>): Promise<T> {
    const turn = (this.#turns.get(subject) ?? Promise.resolve()).then(act);
    this.#turns.set(subject, turn);
    return turn;
  }

  async #call(hook: NodeHook, id: NodeId): Promise<string | null> {
    // Nobody would heal a fault that begins now.
    if (this.#isStopped && (hook === 'kill' || hook === 'pause')) return 'the trial is over';
    return this.#try(hook, () => this.#system[hook]?.(this.#node(id)));
  }

  /**
   * Resolves to null, or to the error message. A failure ends the trial, because its fault record can no longer be
   * trusted.
   */
  async #try(name: string, act: () => unknown): Promise<string | null> {
    const limitMs = Math.max(HOOK_MS, this.#startMs);
    const late = `it did not end within ${limitMs / 1000} s (to wait longer, set --start-time)`;
    try {
      const answer = await inTime(Promise.resolve(act()), limitMs, late);
      // Otherwise a restart that was refused would look like a store that does not come back.
      if (isResponse(answer) && answer.status >= 400) throw new Error(`it got HTTP ${answer.status}`);
      return null;
    } catch (error) {
      const failed = failureOfHook(error);
      this.#observer.failure(because('function-failed', { name, system: this.#system.name, cause: failed }), null);
      return failed;
    }
  }

  #become(id: NodeId, state: NodeState): void {
    this.#endStart.get(id)?.();
    this.#endStart.delete(id);
    this.#states.set(id, state);
  }

  #event(id: NodeId, kind: NodeEvent['kind'], at = this.clock.now()): void {
    if (!this.#isStopped) this.#observer.nodeEvent(nodeEvent(at, id, kind, { asked: true }));
  }

  #node(id: NodeId): Node {
    return nodeIn(this.#nodes, id);
  }
}
