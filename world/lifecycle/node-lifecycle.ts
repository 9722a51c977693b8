/**
 * The lifecycle of a node that consists of external programs, shared by real processes and the simulator. The code that
 * runs the programs calls the `on…` methods. This class keeps the node's state, records its events, and asks
 * exit-rule.ts what an exit means.
 *
 * Once the node has served, an exit that no fault explains is reported as a crash. A command that daemonizes its server
 * and exits with 0 is a mistake in the user's system file, never a crash.
 */

import type { Json } from '../../history/operation.ts';
import { because, type Reason, reword } from '../../history/reasons/reason.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import type { HostedStatus } from '../hosted-node.ts';
import { buildNodeEvent } from '../node-event.ts';
import { type Addresses, portNamesOf } from '../processes/network/control.ts';
import type { NodeCommand } from '../processes/node-commands.ts';
import { findDenyingProfile } from '../processes/supervisor/apparmor.ts';
import { formatCommandLine } from '../processes/supervisor/command-line.ts';
import { describeExit, findExitCauseLine, formatLastLines, quoteOutput } from '../processes/supervisor/exit-output.ts';
import type { ExitStatus, ProcessEnd } from '../processes/supervisor/node-process.ts';
import type { Testbed } from '../processes/testbed.ts';
import type { Evidence, NodeId, NodeState } from '../world.ts';
import { type ClosingExit, ClosingHistory } from './closing.ts';
import { addCrashCause } from './crash-cause.ts';
import { classifyExit, type Excuse, findExcuse } from './exit-rule.ts';
import type { PathTranslator } from './printed-stack.ts';
import type { ProgramOutput } from './program-output.ts';
import { adviseOwnHosts } from './shared-host.ts';

const RESTART_DELAY_NS = 500_000_000;

/** One run of a node's programs, from start to exit. */
export interface Incarnation {
  readonly startedAt: number;
  /** Tells whoever started the node whether it served. Only the first call counts. */
  readonly resolveStart: (evidence: Evidence) => void;
  /** Cancels the readiness check. */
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
export interface NodeRunner<I extends Incarnation> {
  readonly addresses: Addresses;
  restart(): void;
  listOutputs(incarnation: I): readonly ProgramOutput[];
  /** Kills the remaining processes of a failed incarnation. */
  clear(incarnation: I): void;
  status?(): HostedStatus | null | undefined;
  /** Finds a limitation of the world that may have caused its failure. The store is then not to blame. */
  findLimitCause?(incarnation: I, end: ProcessEnd): Reason | null;
  stateChanged?(state: NodeState): void;
  readonly toRealPath?: PathTranslator;
}

/** What a program has left running at its exit. */
export type Leftovers = 'nothing' | 'processes' | 'listener';

export interface SavedLifecycle extends Readonly<Record<'isUp' | 'firstStart' | 'isDiskEmpty' | 'hasServed', boolean>> {
  readonly starts: number;
}

export type LifecycleContext = Pick<Testbed, 'clock' | 'restarts' | 'observer' | 'ports' | 'portsOf'>;

export class ProgramNodeLifecycle<I extends Incarnation> {
  readonly closings = new ClosingHistory();
  current: I | null = null;
  starts = 0;
  /** Whether the latest start was the first one, or the first after a wipe. */
  firstStart = true;
  /** Whether the next start is one. */
  isDiskEmpty = true;
  /** Why the node last exited or did not start. */
  lastFailure: Reason | null = null;
  /** The trial is over, so the node stays down and has no further events. */
  isTrialOver = false;
  readonly #id: NodeId;
  readonly #context: LifecycleContext;
  readonly #runner: NodeRunner<I>;
  #state: NodeState = 'killed';
  /** Set while the node waits to be started again. */
  #cancelRestart: (() => void) | undefined;
  #hasServed = false;
  #mayExit = false;
  /** Its data is from before a removal from the cluster. */
  #wasRemoved = false;
  /** What a fault did to its files. It may refuse to start after a wipe, and may notice a flipped bit at any time. */
  #damage: 'wiped' | 'flipped' | null = null;

  constructor(id: NodeId, context: LifecycleContext, runner: NodeRunner<I>) {
    this.#id = id;
    this.#context = context;
    this.#runner = runner;
  }

  get state(): NodeState {
    return this.#state;
  }

  get isDown(): boolean {
    return this.current === null && this.#cancelRestart === undefined;
  }

  /** What outlasts a crash, for an image of simulated servers. */
  save(): SavedLifecycle {
    const { starts, firstStart } = this;
    return { isUp: !this.isDown, starts, firstStart, isDiskEmpty: this.isDiskEmpty, hasServed: this.#hasServed };
  }

  /** If the node was up, `incarnation` stands for that run. */
  load({ isUp, starts, firstStart, isDiskEmpty, hasServed }: SavedLifecycle, incarnation: I): void {
    this.current = isUp ? incarnation : null;
    this.starts = starts;
    this.firstStart = firstStart;
    this.#state = isUp ? 'running' : 'killed';
    this.isDiskEmpty = isDiskEmpty;
    this.#hasServed = hasServed;
  }

  /** A node may exit on its own once its removal from the cluster was requested. */
  allowExit(isAllowed: boolean): void {
    if (isAllowed && !this.#mayExit) this.markOutputs();
    this.#mayExit = isAllowed;
    this.#wasRemoved ||= isAllowed;
  }

  /** Call this when the node is asked to end, so that an error that it has survived does not count as its crash. */
  markOutputs(): void {
    if (this.current !== null) for (const output of this.#runner.listOutputs(this.current)) output.mark();
  }

  /** Makes the incarnation the current one. If the node cannot start now, resolves its start and returns false. */
  begin(incarnation: I): boolean {
    const { state } = this;
    // A fault may still be in progress when the trial ends. A process started then would never be stopped.
    if (this.isTrialOver) incarnation.resolveStart({ served: false, state, note: 'the trial is over' });
    else if (this.current !== null)
      incarnation.resolveStart({ served: state === 'running', state, note: 'was not down' });
    else {
      this.#cancelPendingRestart();
      this.current = incarnation;
      this.starts++;
      this.firstStart = this.isDiskEmpty;
      this.isDiskEmpty = false;
      this.#setState('starting');
    }
    return this.current === incarnation;
  }

  onLaunched(incarnation: I, programs: readonly NodeCommand[], facts: Evidence): void {
    const { starts, firstStart } = this;
    const commands = programs.map(({ command }) => formatCommandLine(command));
    this.#recordEvent('started', { starts, firstStart, commands, ...facts }, incarnation.startedAt);
  }

  onLaunchFailed(incarnation: I, cause: string): void {
    this.endAsBroken(incarnation, because('node-not-started', { node: this.#id, cause }));
  }

  onReady(incarnation: I, facts: Evidence = {}): void {
    incarnation.serving = true;
    this.#context.restarts.noteReady(this.#id);
    this.#hasServed = true;
    if (this.#damage === 'wiped') this.#damage = null;
    if (this.state === 'starting') this.#setState('running');
    const servingAfterNs = this.#context.clock.now() - incarnation.startedAt;
    const evidence = { served: true, ...facts, starts: this.starts, servingAfterNs };
    this.#recordEvent('serving', evidence);
    incarnation.resolveStart(evidence);
  }

  /** The node was not ready in time. It is left running, and may still become ready. */
  onStartTimeout(incarnation: I, why: string, outputs: readonly ProgramOutput[], hasCustomCheck: boolean): void {
    const lines = outputs.flatMap((output) => output.lastLines);
    const output = quoteOutput(lines, outputs.map(({ errorLine }) => errorLine).find(Boolean));
    const mayLackPort = !hasCustomCheck && this.#id in (this.#context.portsOf ?? {}) && !this.#hasServed;
    const hint = mayLackPort ? '; if its role listens on no port, set "ports" to []' : '';
    const data = { node: this.#id, why: why + hint, output: output ?? 'it has written nothing' };
    const reason = because('node-not-ready', { ...data, ...this.#adviseOnFirstStart(outputs) });
    incarnation.resolveStart({ served: false, reason: this.#recordFailure(reason) });
  }

  onPauseChanged(incarnation: I, isPaused: boolean, evidence: Evidence, at?: number): void {
    if (isPaused === (this.state === 'paused')) return;
    this.#setState(isPaused ? 'paused' : incarnation.serving ? 'running' : 'starting');
    this.#recordEvent(isPaused ? 'paused' : 'resumed', evidence, at);
  }

  /** Returns the incarnation to kill or to stop cleanly, if there is one. */
  beginKill(): I | null {
    this.#cancelPendingRestart();
    if (this.current !== null) this.#context.restarts.noteDown(this.#id);
    return this.current;
  }

  onKilled(incarnation: I, facts: Evidence = {}, at?: number): void {
    this.#markDown(incarnation, 'killed');
    // `asked` marks an exit that Ordeal brought about.
    this.#recordEvent('exited', { asked: true, signal: 'SIGKILL', ...facts }, at);
    incarnation.resolveStart({ served: false, reason: 'was killed while it started' });
  }

  /** One of the programs or of their processes has ended after SIGTERM, and all its output has arrived. */
  judgeClosingExit(incarnation: I, program: NodeCommand, exit: ExitStatus, output: ProgramOutput): ClosingExit {
    const { code, signal } = exit;
    if (this.#findExcuse(incarnation, program, exit, output, ['closing']) !== undefined) return { code, signal };
    return { code, signal, crash: [describeExit(exit), ...(output.crash === null ? [] : [output.crash])].join('; ') };
  }

  /** All its processes have ended after SIGTERM. Like a killed node, it stays down until a fault restarts it. */
  onClosed(incarnation: I, exit: ExitStatus, at?: number): void {
    this.onKilled(incarnation, { ...exit, closed: true }, at);
  }

  /** `remove` deletes the node's files. */
  wipe(remove: () => Evidence): Evidence {
    if (!this.isDown) return { wiped: false, note: `is ${this.state}` };
    const evidence = remove();
    this.#damage = 'wiped';
    this.isDiskEmpty = true;
    this.#wasRemoved = false;
    return evidence;
  }

  noteFlippedBit(): void {
    this.#damage = 'flipped';
  }

  /** Call this at the moment at which a program ends. */
  noteExit(incarnation: I): void {
    const { restarts } = this.#context;
    incarnation.faultedDependency = this.#hasServed ? restarts.faultedDependency(this.#id) : null;
    if (!incarnation.killing) restarts.noteDown(this.#id);
  }

  /** Whether the program that ended was only a launcher. One that fails has crashed, whatever it leaves behind. */
  wasLauncher(incarnation: I, { code }: ExitStatus, leftovers: Leftovers): boolean {
    if (code !== 0 || incarnation.faultedDependency || leftovers === 'nothing') return false;
    return leftovers === 'listener' || !incarnation.serving || portNamesOf(this.#context, this.#id).length === 0;
  }

  onDaemonized(incarnation: I, { command }: NodeCommand, exit: ExitStatus): void {
    this.onEscaped(incarnation, `lives on after its command exited (${command[0]}: ${describeExit(exit)})`);
  }

  /**
   * One of the programs has ended by itself, and all its output has arrived. The first rule that applies decides:
   * 1. AppArmor denied it a file before it ever served: the trial is broken.
   * 2. A fault on this node, or its removal from the cluster, excuses the exit: it is only recorded. After a disk
   *    error, the node is restarted if the disk is healthy again.
   * 3. It exited with 0 on data from before a removal: the trial is broken.
   * 4. A fault on a dependency excuses the exit: the node is restarted.
   * 5. A limitation of the world may explain it: the trial is broken.
   * 6. Otherwise it is a crash.
   */
  onExited(incarnation: I, program: NodeCommand, end: ProcessEnd, output: ProgramOutput): void {
    const node = this.#id;
    const quotedOutput = quoteOutput(
      end.output,
      this.#hasServed ? undefined : output.errorLine,
      findExitCauseLine(end.output),
    );
    const appArmorProfile = this.#hasServed
      ? null
      : findDenyingProfile(program.command, [output.errorLine ?? '', ...end.output]);
    const excuse = this.#findExcuse(incarnation, program, end, output);
    const { reason, ...facts } = program.explain?.(end, this.#damage !== null) ?? {
      reason: this.#explainExit(program, end, output, output.crash ?? quotedOutput),
      expected: excuse !== undefined && excuse !== 'dependency',
    };
    const { faultedDependency = null } = incarnation;
    const worldLimitation = this.#runner.findLimitCause?.(incarnation, end) ?? null;
    if (appArmorProfile !== null)
      this.endAsBroken(
        incarnation,
        because('start-denied', { node, name: appArmorProfile, output: quotedOutput ?? '' }),
      );
    else if (facts.expected) {
      this.#endWithFailure(incarnation, reason, { ...end, ...facts });
      const hasMetDiskError = excuse === 'disk-error' || excuse === 'earlier-disk-error';
      if (hasMetDiskError && !program.isDiskFailing?.()) this.#restartSoon(incarnation);
    } else if (this.#wasRemoved && end.code === 0)
      this.endAsBroken(incarnation, because('member-stayed-out', { node, output: quotedOutput ?? 'it wrote nothing' }));
    else if (excuse === 'dependency') {
      this.#endWithFailure(incarnation, reason, { ...end, expected: true, faultedDependency });
      this.#restartSoon(incarnation);
    } else if (worldLimitation !== null) this.endAsBroken(incarnation, worldLimitation);
    else {
      this.#endWithFailure(incarnation, reason, { ...end, ...facts });
      this.#reportFailure(addCrashCause(reason, output.keptLines, this.#runner.toRealPath), { node, ...end, ...facts });
    }
  }

  /** The node's server runs outside the processes that Ordeal controls, so faults cannot reach it. */
  onEscaped(incarnation: I, description: string): void {
    this.endAsBroken(incarnation, because('node-escaped', { node: this.#id, how: description }));
  }

  /**
   * Ends the incarnation for a reason that is not the store's fault, so that the trial is broken rather than a
   * violation.
   */
  endAsBroken(incarnation: I, reason: Reason): void {
    this.#endWithFailure(incarnation, reason, {});
    this.#reportFailure(reason, null);
  }

  #findExcuse(
    { faultedDependency }: I,
    program: NodeCommand,
    exit: ExitStatus,
    output: ProgramOutput,
    given: readonly Excuse[] = [],
  ): Excuse | undefined {
    const excuses = [...given];
    if (this.#mayExit) excuses.push('removal');
    if (this.#damage !== null) excuses.push('damage');
    excuses.push(...(program.listDiskExcuses?.() ?? []));
    if (faultedDependency) excuses.push('dependency');
    return findExcuse(classifyExit(exit, output.linesSinceMark), excuses);
  }

  #explainExit({ command }: NodeCommand, end: ProcessEnd, output: ProgramOutput, quotedOutput: string | null): Reason {
    const role = this.#hasServed ? this.#context.restarts.possibleDependency(this.#id) : undefined;
    return because('program-exited', {
      node: this.#id,
      program: String(command[0]),
      name: describeExit(end),
      cause: end.output.length === 0 ? '' : formatLastLines(end.output, findExitCauseLine(end.output)),
      output: quotedOutput ?? 'it wrote nothing',
      ...(role !== undefined && { role }),
      ...this.#adviseOnFirstStart([output]),
    });
  }

  #adviseOnFirstStart(outputs: readonly ProgramOutput[]): { readonly advice?: string } {
    if (this.#hasServed) return {};
    const advice = adviseOwnHosts(
      this.#runner.addresses,
      outputs.flatMap(({ keptLines }) => keptLines),
    );
    return advice === undefined ? {} : { advice };
  }

  #restartSoon(ended: I): void {
    const { clock, restarts } = this.#context;
    if (this.current === null) restarts.noteRestart(this.#id);
    // A fault that has killed the node also restarts it.
    if (ended.killing) return;
    this.#setState('starting');
    this.#cancelRestart = clock.after(RESTART_DELAY_NS, () => this.#runner.restart());
  }

  #cancelPendingRestart(): void {
    if (this.#cancelRestart === undefined) return;
    this.#cancelRestart();
    this.#cancelRestart = undefined;
    this.#setState('exited');
  }

  /** If the start is still pending, it gets the reason. */
  #endWithFailure(incarnation: I, failure: Reason, facts: Evidence): void {
    const reason = this.#recordFailure(failure);
    incarnation.ended = true;
    this.#runner.clear(incarnation);
    this.#markDown(incarnation, 'exited');
    this.#recordEvent('exited', { asked: this.#mayExit && facts.expected !== false, reason, ...facts });
    incarnation.resolveStart({ served: false, reason, halt: facts.halt ?? null });
  }

  #markDown(incarnation: I, state: NodeState): void {
    incarnation.stopWaiting?.();
    if (this.current !== incarnation) return;
    this.current = null;
    this.#setState(state);
  }

  #setState(state: NodeState): void {
    this.#state = state;
    this.#runner.stateChanged?.(state);
  }

  /** Returns the reason's text for the node's events, which name the node already. */
  #recordFailure(reason: Reason): string {
    this.lastFailure = reason;
    return reword(reason, { subject: '' }).text;
  }

  /** A failed first start is reported by the world's start instead. */
  #reportFailure(reason: Reason, detail: Json): void {
    if (this.#hasServed && !this.isTrialOver) this.#context.observer.failure(reason, detail);
  }

  #recordEvent(kind: NodeEvent['kind'], detail: Json, at = this.#context.clock.now()): void {
    if (!this.isTrialOver)
      this.#context.observer.nodeEvent(buildNodeEvent(at, this.#id, kind, detail, this.#runner.status?.()));
  }
}
