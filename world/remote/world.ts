/**
 * The world of an external cluster. The system file says where the nodes are and how to inject faults. This world touches nothing else,
 * and never starts or stops a process itself.
 */

import { because } from '../../history/reasons/reason.ts';
import { messageOf } from '../../runtime/user-answers.ts';
import { nodeEvent } from '../node-event.ts';
import { acceptsConnections, waitUntilReady } from '../processes/supervisor/readiness.ts';
import { trialClock } from '../processes/trial-clock.ts';
import {
  allLinks,
  type Capability,
  type DirectedLink,
  type Evidence,
  type LinkCounts,
  type NodeId,
  type NodeState,
  nodeIn,
  type RuledLink,
  type World,
  type WorldObserver,
} from '../world.ts';

/** How long a node may take to serve again after its restart. */
const START_MS = 60_000;

interface RemoteNode {
  readonly id: NodeId;
  readonly host: string;
  readonly port: number;
}

/** The functions through which a system reaches its nodes. */
export interface RemoteControls<Node>
  extends Partial<Record<'ready' | 'kill' | 'restart' | 'pause' | 'resume', (node: Node) => unknown>> {
  readonly name: string;
  cut?(links: readonly { readonly from: Node; readonly to: Node }[]): unknown;
}

type Done = (evidence: Evidence) => void;

export function elsewhereCapabilities<Node>(system: RemoteControls<Node>): ReadonlySet<Capability> {
  const can: Capability[] = [];
  if (system.cut !== undefined) can.push('links');
  if (system.kill !== undefined && system.restart !== undefined) can.push('kill');
  if (system.pause !== undefined && system.resume !== undefined) can.push('pause');
  return new Set(can);
}

export class ElsewhereWorld<Node extends RemoteNode> implements World {
  readonly kind = 'processes';
  readonly clock = trialClock(process.hrtime());
  readonly capabilities: ReadonlySet<Capability>;
  readonly nodes: readonly NodeId[];
  readonly #system: RemoteControls<Node>;
  readonly #observer: WorldObserver;
  readonly #nodes: ReadonlyMap<NodeId, Node>;
  readonly #states = new Map<NodeId, NodeState>();
  readonly #startMs: number;
  readonly #stopWaiting: (() => void)[] = [];
  /** The cut links, and how often each was cut. Messages are not counted here, so a successful `cut` call is the evidence. */
  readonly #cut = new Map<string, DirectedLink>();
  readonly #cuts = new Map<string, number>();

  constructor(system: RemoteControls<Node>, nodes: readonly Node[], observer: WorldObserver, startMs = START_MS) {
    this.#startMs = startMs;
    this.capabilities = elsewhereCapabilities(system);
    this.nodes = nodes.map(({ id }) => id);
    this.#system = system;
    this.#observer = observer;
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
  }

  readonly view: World['view'] = (id) => ({ id, state: this.#states.get(id) ?? 'running' });

  setLinks(rules: readonly RuledLink[], done: () => void): void {
    const before = [...this.#cut.keys()].join();
    for (const { from, to, rule } of rules) {
      const name = `${from}>${to}`;
      if (!rule.cut && !rule.drop) this.#cut.delete(name);
      else if (!this.#cut.has(name)) this.#cut.set(name, { from, to });
    }
    if ([...this.#cut.keys()].join() === before) {
      this.clock.after(0, done);
      return;
    }
    const links = [...this.#cut.values()].map(({ from, to }) => ({ from: this.#node(from), to: this.#node(to) }));
    this.#try('cut', () => this.#system.cut?.(links)).then((failed) => {
      if (failed === null) for (const name of this.#cut.keys()) this.#cuts.set(name, (this.#cuts.get(name) ?? 0) + 1);
      done();
    });
  }

  linkCounts(done: (counts: readonly LinkCounts[]) => void): void {
    const none = { sent: 0, delivered: 0, delayed: 0, duplicated: 0, reordered: 0 };
    const links = allLinks(this.nodes);
    const counts = links.map(({ from, to }) => ({ from, to, ...none, dropped: this.#cuts.get(`${from}>${to}`) ?? 0 }));
    this.clock.after(0, () => done(counts));
  }

  kill(id: NodeId, done: Done): void {
    const node = this.#node(id);
    this.#try('kill', () => this.#system.kill?.(node)).then(async (failed) => {
      const gone = !(await acceptsConnections(node.host, node.port));
      if (failed === null) this.#become(id, 'killed');
      done({ gone, failed });
    });
  }

  restart(id: NodeId, done: Done): void {
    const node = this.#node(id);
    this.#states.set(id, 'starting');
    this.#try('restart', () => this.#system.restart?.(node)).then((failed) => {
      new Promise<Evidence>((started) => {
        const stop = waitUntilReady(node, this.#system, this.#startMs, {
          ready: () => {
            this.#become(id, 'running');
            started({ served: true, failed });
          },
          late: (reason) => started({ served: false, failed, reason }),
        });
        this.#stopWaiting.push(stop);
      }).then(done);
    });
  }

  pause(id: NodeId, done: Done): void {
    this.#try('pause', () => this.#system.pause?.(this.#node(id))).then((failed) => {
      if (failed === null) this.#become(id, 'paused');
      done({ state: this.view(id).state, failed });
    });
  }

  resume(id: NodeId, done: Done): void {
    this.#try('resume', () => this.#system.resume?.(this.#node(id))).then((failed) => {
      if (failed === null) this.#become(id, 'running');
      done({ state: this.view(id).state, failed });
    });
  }

  /** Stops asking restarted nodes whether they are ready. */
  stop(): void {
    for (const stop of this.#stopWaiting) stop();
  }

  readonly setClock = refuse;
  readonly resetClock = refuse;
  readonly setDisk = refuse;
  readonly wipe = refuse;
  readonly flipBit = refuse;

  /** Resolves to null, or to the error message. A failure ends the trial, because its fault record can no longer be trusted. */
  async #try(name: string, act: () => unknown): Promise<string | null> {
    try {
      await act();
      return null;
    } catch (error) {
      const failed = messageOf(error);
      this.#observer.failure(because('function-failed', { name, system: this.#system.name, cause: failed }), null);
      return failed;
    }
  }

  #become(node: NodeId, state: NodeState): void {
    this.#states.set(node, state);
    const kind = state === 'killed' ? 'exited' : state === 'paused' ? 'paused' : 'resumed';
    this.#observer.nodeEvent(nodeEvent(this.clock.now(), node, kind, { asked: true }));
  }

  #node(id: NodeId): Node {
    return nodeIn(this.#nodes, id);
  }
}

function refuse(): never {
  throw new Error('this can not be done to a cluster that runs elsewhere');
}
