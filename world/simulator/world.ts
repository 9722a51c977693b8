/**
 * The simulator: the second implementation of World. One event heap drives nodes, messages, disks, timers, clients and
 * nemesis on virtual time in one process; every draw is keyed by the seed, so a seed repeats bit for bit.
 */

import type { Json } from '../../history/operation.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { draws } from '../../seed/draw.ts';
import type { HostedWorld, NodeProtocol, RequestResult } from '../hosted-node.ts';
import {
  CLEAR_LINK,
  type Clock,
  type Crashes,
  type HostDisks,
  type LinkAbility,
  type Links,
  type NodeAction,
  type NodeId,
  type NodeView,
  type Pauses,
  type TimerClocks,
} from '../world.ts';
import { Carrier, type Message } from './carrier.ts';
import { ClientLines } from './client-lines.ts';
import { Core, type SimulatedObserver, type SimulatorParts, type TrialTimer } from './core.ts';
import { simulatedDisks, simulatedWipe } from './disk-faults.ts';
import { within } from './network.ts';
import type { DiskDone, NodeTimer, OpenRequest, SimulatedNode } from './node.ts';
import { NodeLifecycle } from './node-lifecycle.ts';
import { CALM_DISK, CALM_NETWORK, checkOptions, type SimulatorOptions } from './options.ts';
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

  private readonly core: Core;
  private readonly carrier: Carrier;
  private readonly clients: ClientLines;
  private readonly lives: NodeLifecycle;
  private stopped = false;

  /**
   * Schedules the start of all nodes; nothing happens before `run`. Throws RangeError for options outside their limits.
   */
  constructor(options: SimulatorOptions<P>, observer: SimulatedObserver, parts: SimulatorParts<P>) {
    checkOptions(options);
    const core = new Core(options, observer, parts);
    this.core = core;
    const { linkAbilities = ['close', 'delay', 'messages'], usesHostDisks = true } = parts;
    this.links = this.linksWith(linkAbilities);
    this.hostDisks = usesHostDisks ? simulatedDisks(core) : undefined;
    this.wipe = usesHostDisks ? simulatedWipe(core) : undefined;
    this.nodes = options.nodes;
    this.members = core.nodes;
    this.carrier = new Carrier(core);
    this.clients = new ClientLines(core);
    this.lives = new NodeLifecycle(core, this.carrier, this.clients);
    this.clock = { now: () => core.now, after: (delayNs, fire) => core.after(delayNs, fire) };
    const clockDraw = draws(options.seed, 'simulator.clock');
    const { offsetMaxNs, rateMaxPpm } = options.clock;
    for (const node of core.nodes) {
      const offset = within({ min: -offsetMaxNs, max: offsetMaxNs }, clockDraw(node.index, 0));
      node.clock.set(0, offset, within({ min: -rateMaxPpm, max: rateMaxPpm }, clockDraw(node.index, 1)));
      this.lives.scheduleStart(node);
    }
  }

  /** Virtual time, in nanoseconds. */
  get now(): number {
    return this.core.now;
  }

  /** Events handled so far. */
  get events(): number {
    return this.core.events;
  }

  /** The first violation of each invariant, in the order in which they occurred. */
  get violations(): readonly InvariantViolation[] {
    return this.core.violations;
  }

  /** Coverage marks: how often each named interesting state was reached. */
  get marks(): ReadonlyMap<string, number> {
    return this.core.marks;
  }

  /** The node whose code is running, or with `orEarlier` the one that ran last. */
  lastNode(orEarlier: boolean): NodeId | null {
    return this.core.isInNode || orEarlier ? this.core.lastNode : null;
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
    const { heap } = this.core;
    if (predicate()) return true;
    while (!this.stopped && heap.nextTime <= limitNs) {
      this.step();
      if (predicate()) return true;
    }
    if (!this.stopped) this.core.now = Math.max(this.core.now, limitNs);
    return false;
  }

  /** Stops the world and discards all pending events. */
  stop(): void {
    if (!this.stopped) this.carrier.end();
    this.stopped = true;
    this.core.heap.clear();
  }

  /** Returns a hash of all events so far, as 16 hexadecimal digits. */
  traceHash(): string {
    return this.core.hash.digits();
  }

  /**
   * Turns off background faults (loss, duplicates, reordering, clogs, slow syncs, crashes) but keeps the latencies.
   * Nemesis faults remain until the nemesis heals them.
   */
  calm(): void {
    const { core } = this;
    const { latencyNs, clientLatencyNs } = core.network;
    core.network = { ...CALM_NETWORK, latencyNs, clientLatencyNs };
    core.disk = { ...CALM_DISK, syncNs: core.disk.syncNs };
    core.process = { ...core.process, crashAtDiskPpm: 0, crashAtEventPpm: 0, crashInInstallPpm: 0 };
    this.carrier.unclog();
  }

  view(id: NodeId): NodeView {
    return { id, state: this.node(id).state };
  }

  whenElected(fire: () => void): void {
    this.core.electionWaiters.push(fire);
  }

  status(id: NodeId): P['status'] | null {
    const node = this.node(id);
    if (node.hasReported && node.life !== null && node.life.hosted !== null)
      node.lastStatus = node.life.hosted.status();
    return node.lastStatus;
  }

  request(id: NodeId, request: P['request'], timeoutNs: number, done: (result: RequestResult<P>) => void): void {
    this.clients.request(this.node(id), request, timeoutNs, done);
  }

  readonly crashes: Crashes = {
    kill: (id, done) => {
      const node = this.node(id);
      const was = node.state;
      // Cancel any automatic restart: the caller decides when the node comes back.
      node.selfCrashed = false;
      const damage = this.lives.end(node, 'killed');
      this.core.report(node, 'exited', { code: 'SIGKILL', was, ...damage });
      this.core.after(0, () => done({ was, state: 'killed', ...damage }));
    },
    restart: (id, done) => {
      const node = this.node(id);
      if (node.up) {
        this.core.after(0, () => done({ was: node.state, serving: true }));
        return;
      }
      node.selfCrashed = false;
      node.startWaiters.push(done);
      if (node.state !== 'starting') this.lives.scheduleStart(node);
    },
  };

  readonly pauses: Pauses = {
    pause: (id, done) => {
      const node = this.node(id);
      const was = node.state;
      if (was === 'running') {
        node.state = 'paused';
        this.core.conditions.nodeTouched(node.index, this.now);
        this.core.traced(EVENT.paused, node.index, 0, '');
        this.report(node, 'paused', null);
      }
      this.core.after(0, () => done({ was, state: node.state }));
    },
    resume: (id, done) => {
      const node = this.node(id);
      const waited = node.queue.length;
      if (node.state === 'paused') {
        node.state = 'running';
        this.core.conditions.nodeTouched(node.index, this.now);
        this.core.conditions.resumedAt = this.now;
        this.core.traced(EVENT.resumed, node.index, waited, `${waited} events waited`);
        // A real process is stopped while polling for I/O, so on resuming it handles queued input before its timers.
        const isTimer = ({ kind }: { readonly kind: number }): boolean => kind === EVENT.nodeTimer;
        const queue = node.queue.splice(0);
        for (const { kind, subject } of [...queue.filter((event) => !isTimer(event)), ...queue.filter(isTimer)])
          this.core.heap.push(this.now, kind, node.index, subject);
        this.report(node, 'resumed', { waited });
      }
      this.core.after(0, () => done({ state: node.state, waited }));
    },
  };

  readonly timerClocks: TimerClocks = {
    set: (id, setting, done) => {
      const node = this.node(id);
      for (const timer of node.life?.timers.slice() ?? []) this.lives.deliver(node, EVENT.nodeTimer, timer);
      node.clock.set(this.now, setting.offsetNs, setting.ratePpm);
      node.life?.clockSet();
      this.core.conditions.nodeTouched(node.index, this.now);
      const offsetNs = node.clock.read(this.now) - this.now;
      this.core.traced(EVENT.clock, node.index, digestOfData(setting), `offset ${offsetNs} rate ${setting.ratePpm}`);
      const evidence = { readsNs: node.clock.read(this.now), offsetNs, ratePpm: setting.ratePpm };
      this.report(node, 'clock', evidence);
      this.core.after(0, () => done(evidence));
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
  wrote(node: SimulatedNode, line: string): void {
    this.core.traced(EVENT.sent, node.index, digestOfText(line), line);
  }

  /** Records that a node's program has ended without being killed. */
  exited(node: SimulatedNode, detail: Json): void {
    this.lives.end(node, 'exited');
    this.core.report(node, 'exited', detail);
  }

  /** A node by its name. Throws RangeError if there is none. */
  node(id: NodeId): SimulatedNode {
    return this.core.node(id);
  }

  private linksWith(abilities: readonly LinkAbility[]): Links {
    return {
      abilities,
      set: (rules, done) => {
        for (const { from, to, rule } of rules) {
          this.carrier.link(this.node(from), this.node(to)).setRule(rule);
          this.core.conditions.linkTouched(this.node(from).index, this.node(to).index, rule, this.now);
          this.core.traced(
            EVENT.links,
            this.node(from).index,
            digestOfName(to) ^ (rule === CLEAR_LINK ? 0 : digestOfData(rule)),
            to,
          );
        }
        this.core.after(0, done);
      },
      counts: (done) => {
        const counts = this.carrier.counts();
        this.core.after(0, () => done(counts));
      },
    };
  }

  /** Records a nemesis action together with the node's current status. */
  private report(node: SimulatedNode, kind: NodeEvent['kind'], detail: Json): void {
    this.status(node.id);
    this.core.report(node, kind, detail);
  }

  private step(): void {
    const { heap, nodes } = this.core;
    heap.pop();
    this.core.now = heap.time;
    const { subject } = heap;
    switch (heap.kind) {
      case EVENT.trialTimer: {
        const timer = subject as TrialTimer;
        if (timer.cancelled) return;
        this.core.handling(EVENT.trialTimer, -1, 0);
        timer.fire();
        return;
      }
      case EVENT.requestTimeout:
        this.clients.timedOut(subject as OpenRequest);
        return;
      case EVENT.response:
        this.clients.arrived(subject as OpenRequest);
        return;
      case EVENT.start:
        this.lives.start(nodes[heap.node] as SimulatedNode, subject as number);
        return;
      case EVENT.crash:
        this.lives.comeBack(nodes[heap.node] as SimulatedNode, subject as number);
        return;
      case EVENT.message: {
        const node = nodes[heap.node] as SimulatedNode;
        if (this.carrier.arrive(node, subject as Message)) this.lives.deliver(node, EVENT.message, subject as Message);
        return;
      }
      default:
        this.lives.deliver(nodes[heap.node] as SimulatedNode, heap.kind, subject as OpenRequest | NodeTimer | DiskDone);
    }
  }
}
