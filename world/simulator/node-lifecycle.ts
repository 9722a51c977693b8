/**
 * Starts, crashes and stops the nodes of a `SimulatedWorld`, and delivers their events. A node's code runs in this
 * process, and reaches the world through its current incarnation (node.ts), which calls back into this class.
 */

import { because } from '../../history/reasons/reason.ts';
import { chance, type Draw, draws, pick, scaleToRange } from '../../runtime/draw.ts';
import type { HaltCode } from '../host.ts';
import type { HostedNode, HostedStatus } from '../hosted-node.ts';
import { addCrashCause } from '../lifecycle/crash-cause.ts';
import type { Evidence } from '../world.ts';
import type { ClientConnections } from './client-connections.ts';
import type { NodeInput } from './debug-stops.ts';
import type { CrashDamage, CrashKind } from './disk.ts';
import type { MessageTransport, SimulatedMessage } from './message-transport.ts';
import {
  CrashedHere,
  type DiskDone,
  type IncarnationContext,
  type NodeTimer,
  type OpenRequest,
  PAUSED_QUEUE_MAX,
  SimulatedIncarnation,
  type SimulatedNode,
} from './node.ts';
import type { SimulatorState } from './state.ts';
import { digestOfData, digestOfFrame, digestOfName, EVENT } from './trace.ts';

/** Roles in which a reply from an earlier campaign or term could be mistaken for a current one. */
const CAMPAIGNING: ReadonlySet<string> = new Set(['pre-candidate', 'candidate', 'leader']);
/** With the usual timeouts, this delay spans more than one election. */
const LATE_NS = 1_000_000_000;
const CRASH_KINDS: readonly CrashKind[] = ['kill', 'power-cut'];

type NodeSubject = SimulatedMessage | OpenRequest | NodeTimer | DiskDone;

export class SimulatedLifecycle implements IncarnationContext {
  readonly state: SimulatorState;
  readonly transport: MessageTransport;
  readonly clients: ClientConnections;
  private readonly startDraw: Draw;
  private readonly downDraw: Draw;
  private readonly crashDraw: Draw;
  private readonly crashKindDraw: Draw;
  private readonly damageDraws: readonly Draw[];

  constructor(state: SimulatorState, transport: MessageTransport, clients: ClientConnections) {
    this.state = state;
    this.transport = transport;
    this.clients = clients;
    this.startDraw = draws(state.seed, 'simulator.start');
    this.downDraw = draws(state.seed, 'simulator.down');
    this.crashDraw = draws(state.seed, 'simulator.crash-at-event');
    this.crashKindDraw = draws(state.seed, 'simulator.crash-kind');
    this.damageDraws = state.nodes.map(({ id }) => draws(state.seed, `simulator.damage ${id}`));
  }

  // ---- IncarnationContext ----

  statusChanged(incarnation: SimulatedIncarnation, status: HostedStatus): void {
    const { node } = incarnation;
    const previousRole = node.lastStatus?.role;
    node.hasReported = true;
    node.lastStatus = status;
    if (status.role !== previousRole && CAMPAIGNING.has(status.role)) this.transport.replayOldReplies(node);
    const digest = digestOfName(status.role) ^ status.term;
    this.state.traceEvent(EVENT.status, node.index, digest, `${status.role} of term ${status.term}`);
    const { leader = null, voters, learners = [] } = status;
    this.state.report(node, 'status', { leader, voters, learners });
    if (status.role === 'leader' && previousRole !== 'leader')
      for (const waiter of this.state.electionWaiters.splice(0)) this.state.after(0, waiter);
  }

  halt(incarnation: SimulatedIncarnation, code: HaltCode, reason: string): void {
    const { node } = incarnation;
    const isDiskFull = code === 'disk-full' && node.diskFault.disk === 'full';
    if (isDiskFull) this.state.markWorld('disk-filled-up');
    const expected = code === 'removed' || isDiskFull || node.diskDamage !== null;
    node.lastExit = { code, reason };
    this.end(node, 'exited');
    this.state.report(node, 'exited', { code, reason, expected });
    if (expected) return;
    this.state.observer.failure(because('node-ended', { node: node.id, name: code, said: reason }), {
      node: node.id,
      code,
      reason,
    });
  }

  /** A spontaneous crash is allowed only while fewer than `downMax` nodes are down, for whatever reason. */
  mayCrash(node: SimulatedNode): boolean {
    if (node.state !== 'running') return false;
    let downCount = 0;
    for (const other of this.state.nodes) if (other.state !== 'running') downCount++;
    return downCount < this.state.process.downMax;
  }

  crash(node: SimulatedNode, at: string): void {
    const crashKind = pick(this.crashKindDraw(node.index, node.crashes), CRASH_KINDS);
    const damage = this.end(node, 'killed', crashKind);
    const lostPower = crashKind === 'power-cut';
    if (lostPower) this.state.markWorld('crash-cut-power');
    this.state.report(node, 'exited', { code: 'crash', lostPower, at, ...damage });
    node.selfCrashed = true;
    const number = ++node.crashes;
    const downNs = scaleToRange(this.state.process.downNs, this.downDraw(node.index, number));
    this.state.heap.push(this.state.now + downNs, EVENT.crash, node.index, number);
  }

  // ---- Start and stop ----

  scheduleStart(node: SimulatedNode): void {
    node.state = 'starting';
    const number = ++node.startNumber;
    const startupNs = scaleToRange(this.state.process.startNs, this.startDraw(node.index, number));
    this.state.heap.push(this.state.now + startupNs, EVENT.start, node.index, number);
  }

  /** Restarts a node after a spontaneous crash, unless it was killed or restarted in the meantime. */
  restartAfterCrash(node: SimulatedNode, crashNumber: number): void {
    if (node.selfCrashed && node.crashes === crashNumber && node.state === 'killed') this.scheduleStart(node);
  }

  start(node: SimulatedNode, startNumber: number): void {
    if (node.state !== 'starting' || node.startNumber !== startNumber) return;
    const { state } = this;
    state.beginEvent(EVENT.start, node.index, node.starts);
    node.events = 0;
    node.startedAt = state.now;
    node.lastExit = null;
    node.selfCrashed = false;
    const incarnation = new SimulatedIncarnation(this, node, node.starts++);
    state.conditions.noteNodeChange(node.index, state.now);
    node.incarnation = incarnation;
    node.state = 'running';
    state.report(node, 'started', { start: incarnation.number });
    state.lastNode = node.id;
    state.isInNode = true;
    try {
      incarnation.hosted = state.parts.createNode(incarnation, {
        ...state.options.settings,
        id: node.id,
        // Founders are the members of the initial configuration. A node that joins later gets none.
        founders: state.options.founders.includes(node.id) ? state.options.founders : [],
        firstStart: !node.hasReported,
      });
    } catch (error) {
      this.onException(node, incarnation, error);
    }
    state.isInNode = false;
    node.interrupted = !incarnation.alive;
    if (incarnation.alive) {
      state.watch?.onStart?.(node);
      state.report(node, 'serving', null);
    }
    this.notifyStartWaiters(node, { serving: incarnation.alive, exit: node.lastExit });
  }

  /** Ends the current incarnation, if any: unsynced data may be lost, and the node's connections break. */
  end(
    node: SimulatedNode,
    endState: 'killed' | 'exited',
    crashKind: CrashKind = 'kill',
  ): CrashDamage | Record<string, never> {
    const { incarnation } = node;
    node.state = endState;
    this.state.conditions.noteNodeChange(node.index, this.state.now);
    this.state.traceEvent(endState === 'killed' ? EVENT.killed : EVENT.exited, node.index, node.starts);
    if (incarnation === null) {
      this.notifyStartWaiters(node, { serving: false });
      return {};
    }
    if (incarnation.hosted !== null && node.hasReported) node.lastStatus = incarnation.hosted.status();
    this.state.watch?.onEnd?.(node);
    incarnation.hosted?.onEnd?.();
    incarnation.alive = false;
    node.incarnation = null;
    for (const { kind, subject } of node.queue.splice(0))
      if (kind === EVENT.request) this.clients.breakConnection(subject as OpenRequest);
    this.clients.breakAllConnections(incarnation);
    const draw = this.damageDraws[node.index] as Draw;
    // A draw takes three keys, so the file and the kind of decision, which is below 16, share one.
    const damage = node.files.crash(crashKind, this.state.disk, (file = 0, sector = 0, decision = 0) =>
      draw(node.starts, file * 16 + decision, sector),
    );
    if (damage.operationsUnderWay > 0) this.state.markWorld('sync-lost-in-crash');
    if (crashKind === 'kill' && damage.keptBytes > 0) this.state.markWorld('write-left-in-cache');
    if (damage.tornFiles > 0) this.state.markWorld('write-torn');
    if (damage.holes > 0) this.state.markWorld('write-with-hole');
    return damage;
  }

  // ---- Events ----

  /** Delivers an event to a node. Queues it if the node is paused, and drops it if it is stale. */
  deliver(node: SimulatedNode, kind: number, subject: NodeSubject): void {
    const { incarnation } = node;
    if (kind === EVENT.request && (subject as OpenRequest).incarnation !== incarnation) {
      this.clients.breakConnection(subject as OpenRequest);
      return;
    }
    if (incarnation === null) return;
    if (kind === EVENT.diskDone) {
      if ((subject as DiskDone).incarnation !== incarnation) return;
      if (!this.completeDisk(node, incarnation)) return;
    }
    if (kind === EVENT.nodeTimer) {
      const timer = subject as NodeTimer;
      const hasFired = timer.position < 0;
      if (timer.incarnation !== incarnation || hasFired) return;
    }
    if (node.state === 'paused') {
      if (node.queue.length < PAUSED_QUEUE_MAX || kind !== EVENT.message)
        // The disk keeps working while the process is paused: only the callback waits.
        node.queue.push({ kind: kind === EVENT.diskDone ? EVENT.callback : kind, subject });
      return;
    }
    if (this.maybeCrashAtEvent(node)) {
      if (kind === EVENT.request) this.clients.breakConnection(subject as OpenRequest);
      return;
    }
    if (this.state.parts.findDebugStop) this.offerToDebugger(node, incarnation.hosted as HostedNode, kind, subject);
    this.state.lastNode = node.id;
    this.state.isInNode = true;
    try {
      this.handle(node, incarnation, kind, subject);
    } catch (error) {
      this.onException(node, incarnation, error);
    }
    this.state.isInNode = false;
    node.interrupted = !incarnation.alive;
    if (incarnation.alive && this.state.watch !== null) this.state.watch.afterEvent(node, kind === EVENT.message);
  }

  private offerToDebugger(node: SimulatedNode, hosted: HostedNode, kind: number, subject: NodeSubject): void {
    const { parts, events, now } = this.state;
    const request = kind === EVENT.request ? (subject as OpenRequest).request.id : null;
    const input = describeInput(kind, subject);
    const listener = parts.findDebugStop?.({ event: events + 1, at: now, node: node.id, request, input });
    if (listener === undefined) return;
    if (hosted.beforeNextHandler) hosted.beforeNextHandler(listener);
    else if (kind === EVENT.request) listener(hosted.onRequest);
    else if (kind === EVENT.message) listener(hosted.onFrame);
    else listener(kind === EVENT.nodeTimer ? (subject as NodeTimer).fire : (subject as DiskDone).done);
  }

  private handle(node: SimulatedNode, incarnation: SimulatedIncarnation, kind: number, subject: NodeSubject): void {
    const { state } = this;
    const hosted = incarnation.hosted as HostedNode;
    switch (kind) {
      case EVENT.message: {
        const { id, from, frame, sentAt } = subject as SimulatedMessage;
        if (sentAt < node.startedAt) state.markWorld('message-from-before-restart');
        if (state.now - sentAt > LATE_NS && frame.term < (node.lastStatus?.term ?? 0))
          state.markWorld('message-from-earlier-term');
        state.beginEvent(kind, node.index, digestOfFrame(frame) ^ from.index, frame.type, from.id);
        state.handledMessage = id;
        state.watch?.onReceive?.(node, from, frame, sentAt);
        hosted.onFrame(from.id, frame);
        return;
      }
      case EVENT.nodeTimer: {
        const timer = subject as NodeTimer;
        incarnation.removeTimer(timer);
        state.beginEvent(kind, node.index, 0);
        timer.fire();
        return;
      }
      case EVENT.diskDone:
      case EVENT.callback: {
        const { incarnation: owner, done } = subject as DiskDone;
        if (owner !== incarnation) return;
        state.beginEvent(kind, node.index, node.files.totalBytes);
        done();
        return;
      }
      default: {
        const open = subject as OpenRequest;
        state.beginEvent(kind, node.index, digestOfData(open.request), open.request.kind);
        if (open.settled) state.markWorld('late-request');
        else incarnation.requests.set(open.connection, open);
        incarnation.unanswered.set(open.connection, open);
        state.watch?.onRequest?.(open);
        hosted.onRequest(open.connection, open.request);
      }
    }
  }

  /** Completes a sync or replace. If the disk is full, halts the node and returns false. */
  private completeDisk(node: SimulatedNode, incarnation: SimulatedIncarnation): boolean {
    if (node.diskFault.disk === 'full') {
      this.halt(incarnation, 'disk-full', 'no space left on device');
      return false;
    }
    const name = node.files.complete();
    this.state.watch?.onDurable?.(node, name);
    return true;
  }

  private maybeCrashAtEvent(node: SimulatedNode): boolean {
    const eventIndex = node.events++;
    const ppm = this.state.process.crashAtEventPpm;
    if (ppm === 0 || !chance(this.crashDraw(node.index, node.starts, eventIndex), ppm) || !this.mayCrash(node))
      return false;
    this.crash(node, `before event ${eventIndex}`);
    return true;
  }

  private onException(node: SimulatedNode, incarnation: SimulatedIncarnation, error: unknown): void {
    if (error instanceof CrashedHere || !incarnation.alive) return;
    const { state } = this;
    const message = error instanceof Error ? error.message : String(error);
    const stack = error instanceof Error ? (error.stack ?? message) : message;
    node.lastExit = { code: 'exception', reason: stack };
    this.end(node, 'exited');
    state.report(node, 'exited', { code: 'exception', reason: stack, expected: false });
    const reason = because('node-threw', { node: node.id, cause: message });
    state.observer.failure(addCrashCause(reason, stack.split('\n')), {
      node: node.id,
      at: state.now,
      event: state.events,
      stack,
    });
  }

  private notifyStartWaiters(node: SimulatedNode, evidence: Evidence): void {
    for (const waiter of node.startWaiters.splice(0)) this.state.after(0, () => waiter(evidence));
  }
}

function describeInput(kind: number, subject: NodeSubject): NodeInput {
  if (kind === EVENT.request) return { kind: 'request', content: (subject as OpenRequest).request };
  if (kind !== EVENT.message) return { kind: kind === EVENT.nodeTimer ? 'timer' : 'sync' };
  const { from, frame } = subject as SimulatedMessage;
  return { kind: 'message', from: from.id, content: frame.message ?? frame };
}
