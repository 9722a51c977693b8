/**
 * The starts and ends of a node that consists of ordinary programs, in either world: its state, its events, and what an
 * exit means. Once the node has served, an exit that no fault explains is reported as a crash. A command that leaves
 * its server behind and succeeds is a mistake in the system file, never a crash.
 */

import type { Json } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { withoutSecrets } from '../../runtime/secrets.ts';
import type { HostedStatus } from '../hosted-node.ts';
import { nodeEvent } from '../node-event.ts';
import { portNamesOf } from '../processes/network/control.ts';
import type { NodeCommand } from '../processes/node-commands.ts';
import type { Site } from '../processes/site.ts';
import { denyingProfile } from '../processes/supervisor/apparmor.ts';
import type { ChildEnd, Exit } from '../processes/supervisor/child.ts';
import { commandLine } from '../processes/supervisor/command-line.ts';
import { howItEnded, lastLines, lastWords, quoteOutput } from '../processes/supervisor/last-words.ts';
import type { Evidence, NodeId, NodeState } from '../world.ts';
import type { ProgramOutput } from './program-output.ts';

const RESTART_DELAY_NS = 500_000_000;

/** One run of a node's programs, from start to exit. */
export interface Life {
  readonly startedAt: number;
  /** Settles the start. Only the first call counts. */
  readonly started: (evidence: Evidence) => void;
  stopWaiting?: () => void;
  /** Set once a fault has begun to kill it. */
  killing?: unknown;
  serving?: true;
  /** The dependency whose fault explains its exit. */
  faultedDependency?: NodeId | null;
  /** Its failure is being reported, or has been. */
  ended?: true;
}

/** What differs between the worlds. */
export interface NodeRunner<L extends Life> {
  restart(): void;
  /** Kills what is left of a failed run. */
  clear(life: L): void;
  status?(): HostedStatus | null | undefined;
  /** A limit of the world that may have caused this failure, which then is not the store's. */
  limitBehind?(life: L, failure: string): Reason | null;
  stateChanged?(state: NodeState): void;
}

/** What a program has left running at its exit. */
export type Leftovers = 'nothing' | 'processes' | 'listener';

export type Surroundings = Pick<Site, 'clock' | 'restarts' | 'observer' | 'ports' | 'portsOf'>;

export class NodeLives<L extends Life> {
  current: L | null = null;
  starts = 0;
  /** Whether the latest start was the first one, or the first after a wipe. */
  firstStart = true;
  /** Why the node last exited or did not start. */
  lastFailure: Reason | null = null;
  /** The trial is over, so the node stays down and has no further events. */
  isDismissed = false;
  readonly #id: NodeId;
  readonly #site: Surroundings;
  readonly #runner: NodeRunner<L>;
  #state: NodeState = 'killed';
  /** Set while the node waits to be started again. */
  #cancelRestart: (() => void) | undefined;
  #isEmpty = true;
  #hasServed = false;
  #mayEnd = false;
  /** Its data is from before a removal from the cluster. */
  #wasRemoved = false;
  /** What a fault did to its files. It may refuse to start after a wipe, and may notice a flipped bit at any time. */
  #damage: 'wiped' | 'flipped' | null = null;

  constructor(id: NodeId, site: Surroundings, runner: NodeRunner<L>) {
    this.#id = id;
    this.#site = site;
    this.#runner = runner;
  }

  get state(): NodeState {
    return this.#state;
  }

  get isDown(): boolean {
    return this.current === null && this.#cancelRestart === undefined;
  }

  /** A node that is removed from its cluster may exit on its own. */
  allowEnd(may: boolean): void {
    this.#mayEnd = may;
    this.#wasRemoved ||= may;
  }

  /** False if the node cannot start now. The life's start is then settled. */
  begin(life: L): boolean {
    const { state } = this;
    // A fault may still be in progress when the trial ends. A process started then would never be stopped.
    if (this.isDismissed) life.started({ served: false, state, note: 'the trial is over' });
    else if (this.current !== null) life.started({ served: state === 'running', state, note: 'was not down' });
    else {
      this.#dropRestart();
      this.current = life;
      this.starts++;
      this.firstStart = this.#isEmpty;
      this.#isEmpty = false;
      this.#become('starting');
    }
    return this.current === life;
  }

  launched(life: L, programs: readonly NodeCommand[], facts: Evidence): void {
    const { starts, firstStart } = this;
    const commands = programs.map(({ command }) => withoutSecrets(commandLine(command)));
    this.#event('started', { starts, firstStart, commands, ...facts }, life.startedAt);
  }

  notStarted(life: L, cause: string): void {
    this.broken(life, because('node-not-started', { node: this.#id, cause }));
  }

  ready(life: L, facts: Evidence = {}): void {
    life.serving = true;
    this.#site.restarts.noteReady(this.#id);
    this.#hasServed = true;
    if (this.#damage === 'wiped') this.#damage = null;
    if (this.state === 'starting') this.#become('running');
    const servingAfterNs = this.#site.clock.now() - life.startedAt;
    const evidence = { served: true, ...facts, starts: this.starts, servingAfterNs };
    this.#event('serving', evidence);
    life.started(evidence);
  }

  /** The node is left running, and may still become ready. */
  late(life: L, why: string, outputs: readonly ProgramOutput[], hasOwnCheck: boolean): void {
    const lines = outputs.flatMap((output) => output.lastLines);
    const output = quoteOutput(lines, outputs.map(({ errorLine }) => errorLine).find(Boolean));
    const mayLackPort = !hasOwnCheck && this.#id in (this.#site.portsOf ?? {}) && !this.#hasServed;
    const hint = mayLackPort ? '; if its role listens on no port, set "ports" to []' : '';
    const data = { node: this.#id, why: why + hint, output: output ?? 'it has written nothing' };
    const reason = because('node-not-ready', data);
    life.started({ served: false, reason: this.#failed(this.#limitBehind(life, reason) ?? reason) });
  }

  paused(life: L, isPaused: boolean, evidence: Evidence, at?: number): void {
    if (isPaused === (this.state === 'paused')) return;
    this.#become(isPaused ? 'paused' : life.serving ? 'running' : 'starting');
    this.#event(isPaused ? 'paused' : 'resumed', evidence, at);
  }

  /** Returns the life to kill, if there is one. */
  beginKill(): L | null {
    this.#dropRestart();
    if (this.current !== null) this.#site.restarts.noteDown(this.#id);
    return this.current;
  }

  killed(life: L, facts: Evidence = {}, at?: number): void {
    this.#down(life, 'killed');
    this.#event('exited', { asked: true, signal: 'SIGKILL', ...facts }, at);
    life.started({ served: false, reason: 'was killed while it started' });
  }

  /** `remove` deletes the node's files. */
  wipe(remove: () => Evidence): Evidence {
    if (!this.isDown) return { wiped: false, note: `is ${this.state}` };
    const evidence = remove();
    this.#damage = 'wiped';
    this.#isEmpty = true;
    this.#wasRemoved = false;
    return evidence;
  }

  noteFlippedBit(): void {
    this.#damage = 'flipped';
  }

  /** Call this at the moment at which a program ends. */
  noteExit(life: L): void {
    const { restarts } = this.#site;
    life.faultedDependency = this.#hasServed ? restarts.faultedDependency(this.#id) : null;
    if (!life.killing) restarts.noteDown(this.#id);
  }

  /** Whether the program that ended was only a launcher. One that fails has crashed, whatever it leaves behind. */
  wasLauncher(life: L, { code }: Exit, left: Leftovers): boolean {
    if (code !== 0 || life.faultedDependency || left === 'nothing') return false;
    return left === 'listener' || !life.serving || portNamesOf(this.#site, this.#id).length === 0;
  }

  livesOn(life: L, { command }: NodeCommand, exit: Exit): void {
    this.escaped(life, `lives on after its command exited (${command[0]}: ${howItEnded(exit)})`);
  }

  /** One of the programs has ended by itself, and all its output has arrived. */
  exited(life: L, program: NodeCommand, end: ChildEnd, output: ProgramOutput): void {
    const node = this.#id;
    const words = quoteOutput(end.output, this.#hasServed ? undefined : output.errorLine, lastWords(end.output));
    const profile = this.#hasServed ? null : denyingProfile(program.command, [output.errorLine ?? '', ...end.output]);
    const { reason, ...facts } = this.#explain(program, end, output.crash ?? words);
    const { faultedDependency } = life;
    const limit = this.#limitBehind(life, reason);
    if (profile !== null) this.broken(life, because('start-denied', { node, name: profile, output: words ?? '' }));
    else if (facts.expected) this.#end(life, reason, { ...end, ...facts });
    else if (this.#wasRemoved && end.code === 0)
      this.broken(life, because('member-stayed-out', { node, output: words ?? 'it wrote nothing' }));
    else if (faultedDependency) {
      this.#end(life, reason, { ...end, expected: true, faultedDependency });
      this.#restartSoon(life);
    } else if (limit !== null) this.broken(life, limit);
    else {
      this.#end(life, reason, { ...end, ...facts });
      this.#report(reason, { node, ...end, ...facts });
    }
  }

  escaped(life: L, how: string): void {
    this.broken(life, because('node-escaped', { node: this.#id, how }));
  }

  /** Ends the life for a reason that is not the store's fault. */
  broken(life: L, reason: Reason): void {
    this.#end(life, reason, {});
    this.#report(reason, null);
  }

  #explain({ command, explain, mayExit }: NodeCommand, end: ChildEnd, words: string | null) {
    const damaged = this.#damage !== null;
    if (explain !== undefined) return explain(end, damaged);
    const role = this.#hasServed ? this.#site.restarts.possibleDependency(this.#id) : undefined;
    const reason = because('program-exited', {
      node: this.#id,
      program: String(command[0]),
      name: howItEnded(end),
      cause: end.output.length === 0 ? '' : lastLines(end.output, lastWords(end.output)),
      output: words ?? 'it wrote nothing',
      ...(role !== undefined && { role }),
    });
    return { reason, expected: damaged || this.#mayEnd || mayExit?.() === true };
  }

  #restartSoon(ended: L): void {
    const { clock, restarts } = this.#site;
    if (this.current === null) restarts.noteRestart(this.#id);
    // A fault that has killed the node also restarts it.
    if (ended.killing) return;
    this.#become('starting');
    this.#cancelRestart = clock.after(RESTART_DELAY_NS, () => this.#runner.restart());
  }

  #dropRestart(): void {
    if (this.#cancelRestart === undefined) return;
    this.#cancelRestart();
    this.#cancelRestart = undefined;
    this.#become('exited');
  }

  /** If the start is still pending, it gets the reason. */
  #end(life: L, failure: Reason, facts: Evidence): void {
    const reason = this.#failed(failure);
    life.ended = true;
    this.#runner.clear(life);
    this.#down(life, 'exited');
    this.#event('exited', { asked: this.#mayEnd, reason, ...facts });
    life.started({ served: false, reason, halt: facts.halt ?? null });
  }

  #down(life: L, state: NodeState): void {
    life.stopWaiting?.();
    if (this.current !== life) return;
    this.current = null;
    this.#become(state);
  }

  #become(state: NodeState): void {
    this.#state = state;
    this.#runner.stateChanged?.(state);
  }

  #limitBehind(life: L, reason: Reason): Reason | null {
    return this.#runner.limitBehind?.(life, this.#withoutName(reason)) ?? null;
  }

  /** Returns the sentence for the node's own events. */
  #failed(reason: Reason): string {
    this.lastFailure = reason;
    return this.#withoutName(reason);
  }

  #withoutName({ text }: Reason): string {
    return text.replace(`node ${this.#id} `, '');
  }

  /** A failed first start is reported by the world's start instead. */
  #report(reason: Reason, detail: Json): void {
    if (this.#hasServed && !this.isDismissed) this.#site.observer.failure(reason, detail);
  }

  #event(kind: NodeEvent['kind'], detail: Json, at = this.#site.clock.now()): void {
    if (!this.isDismissed)
      this.#site.observer.nodeEvent(nodeEvent(at, this.#id, kind, detail, this.#runner.status?.()));
  }
}
