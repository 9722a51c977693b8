/**
 * A `SimulatedNode` persists across restarts. A `SimulatedIncarnation` is one run of it, from start to exit. It is the
 * `Host` through which the node's code gets time, randomness, network and disk, and it may inject a crash before each
 * send or disk operation. Once an incarnation has ended, its code can neither send nor receive anything.
 */

import { below, chance, type Draw, draws, scaleToRange } from '../../runtime/draw.ts';
import type { HaltCode, Host, HostDisk, LogLevel } from '../host.ts';
import type { HostedNode, HostedStatus, NodeProtocol, NodeResponse, PeerFrame, RequestResult } from '../hosted-node.ts';
import type { Evidence, HostDiskFault, NodeId, NodeState, WorldObserver } from '../world.ts';
import { NodeClock } from './clock.ts';
import { DISK_BYTES_MAX, SimulatedFiles } from './disk.ts';
import type { EventHeap } from './heap.ts';
import type { DiskOptions, ProcessOptions } from './options.ts';
import { EVENT } from './trace.ts';

/** Maximum events queued for a paused node; further messages are dropped, as if its socket buffers were full. */
export const PAUSED_QUEUE_MAX = 50_000;
/** An install writes the snapshot, starts and syncs a new log, and removes the old one; then comes the first append. */
const INSTALL_STEPS = 5;
/** The keys of seeded draws. Changing one changes traces. */
const CRASH_KEY = { atDisk: 0, atSend: 1, installStep: 2 };
const SYNC_KEY = { duration: 0, isSlow: 1 };

export class SimulatedNode {
  readonly id: NodeId;
  readonly index: number;
  readonly clock = new NodeClock();
  readonly files = new SimulatedFiles();
  state: NodeState = 'killed';
  incarnation: SimulatedIncarnation | null = null;
  /** When the node last started. */
  startedAt = 0;
  /** Number of starts so far. */
  starts = 0;
  /** Whether the node has ever reported a status, including before a restart. */
  hasReported = false;
  lastStatus: HostedStatus | null = null;
  diskFault: HostDiskFault = { disk: 'healthy' };
  /** Identifies the latest scheduled start, so that a start scheduled before a kill is ignored. */
  startNumber = 0;
  /** Callbacks waiting for the node to serve. */
  startWaiters: ((evidence: Evidence) => void)[] = [];
  /** Events that came while it was paused, in order. */
  readonly queue: { readonly kind: number; readonly subject: unknown }[] = [];
  /** The node crashed spontaneously and will restart automatically. */
  selfCrashed = false;
  /** The node stopped in the middle of a handler, so it may have done more than the invariant checker has seen. */
  interrupted = false;
  /** How a fault damaged the node's disk, or null if none did. A node with a damaged disk is allowed to halt. */
  diskDamage: string | null = null;
  /**
   * The node crashes just before the disk operation with this number in its current run. -1 means that no crash is
   * planned.
   */
  crashAtDiskOperation = -1;
  /** Events handled in the current incarnation. */
  events = 0;
  crashes = 0;
  lastExit: { readonly code: string; readonly reason: string } | null = null;

  constructor(id: NodeId, index: number) {
    this.id = id;
    this.index = index;
  }

  /** Whether its process exists: the kernel accepts connections for it, even while it is paused. */
  get up(): boolean {
    return this.state === 'running' || this.state === 'paused';
  }
}

/** A deadline on a node's own clock. */
export interface NodeTimer {
  readonly incarnation: SimulatedIncarnation;
  readonly fire: () => void;
  /** Its index among the incarnation's timers, or -1 once it fired or was replaced. */
  position: number;
}

export interface DiskDone {
  readonly incarnation: SimulatedIncarnation;
  readonly done: () => void;
}

/** A client's request, from its sending to its result. */
export interface OpenRequest<P extends NodeProtocol = NodeProtocol> {
  readonly connection: number;
  readonly node: SimulatedNode;
  readonly request: P['request'];
  readonly done: (result: RequestResult) => void;
  /** The run of the node that the request was sent to. The connection does not survive a restart. */
  readonly incarnation: SimulatedIncarnation;
  response: NodeResponse | null;
  settled: boolean;
  /**
   * For invariant checkers, records when the request reached the node and the cluster's highest commit index at that
   * time.
   */
  reachedAt: number;
  committedBefore: number;
}

/** The services that the world provides to a running node. Importing their classes would make a cycle. */
export interface IncarnationContext {
  readonly state: {
    readonly now: number;
    readonly seed: number;
    readonly disk: DiskOptions;
    readonly process: ProcessOptions;
    readonly heap: EventHeap<unknown>;
    readonly observer: WorldObserver;
    mark(name: string): void;
  };
  readonly transport: { send(incarnation: SimulatedIncarnation, to: NodeId, frame: PeerFrame): void };
  readonly clients: { respond(request: OpenRequest, response: NodeResponse): void };
  statusChanged(incarnation: SimulatedIncarnation, status: HostedStatus): void;
  halt(incarnation: SimulatedIncarnation, code: HaltCode, reason: string): void;
  mayCrash(node: SimulatedNode): boolean;
  crash(node: SimulatedNode, at: string): void;
}

/** Unwinds a handler when its node crashes mid-event. Only the world catches it. */
export class CrashedHere extends Error {
  override readonly name = 'CrashedHere';
}

export class SimulatedIncarnation implements Host {
  readonly node: SimulatedNode;
  /** Number of earlier starts of the node. */
  readonly number: number;
  readonly disk: HostDisk;
  hosted: HostedNode | null = null;
  alive = true;
  readonly requests = new Map<number, OpenRequest>();
  /** Unlike `requests`, this keeps those whose client has stopped waiting. */
  readonly unanswered = new Map<number, OpenRequest>();
  readonly timers: NodeTimer[] = [];
  diskOperations = 0;
  /** Counts the messages and responses that it has sent. */
  effects = 0;

  private readonly world: IncarnationContext;
  private readonly state: IncarnationContext['state'];
  private readonly drawsByPurpose = new Map<string, Draw>();
  private readonly crashDraw: Draw;
  private readonly syncDraw: Draw;
  /** When the last queued disk operation will finish. */
  diskFreeAt = 0;
  private syncs = 0;
  /** The disk operation before which the latest snapshot install may crash. */
  private installStep = -1;

  constructor(world: IncarnationContext, node: SimulatedNode, number: number) {
    this.world = world;
    this.state = world.state;
    this.node = node;
    this.number = number;
    this.crashDraw = draws(world.state.seed, `simulator.crash ${node.id}`);
    this.syncDraw = draws(world.state.seed, `simulator.sync ${node.id}`);
    this.disk = this.openDisk();
  }

  now(): number {
    return this.node.clock.read(this.state.now);
  }

  after(delayNs: number, fire: () => void): void {
    if (!this.alive) return;
    const { now } = this.state;
    const { clock } = this.node;
    const timer: NodeTimer = { incarnation: this, fire, position: this.timers.length };
    this.timers.push(timer);
    const at = clock.findTimeOfReading(clock.read(now) + Math.max(0, Math.ceil(delayNs)), now);
    this.state.heap.push(at, EVENT.nodeTimer, this.node.index, timer);
  }

  random(purpose: string, index: number): number {
    let draw = this.drawsByPurpose.get(purpose);
    if (draw === undefined) {
      draw = draws(this.state.seed, `replica.${purpose} ${this.node.id} ${this.number}`);
      this.drawsByPurpose.set(purpose, draw);
    }
    return draw(index);
  }

  send(to: NodeId, frame: PeerFrame): void {
    if (!this.alive) return;
    this.beforeEffect();
    this.world.transport.send(this, to, frame);
  }

  respond(connection: number, response: NodeResponse): void {
    this.unanswered.delete(connection);
    const request = this.requests.get(connection);
    if (!this.alive || request === undefined) return;
    this.beforeEffect();
    this.requests.delete(connection);
    this.world.clients.respond(request, response);
  }

  log(level: LogLevel, text: string): void {
    if (this.alive) this.state.observer.logLine({ at: this.state.now, node: this.node.id, level, text });
  }

  statusChanged(status: HostedStatus): void {
    if (this.alive) this.world.statusChanged(this, status);
  }

  mark(name: string): void {
    if (!this.alive) return;
    this.state.mark(name);
    if (name === 'snapshot-installed')
      this.installStep =
        this.diskOperations +
        below(this.crashDraw(CRASH_KEY.installStep, this.number, this.diskOperations), INSTALL_STEPS);
  }

  halt(code: HaltCode, reason: string): void {
    if (this.alive) this.world.halt(this, code, reason);
  }

  /** Fires all pending timers after the clock was set. */
  onClockSet(): void {
    for (const timer of this.timers) this.state.heap.push(this.state.now, EVENT.nodeTimer, this.node.index, timer);
  }

  /** Removes a timer that is firing. */
  removeTimer(timer: NodeTimer): void {
    const last = this.timers.pop() as NodeTimer;
    if (last !== timer) {
      this.timers[timer.position] = last;
      last.position = timer.position;
    }
    timer.position = -1;
  }

  /** A point at which the node may crash in the midst of a handler: everything before it happened, nothing after it. */
  private beforeEffect(): void {
    const index = this.effects++;
    const ppm = this.state.process.crashAtEventPpm;
    if (
      ppm > 0 &&
      chance(this.crashDraw(CRASH_KEY.atSend, this.number, index), ppm) &&
      this.world.mayCrash(this.node)
    ) {
      this.world.crash(this.node, `before effect ${index} of life ${this.number}`);
      throw new CrashedHere();
    }
  }

  get diskOptions(): DiskOptions {
    return this.state.disk;
  }

  /** A point at which the node may crash. */
  beforeDiskOperation(): void {
    const index = this.diskOperations++;
    const { crashAtDiskPpm, crashInInstallPpm = 0 } = this.state.process;
    const ppm = Math.max(crashAtDiskPpm, index === this.installStep ? crashInInstallPpm : 0);
    const isPlanned = this.node.crashAtDiskOperation === index;
    const mustCrash =
      isPlanned ||
      (ppm > 0 && chance(this.crashDraw(CRASH_KEY.atDisk, this.number, index), ppm) && this.world.mayCrash(this.node));
    if (!mustCrash) return;
    if (isPlanned) this.node.crashAtDiskOperation = -1;
    if (index === this.installStep) this.state.mark('crash-in-install');
    this.state.mark('crash-between-writes');
    this.world.crash(this.node, `before disk operation ${index} of life ${this.number}`);
    throw new CrashedHere();
  }

  /** Checks that a write fits. If the disk is full, halts the node, as a failed write would on a real process. */
  private ensureSpace(bytes: number): boolean {
    if (this.node.diskFault.disk !== 'full' && this.node.files.totalBytes + bytes <= DISK_BYTES_MAX) return true;
    this.world.halt(this, 'disk-full', 'no space left on device');
    return false;
  }

  private scheduleDisk(done: () => void): void {
    const { disk, now } = this.state;
    const index = this.syncs++;
    const isSlow = disk.slowSyncPpm > 0 && chance(this.syncDraw(this.number, index, SYNC_KEY.isSlow), disk.slowSyncPpm);
    let durationNs = scaleToRange(
      isSlow ? disk.slowSyncNs : disk.syncNs,
      this.syncDraw(this.number, index, SYNC_KEY.duration),
    );
    if (this.node.diskFault.disk === 'slow') durationNs += this.node.diskFault.delayNs;
    this.diskFreeAt = Math.max(now, this.diskFreeAt) + durationNs;
    this.state.heap.push(this.diskFreeAt, EVENT.diskDone, this.node.index, {
      incarnation: this,
      done,
    } satisfies DiskDone);
  }

  private openDisk(): HostDisk {
    const { files } = this.node;
    return {
      syncExistingFiles: () => files.syncPageCache(),
      list: () => files.list(),
      read: (name) => files.read(name),
      truncate: (name, length) => {
        if (!this.alive) return;
        this.beforeDiskOperation();
        files.truncate(name, length);
      },
      append: (name, bytes) => {
        if (!this.alive) return;
        this.beforeDiskOperation();
        if (this.ensureSpace(bytes.length)) files.append(name, bytes);
      },
      sync: (name, done) => {
        if (!this.alive) return;
        this.beforeDiskOperation();
        files.beginSync(name);
        this.scheduleDisk(done);
      },
      replace: (name, bytes, done) => {
        if (!this.alive) return;
        this.beforeDiskOperation();
        if (!this.ensureSpace(bytes.length)) return;
        files.beginReplace(name, bytes);
        this.scheduleDisk(done);
      },
      remove: (name) => {
        if (!this.alive) return;
        this.beforeDiskOperation();
        files.remove(name);
      },
    };
  }
}
