/**
 * The deterministic simulator: a `World` (nodes, and the faults that act on them) whose nodes exchange messages in
 * virtual time. One event heap drives nodes, messages, disks, timers, clients and nemesis. Every random draw is keyed
 * by the seed, so a seed reproduces a run bit for bit. Servers that use TCP run in servers/world.ts instead.
 */

import type { Json } from '../../history/operation.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { draws, scaleToRange } from '../../runtime/draw.ts';
import type { HostedWorld, NodeProtocol, RequestResult } from '../hosted-node.ts';
import {
  CLEAR_LINK,
  type Clock,
  type Crashes,
  type Done,
  type HostDisks,
  type LinkAbility,
  type Links,
  type NodeAction,
  type NodeId,
  type NodeView,
  type Pauses,
  type TimerClocks,
} from '../world.ts';
import { ClientConnections } from './client-connections.ts';
import type { CrashKind } from './disk.ts';
import { createDiskFaults, createWipeAction } from './disk-faults.ts';
import { MessageTransport, type SimulatedMessage } from './message-transport.ts';
import type { DiskDone, NodeTimer, OpenRequest, SimulatedNode } from './node.ts';
import { SimulatedLifecycle } from './node-lifecycle.ts';
import { FAULT_FREE_DISK, FAULT_FREE_NETWORK, requireValidOptions, type SimulatorOptions } from './options.ts';
import { type SimulatedObserver, type SimulatorParts, SimulatorState, type TrialTimer } from './state.ts';
import { digestOfData, digestOfName, digestOfText, EVENT } from './trace.ts';
import type { InvariantViolation } from './watch.ts';

export class SimulatedWorld<P extends NodeProtocol = NodeProtocol> implements HostedWorld<P> {
  readonly kind = 'simulator';
  readonly clock: Clock;
  readonly links: Links;
  readonly hostDisks: HostDisks | undefined;
  readonly wipe: NodeAction | undefined;
  readonly nodes: readonly NodeId[];
  readonly members: readonly SimulatedNode[];

  private readonly state: SimulatorState;
  private readonly transport: MessageTransport;
  private readonly clients: ClientConnections;
  private readonly lifecycle: SimulatedLifecycle;
  private stopped = false;

  /**
   * Schedules the start of all nodes; nothing happens before `run`. Throws RangeError for options outside their limits.
   */
  constructor(options: SimulatorOptions<P>, observer: SimulatedObserver, parts: SimulatorParts<P>) {
    requireValidOptions(options);
    const state = new SimulatorState(options, observer, parts);
    this.state = state;
    const { linkAbilities = ['close', 'delay', 'messages', 'message-types'], usesHostDisks = true } = parts;
    this.links = this.createLinks(linkAbilities);
    this.hostDisks = usesHostDisks ? createDiskFaults(state) : undefined;
    this.wipe = usesHostDisks ? createWipeAction(state) : undefined;
    this.nodes = options.nodes;
    this.members = state.nodes;
    this.transport = new MessageTransport(state);
    this.clients = new ClientConnections(state);
    this.lifecycle = new SimulatedLifecycle(state, this.transport, this.clients);
    this.clock = { now: () => state.now, after: (delayNs, fire) => state.after(delayNs, fire) };
    const clockDraw = draws(options.seed, 'simulator.clock');
    const { offsetMaxNs, rateMaxPpm } = options.clock;
    for (const node of state.nodes) {
      const offset = scaleToRange({ min: -offsetMaxNs, max: offsetMaxNs }, clockDraw(node.index, 0));
      node.clock.set(0, offset, scaleToRange({ min: -rateMaxPpm, max: rateMaxPpm }, clockDraw(node.index, 1)));
      this.lifecycle.scheduleStart(node);
    }
  }

  /** Virtual time, in nanoseconds. */
  get now(): number {
    return this.state.now;
  }

  /** Events handled so far. */
  get events(): number {
    return this.state.events;
  }

  /** The first violation of each invariant, in the order in which they occurred. */
  get violations(): readonly InvariantViolation[] {
    return this.state.violations;
  }

  /** Coverage marks: how often each named interesting state was reached. */
  get marks(): ReadonlyMap<string, number> {
    return this.state.marks;
  }

  /** The node whose code is running, or with `includesFinished` the one that ran last. */
  lastNode(includesFinished: boolean): NodeId | null {
    return this.state.isInNode || includesFinished ? this.state.lastNode : null;
  }

  /** Handles every event up to and including virtual time `untilNs`, then advances the clock to it. */
  run(untilNs: number): void {
    this.runUntil(() => false, untilNs);
  }

  /**
   * Handles events until the predicate holds, checking after each one. Returns false if virtual time `limitNs` comes
   * first.
   */
  runUntil(predicate: () => boolean, limitNs: number): boolean {
    const { heap } = this.state;
    if (predicate()) return true;
    while (!this.stopped && heap.nextTime <= limitNs) {
      this.step();
      if (predicate()) return true;
    }
    if (!this.stopped) this.state.now = Math.max(this.state.now, limitNs);
    return false;
  }

  /** Stops the world and discards all pending events. */
  stop(): void {
    if (!this.stopped) this.transport.end();
    this.stopped = true;
    this.state.heap.clear();
  }

  /** Returns a hash of all events so far, as 16 hexadecimal digits. */
  traceHash(): string {
    return this.state.hash.toHex();
  }

  /**
   * Turns off background faults (loss, duplicates, reordering, clogs, slow syncs, crashes) but keeps the latencies.
   * Nemesis faults remain until the nemesis heals them.
   */
  stopBackgroundFaults(): void {
    const { state } = this;
    const { latencyNs, clientLatencyNs } = state.network;
    state.network = { ...FAULT_FREE_NETWORK, latencyNs, clientLatencyNs };
    state.disk = { ...FAULT_FREE_DISK, syncNs: state.disk.syncNs };
    state.process = { ...state.process, crashAtDiskPpm: 0, crashAtEventPpm: 0, crashInInstallPpm: 0 };
    this.transport.unclog();
  }

  view(id: NodeId): NodeView {
    return { id, state: this.node(id).state };
  }

  whenElected(fire: () => void): void {
    this.state.electionWaiters.push(fire);
  }

  status(id: NodeId): P['status'] | null {
    const node = this.node(id);
    if (node.hasReported && node.incarnation !== null && node.incarnation.hosted !== null)
      node.lastStatus = node.incarnation.hosted.status();
    return node.lastStatus;
  }

  request(id: NodeId, request: P['request'], timeoutNs: number, done: (result: RequestResult<P>) => void): void {
    this.clients.request(this.node(id), request, timeoutNs, done);
  }

  readonly crashes: Crashes = {
    kill: (id, done) => this.crash(id, 'kill', done),
    cutPower: (id, done) => this.crash(id, 'power-cut', done),
    restart: (id, done) => {
      const node = this.node(id);
      if (node.up) {
        this.state.after(0, () => done({ was: node.state, serving: true }));
        return;
      }
      node.selfCrashed = false;
      node.startWaiters.push(done);
      if (node.state !== 'starting') this.lifecycle.scheduleStart(node);
    },
  };

  readonly pauses: Pauses = {
    pause: (id, done) => {
      const node = this.node(id);
      const was = node.state;
      if (was === 'running') {
        node.state = 'paused';
        this.state.conditions.noteNodeChange(node.index, this.now);
        this.state.traceEvent(EVENT.paused, node.index, 0, '');
        this.report(node, 'paused', null);
      }
      this.state.after(0, () => done({ was, state: node.state }));
    },
    resume: (id, done) => {
      const node = this.node(id);
      const waited = node.queue.length;
      if (node.state === 'paused') {
        node.state = 'running';
        this.state.conditions.noteNodeChange(node.index, this.now);
        this.state.conditions.resumedAt = this.now;
        this.state.traceEvent(EVENT.resumed, node.index, waited, `${waited} events waited`);
        // A real process is stopped while polling for I/O, so on resuming it handles queued input before its timers.
        const isTimer = ({ kind }: { readonly kind: number }): boolean => kind === EVENT.nodeTimer;
        const queue = node.queue.splice(0);
        for (const { kind, subject } of [...queue.filter((event) => !isTimer(event)), ...queue.filter(isTimer)])
          this.state.heap.push(this.now, kind, node.index, subject);
        this.report(node, 'resumed', { waited });
      }
      this.state.after(0, () => done({ state: node.state, waited }));
    },
  };

  readonly timerClocks: TimerClocks = {
    set: (id, setting, done) => {
      const node = this.node(id);
      // Pending timers were scheduled by the old clock, so all of them fire, both before and after the change.
      for (const timer of node.incarnation?.timers.slice() ?? []) this.lifecycle.deliver(node, EVENT.nodeTimer, timer);
      node.clock.set(this.now, setting.offsetNs, setting.ratePpm);
      node.incarnation?.onClockSet();
      this.state.conditions.noteNodeChange(node.index, this.now);
      const offsetNs = node.clock.read(this.now) - this.now;
      this.state.traceEvent(
        EVENT.clock,
        node.index,
        digestOfData(setting),
        `offset ${offsetNs} rate ${setting.ratePpm}`,
      );
      const evidence = { readsNs: node.clock.read(this.now), offsetNs, ratePpm: setting.ratePpm };
      this.report(node, 'clock', evidence);
      this.state.after(0, () => done(evidence));
    },
    reset: (id, done) => {
      const node = this.node(id);
      this.timerClocks.set(id, { offsetNs: this.now - node.clock.read(this.now), ratePpm: 0 }, done);
    },
  };

  /**
   * Schedules a crash just before the node's k-th disk operation. The count starts at the beginning of its current or
   * next run. The node restarts automatically after `process.downNs`.
   */
  crashBefore(id: NodeId, point: { readonly diskOperation: number }): void {
    this.node(id).crashAtDiskOperation = point.diskOperation;
  }

  /**
   * Adds what a program wrote to the trace. Unlike our own nodes' frames, it does not follow from the events before.
   */
  traceOutput(node: SimulatedNode, line: string): void {
    this.state.traceEvent(EVENT.sent, node.index, digestOfText(line), line);
  }

  /** Records that a node's program has ended without being killed. */
  onProgramExit(node: SimulatedNode, detail: Json): void {
    this.lifecycle.end(node, 'exited');
    this.state.report(node, 'exited', detail);
  }

  /** A node by its name. Throws RangeError if there is none. */
  node(id: NodeId): SimulatedNode {
    return this.state.node(id);
  }

  private crash(id: NodeId, kind: CrashKind, done: Done): void {
    const node = this.node(id);
    const was = node.state;
    // Cancel any automatic restart: the caller decides when the node comes back.
    node.selfCrashed = false;
    const damage = this.lifecycle.end(node, 'killed', kind);
    this.state.report(node, 'exited', { code: 'SIGKILL', was, ...damage });
    this.state.after(0, () => done({ was, state: 'killed', ...damage }));
  }

  private createLinks(abilities: readonly LinkAbility[]): Links {
    return {
      abilities,
      set: (rules, done) => {
        for (const { from, to, rule } of rules) {
          this.transport.link(this.node(from), this.node(to)).setRule(rule);
          this.state.conditions.noteLinkChange(this.node(from).index, this.node(to).index, rule, this.now);
          this.state.traceEvent(
            EVENT.links,
            this.node(from).index,
            digestOfName(to) ^ (rule === CLEAR_LINK ? 0 : digestOfData(rule)),
            to,
          );
        }
        this.state.after(0, done);
      },
      addFilter: (filter, onFirstMatch) => this.transport.addFilter(filter, onFirstMatch),
      counts: (done) => {
        const counts = this.transport.counts();
        this.state.after(0, () => done(counts));
      },
    };
  }

  /** Records a nemesis action together with the node's current status. */
  private report(node: SimulatedNode, kind: NodeEvent['kind'], detail: Json): void {
    this.status(node.id);
    this.state.report(node, kind, detail);
  }

  private step(): void {
    const { heap, nodes } = this.state;
    heap.pop();
    this.state.now = heap.time;
    const { subject } = heap;
    switch (heap.kind) {
      case EVENT.trialTimer: {
        const timer = subject as TrialTimer;
        if (timer.cancelled) return;
        this.state.beginEvent(EVENT.trialTimer, -1, 0);
        timer.fire();
        return;
      }
      case EVENT.requestTimeout:
        this.clients.onTimeout(subject as OpenRequest);
        return;
      case EVENT.response:
        this.clients.onResponse(subject as OpenRequest);
        return;
      case EVENT.start:
        this.lifecycle.start(nodes[heap.node] as SimulatedNode, subject as number);
        return;
      case EVENT.crash:
        // This event marks the end of the downtime after a spontaneous crash.
        this.lifecycle.restartAfterCrash(nodes[heap.node] as SimulatedNode, subject as number);
        return;
      case EVENT.message: {
        const node = nodes[heap.node] as SimulatedNode;
        if (this.transport.onArrival(node, subject as SimulatedMessage))
          this.lifecycle.deliver(node, EVENT.message, subject as SimulatedMessage);
        return;
      }
      default:
        this.lifecycle.deliver(
          nodes[heap.node] as SimulatedNode,
          heap.kind,
          subject as OpenRequest | NodeTimer | DiskDone,
        );
    }
  }
}
