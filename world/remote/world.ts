/**
 * The world of an external cluster. The system file says where the nodes are and how to inject faults. This world touches nothing else,
 * and never starts or stops a process itself. A node's hooks run one after another, in the order in which they were asked for.
 */

import { because } from '../../history/reasons/reason.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { inTime } from '../../runtime/in-time.ts';
import { isResponse, messageOf } from '../../runtime/user-answers.ts';
import type { Capability } from '../capabilities.ts';
import { nodeEvent } from '../node-event.ts';
import { acceptsConnections, waitUntilReady } from '../processes/supervisor/readiness.ts';
import { trialClock } from '../processes/trial-clock.ts';
import {
  allLinks,
  type Crashes,
  type DirectedLink,
  type Done,
  type Evidence,
  type LinkCounts,
  type Links,
  type NodeId,
  type NodeState,
  nodeIn,
  type Pauses,
  type RuledLink,
  type World,
  type WorldObserver,
} from '../world.ts';

/** How long a node may take to serve again after its restart. */
const START_MS = 60_000;
/** A hook that takes longer hangs. */
const HOOK_MS = 120_000;
/** Calls of `cut` take turns, too. */
const NETWORK = Symbol('network');

type NodeHook = 'kill' | 'restart' | 'pause' | 'resume';

interface RemoteNode {
  readonly id: NodeId;
  readonly host: string;
  readonly port: number;
}

/** The functions through which a system reaches its nodes. */
export interface RemoteControls<Node> extends Partial<Record<'ready' | NodeHook, (node: Node) => unknown>> {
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
  /** The cut links, and how often each was cut. Messages are not counted here, so a successful `cut` call is the evidence. */
  readonly #cut = new Map<string, DirectedLink>();
  readonly #cuts = new Map<string, number>();

  constructor(system: RemoteControls<Node>, nodes: readonly Node[], observer: WorldObserver, startMs = START_MS) {
    this.#startMs = startMs;
    const can = elsewhereCapabilities(system);
    if (can.has('links'))
      this.links = { abilities: [], set: this.#setLinks.bind(this), counts: this.#linkCounts.bind(this) };
    if (can.has('kill')) this.crashes = { kill: this.#kill.bind(this), restart: this.#restart.bind(this) };
    if (can.has('pause'))
      this.pauses = {
        pause: (id, done) => void this.#signal('pause', id, ['running', 'paused']).then(done),
        resume: (id, done) => void this.#signal('resume', id, ['paused', 'running']).then(done),
      };
    this.nodes = nodes.map(({ id }) => id);
    this.#system = system;
    this.#observer = observer;
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
  }

  readonly view: World['view'] = (id) => ({ id, state: this.#states.get(id) ?? 'running' });

  #setLinks(rules: readonly RuledLink[], done: () => void): void {
    const before = [...this.#cut.keys()].join();
    for (const { from, to, rule } of rules) {
      const name = `${from}>${to}`;
      if (!rule.cut && !rule.drop) this.#cut.delete(name);
      else if (!this.#cut.has(name)) this.#cut.set(name, { from, to });
    }
    const names = [...this.#cut.keys()];
    const links = [...this.#cut.values()].map(({ from, to }) => ({ from: this.#node(from), to: this.#node(to) }));
    this.#inTurn(NETWORK, async () => {
      if (names.join() === before || (await this.#try('cut', () => this.#system.cut?.(links))) !== null) return;
      for (const name of names) this.#cuts.set(name, (this.#cuts.get(name) ?? 0) + 1);
    }).then(done);
  }

  #linkCounts(done: (counts: readonly LinkCounts[]) => void): void {
    const none = { sent: 0, delivered: 0, delayed: 0, duplicated: 0, reordered: 0 };
    const links = allLinks(this.nodes);
    const counts = links.map(({ from, to }) => ({ from, to, ...none, dropped: this.#cuts.get(`${from}>${to}`) ?? 0 }));
    this.clock.after(0, () => done(counts));
  }

  #kill(id: NodeId, done: Done): void {
    const { host, port } = this.#node(id);
    this.#become(id, 'killed');
    this.#inTurn(id, async () => {
      const failed = await this.#call('kill', id);
      if (failed === null) this.#event(id, 'exited');
      return { gone: !(await acceptsConnections(host, port)), failed };
    }).then(done);
  }

  #restart(id: NodeId, done: Done): void {
    this.#become(id, 'starting');
    new Promise<Evidence>((started) => {
      let stopWaiting: (() => void) | undefined;
      let isOver = false;
      this.#endStart.set(id, () => {
        isOver = true;
        stopWaiting?.();
        if (!this.#isStopped) started({ served: false, reason: 'was killed while it started' });
      });
      this.#inTurn(id, () => {
        this.#event(id, 'started');
        return this.#call('restart', id);
      }).then((failed) => {
        if (isOver) return;
        stopWaiting = waitUntilReady(this.#node(id), this.#system, this.#startMs, {
          ready: () => {
            started({ served: true, failed });
            this.#become(id, 'running');
            this.#event(id, 'serving');
          },
          late: (reason) => started({ served: false, failed, reason }),
        });
      });
    }).then(done);
  }

  /** Stops asking restarted nodes whether they are ready. */
  stop(): void {
    this.#isStopped = true;
    for (const end of this.#endStart.values()) end();
  }

  async #signal(hook: 'pause' | 'resume', id: NodeId, [from, to]: readonly [NodeState, NodeState]): Promise<Evidence> {
    const { state } = this.view(id);
    if (state !== from) return { note: `is ${state}` };
    this.#become(id, to);
    return this.#inTurn(id, async () => {
      const failed = await this.#call(hook, id);
      if (failed === null) this.#event(id, `${hook}d`);
      return { state: failed === null ? to : from, failed };
    });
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

  /** Resolves to null, or to the error message. A failure ends the trial, because its fault record can no longer be trusted. */
  async #try(name: string, act: () => unknown): Promise<string | null> {
    const limitMs = Math.max(HOOK_MS, this.#startMs);
    const late = `it did not end within ${limitMs / 1000} s (to wait longer, set --start-time)`;
    try {
      const answer = await inTime(Promise.resolve(act()), limitMs, late);
      // Otherwise a restart that was refused would look like a store that does not come back.
      if (isResponse(answer) && answer.status >= 400) throw new Error(`it got HTTP ${answer.status}`);
      return null;
    } catch (error) {
      const failed = messageOf(error);
      this.#observer.failure(because('function-failed', { name, system: this.#system.name, cause: failed }), null);
      return failed;
    }
  }

  #become(id: NodeId, state: NodeState): void {
    this.#endStart.get(id)?.();
    this.#endStart.delete(id);
    this.#states.set(id, state);
  }

  #event(id: NodeId, kind: NodeEvent['kind']): void {
    if (!this.#isStopped) this.#observer.nodeEvent(nodeEvent(this.clock.now(), id, kind, { asked: true }));
  }

  #node(id: NodeId): Node {
    return nodeIn(this.#nodes, id);
  }
}
