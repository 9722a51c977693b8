/**
 * The Host of a replica that runs in a process of its own: real timers, sockets and files, and a clock that can be set.
 */

import { MS } from '../../../history/time-units.ts';
import { type Draw, draws } from '../../../runtime/draw.ts';
import type { HaltCode, Host, HostDisk, LogLevel } from '../../host.ts';
import type { HostedStatus, NodeResponse, PeerFrame } from '../../hosted-node.ts';
import type { NodeId } from '../../world.ts';
import { beforeTurnEnd } from '../network/messages/event-loop-turn.ts';
import { type ClockPiece, readClock, toTrialDuration } from './node-clock.ts';

const LOG_TEXT_MAX = 2000;

/** What the node's process (node-run.ts) provides. */
export interface HostDependencies {
  /** The trial's time. */
  readonly trialNow: () => number;
  readonly sendToPeer: (to: NodeId, text: string) => void;
  readonly respond: (connection: number, response: NodeResponse) => void;
  readonly statusChanged: (status: HostedStatus) => void;
  /** Called once, when the node must exit. */
  readonly halted: (code: HaltCode, reason: string) => void;
}

export interface ProcessHostOptions {
  readonly id: NodeId;
  readonly seed: number;
  readonly starts: number;
  readonly clock: ClockPiece;
}

interface Timer {
  /** Null if the timer fires at the end of this event-loop turn. */
  timeout: NodeJS.Timeout | null;
  readonly fire: () => void;
}

export class ProcessHost implements Host {
  readonly disk: HostDisk;
  readonly #options: ProcessHostOptions;
  readonly #dependencies: HostDependencies;
  #clock: ClockPiece;
  readonly #draws = new Map<string, Draw>();
  /** Pending timers. */
  readonly #timers = new Set<Timer>();
  #stopped = false;

  constructor(options: ProcessHostOptions, disk: HostDisk, dependencies: HostDependencies) {
    this.#options = options;
    this.#clock = options.clock;
    this.disk = disk;
    this.#dependencies = dependencies;
  }

  get stopped(): boolean {
    return this.#stopped;
  }

  /**
   * Fires all pending timers before the clock changes, so that they can still measure elapsed time. The timers that
   * they start fire right after it.
   */
  setClock(piece: ClockPiece): void {
    for (const timer of [...this.#timers]) this.#fire(timer);
    this.#clock = piece;
    for (const timer of this.#timers) beforeTurnEnd(() => this.#fire(timer));
  }

  now(): number {
    return readClock(this.#clock, this.#dependencies.trialNow());
  }

  /** A delay runs at the rate of the node's clock. */
  after(delayNs: number, fire: () => void): void {
    const timer: Timer = { timeout: null, fire };
    this.#timers.add(timer);
    const delayMs = toTrialDuration(this.#clock, delayNs) / MS;
    if (delayMs > 0) timer.timeout = setTimeout(() => this.#fire(timer), Math.ceil(delayMs));
    else beforeTurnEnd(() => this.#fire(timer));
  }

  #fire(timer: Timer): void {
    if (!this.#timers.delete(timer) || this.#stopped) return;
    clearTimeout(timer.timeout ?? undefined);
    timer.fire();
  }

  random(purpose: string, which: number): number {
    let draw = this.#draws.get(purpose);
    if (draw === undefined) {
      draw = draws(this.#options.seed, `${this.#options.id} ${purpose}`);
      this.#draws.set(purpose, draw);
    }
    return draw(this.#options.starts, which);
  }

  send(to: NodeId, frame: PeerFrame): void {
    if (!this.#stopped) this.#dependencies.sendToPeer(to, JSON.stringify(frame));
  }

  respond(connection: number, response: NodeResponse): void {
    if (!this.#stopped) this.#dependencies.respond(connection, response);
  }

  log(level: LogLevel, text: string): void {
    if (level !== 'debug') process.stdout.write(`[${level}] ${text.slice(0, LOG_TEXT_MAX).replaceAll('\n', ' | ')}\n`);
  }

  statusChanged(status: HostedStatus): void {
    if (!this.#stopped) this.#dependencies.statusChanged(status);
  }

  /** Only the simulator counts coverage marks. */
  mark(_name: string): void {}

  halt(code: HaltCode, reason: string): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#dependencies.halted(code, reason);
  }
}
