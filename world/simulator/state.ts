/**
 * The state that all parts of a `SimulatedWorld` share: virtual time, the event heap, the nodes, the observers, and the
 * trace, by whose hash two runs of a seed are compared.
 */

import type { Json } from '../../history/operation.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import type { Host } from '../host.ts';
import type { HostedNode, NodeProtocol, NodeStart } from '../hosted-node.ts';
import { buildNodeEvent } from '../node-event.ts';
import type { LinkAbility, NodeId, WorldObserver } from '../world.ts';
import { FaultConditions } from './conditions.ts';
import type { HandlerListener, NodeDelivery } from './debug-stops.ts';
import { EventHeap } from './heap.ts';
import type { WorldMark } from './marks.ts';
import { SimulatedNode } from './node.ts';
import type { DiskOptions, NetworkOptions, ProcessOptions, SimulatorOptions } from './options.ts';
import { EVENT, nameOfEvent, type TraceEvent, TraceHash } from './trace.ts';
import type { InvariantViolation, InvariantWatch } from './watch.ts';

/** Additional callbacks that only a simulated world makes. */
export interface SimulatedObserver extends WorldObserver {
  /** Called once for each violated invariant. */
  invariantBroken?(violation: InvariantViolation): void;
}

/** The code that a system brings to the simulator. */
export interface SimulatorParts<P extends NodeProtocol = NodeProtocol> {
  createNode(host: Host<P>, settings: P['settings'] & NodeStart): HostedNode<P>;
  /** Default: all. */
  readonly linkAbilities?: readonly LinkAbility[];
  /** False if the nodes keep their files elsewhere than on their host's disk. */
  readonly usesHostDisks?: boolean;
  /** Called for every event of the trace, after it was absorbed into the hash. */
  readonly trace?: (event: TraceEvent) => void;
  /** Asked before each event and answer of a node. It returns a listener if a debugger stops there. */
  readonly findDebugStop?: ((delivery: NodeDelivery) => HandlerListener | undefined) | undefined;
  /** Checks invariants after every event. */
  createWatch?(state: SimulatorState<P>): InvariantWatch;
}

export interface TrialTimer {
  readonly fire: () => void;
  cancelled: boolean;
}

export class SimulatorState<P extends NodeProtocol = NodeProtocol> {
  /** Virtual time, in nanoseconds. */
  now = 0;
  /** Events handled so far. */
  events = 0;
  /** The node that ran last, and whether its code is running now. */
  lastNode: NodeId | null = null;
  isInNode = false;
  /** The id of the message that the current event delivers. */
  handledMessage: number | undefined;
  network: NetworkOptions;
  disk: DiskOptions;
  process: ProcessOptions;
  readonly seed: number;
  readonly options: SimulatorOptions<P>;
  readonly observer: SimulatedObserver;
  readonly parts: SimulatorParts<P>;
  readonly heap = new EventHeap<unknown>();
  readonly hash = new TraceHash();
  readonly nodes: readonly SimulatedNode[];
  readonly violations: InvariantViolation[] = [];
  /** Coverage marks: how often each named rare situation has occurred. */
  readonly marks = new Map<string, number>();
  /** The current faults on nodes and links. */
  readonly conditions: FaultConditions;
  readonly watch: InvariantWatch | null;
  /** Called after the next event in which a node becomes leader. */
  electionWaiters: (() => void)[] = [];
  private readonly byId = new Map<NodeId, SimulatedNode>();

  constructor(options: SimulatorOptions<P>, observer: SimulatedObserver, parts: SimulatorParts<P>) {
    this.options = options;
    this.observer = observer;
    this.parts = parts;
    this.seed = options.seed;
    this.network = options.network;
    this.disk = options.disk;
    this.process = options.process;
    this.nodes = options.nodes.map((id, index) => new SimulatedNode(id, index));
    for (const node of this.nodes) this.byId.set(node.id, node);
    this.conditions = new FaultConditions(this.nodes.length);
    this.watch = parts.createWatch?.(this) ?? null;
  }

  find(id: NodeId): SimulatedNode | undefined {
    return this.byId.get(id);
  }

  /** Throws RangeError for an unknown node. */
  node(id: NodeId): SimulatedNode {
    const node = this.byId.get(id);
    if (node === undefined)
      throw new RangeError(`there is no node ${id} in this world: its nodes are ${this.options.nodes.join(', ')}`);
    return node;
  }

  /** Schedules a callback for the trial, a client or the nemesis; the returned function cancels it. */
  after(delayNs: number, fire: () => void): () => void {
    const timer: TrialTimer = { fire, cancelled: false };
    this.heap.push(this.now + Math.max(0, Math.ceil(delayNs)), EVENT.trialTimer, -1, timer);
    return () => {
      timer.cancelled = true;
    };
  }

  /** Reports a violation. Only the first one of each invariant is kept. */
  reportViolation(violation: InvariantViolation): void {
    if (this.violations.some((earlier) => earlier.invariant === violation.invariant)) return;
    const { handledMessage } = this;
    this.violations.push(violation);
    this.observer.invariantBroken?.({
      ...violation,
      facts: { ...violation.facts, ...(handledMessage !== undefined && { handledMessage }) },
    });
  }

  mark(name: string): void {
    this.marks.set(name, (this.marks.get(name) ?? 0) + 1);
  }

  /** Counts one of the simulator's own coverage marks. */
  markWorld(name: WorldMark): void {
    this.mark(name);
  }

  /** Counts and traces the heap event that is being handled. */
  beginEvent(kind: number, node: number, digest: number, text = '', from = ''): void {
    this.events++;
    this.handledMessage = undefined;
    this.traceEvent(kind, node, digest, text, from);
  }

  /** Adds an event to the trace. */
  traceEvent(kind: number, node: number, digest: number, text = '', from = ''): void {
    const number = this.hash.count;
    this.hash.absorb(this.now, kind, node, digest);
    if (this.parts.trace === undefined) return;
    const description = from === '' ? text : `${text} from ${from}`;
    this.parts.trace({ number, at: this.now, kind: nameOfEvent(kind), node, digest, text: description });
  }

  report(node: SimulatedNode, kind: NodeEvent['kind'], detail: Json): void {
    this.observer.nodeEvent(buildNodeEvent(this.now, node.id, kind, detail, node.lastStatus));
  }
}
