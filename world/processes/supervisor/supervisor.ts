/**
 * Starts, stops, kills and pauses the real processes of one node. It verifies each action through process states and
 * ports, to detect a server that runs outside the processes that it controls. It reports what happens to a
 * `ProgramNodeLifecycle`, which records the node's events and decides whether an exit is a crash.
 */

import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { because } from '../../../history/reasons/reason.ts';
import { buildNsenterPrefix } from '../../../runtime/process/private-network.ts';
import { addCrash, type ClosingExit, INTERRUPTED_CLOSING, ProcessExits } from '../../lifecycle/closing.ts';
import { describeMisplacedListeners } from '../../lifecycle/listeners.ts';
import { type Incarnation, type Leftovers, ProgramNodeLifecycle } from '../../lifecycle/node-lifecycle.ts';
import { SanitizerReader } from '../../lifecycle/sanitizers/reader.ts';
import { LogLimit } from '../../log-limit.ts';
import type { BitChoice, Closing, ClosingLimit, Evidence, NodeId, NodeState } from '../../world.ts';
import { flipBitOnDisk } from '../flip-bit.ts';
import { portNamesOf } from '../network/control.ts';
import { buildNodeLocation, type NodeCommand, type NodeCommands, type NodeLocation } from '../node-commands.ts';
import type { Testbed } from '../testbed.ts';
import { findLastLine } from './exit-output.ts';
import { IncarnationProcesses } from './incarnation-processes.ts';
import { type ExitStatus, NodeProcess, type ProcessEnd } from './node-process.ts';
import { outputFileOf } from './output-file.ts';
import { hasEnded, MARKER_VARIABLE, processState } from './process-tree.ts';
import { createOutgoingTrafficCheck, waitUntilReady } from './readiness.ts';
import { findForeignPort } from './sockets.ts';
import { listListeners } from './tcp-table.ts';
import { buildUnbufferedEnv } from './unbuffered.ts';

/** How long a signal may take to show in the state of a process. */
const SIGNAL_TIMEOUT_NS = 10_000_000_000;
/** A killed process keeps its ports until its last thread has ended. */
const PORT_CLOSE_TIMEOUT_NS = 3_000_000_000;
/** After a program has failed, the processes that it leaves get this long to pass on its last output. */
const LAST_OUTPUT_MS = 200;
const CLOSING_POLL_MS = 5;

/** One run of the node's programs, from start to exit. */
interface ProcessIncarnation extends Incarnation {
  readonly processes: IncarnationProcesses;
  /** Resolves once the start is recorded. */
  launched?: Promise<void>;
  killing?: Promise<Evidence>;
  /** Set once it has got SIGTERM. */
  closing?: Promise<Closing>;
  /** How its programs have ended since then. */
  readonly closedPrograms: ClosingExit[];
  readonly processExits: ProcessExits;
  /** The first of its programs to exit on its own. */
  exited?: NodeProcess;
}

export class Supervisor {
  readonly location: NodeLocation;
  readonly lifecycle: ProgramNodeLifecycle<ProcessIncarnation>;
  /** Starts the node again after an exit that a fault excuses. A machine under the node replaces this. */
  restart = (): void => void this.start();
  readonly #system: NodeCommands;
  readonly #testbed: Testbed;
  readonly #logLimit = new LogLimit();
  readonly #ports: readonly string[];
  /** Resolves once the processes of the last failed run have ended. */
  #cleared: Promise<unknown> | undefined;

  constructor(id: NodeId, system: NodeCommands, testbed: Testbed) {
    const lines = () => (this.lifecycle.current?.processes.programs ?? []).flatMap(({ output }) => output.keptLines);
    this.location = Object.defineProperties(buildNodeLocation(id, testbed), {
      output: { get: () => lines().join('\n') },
      firstStart: { get: () => this.lifecycle.firstStart },
    });
    this.lifecycle = new ProgramNodeLifecycle(id, testbed, {
      addresses: testbed.addresses,
      restart: () => this.restart(),
      listOutputs: ({ processes }) => processes.programs.map(({ output }) => output),
      clear: ({ processes }) => {
        this.#cleared = processes.kill();
      },
      status: () => system.status?.(id),
      findLimitCause: ({ exited }, end) =>
        exited?.hadInterruptedCall
          ? because('call-interrupted', { node: id, output: findLastLine(end.output) ?? 'nothing' })
          : null,
    });
    this.#ports = portNamesOf(testbed, id);
    this.#system = system;
    this.#testbed = testbed;
  }

  get state(): NodeState {
    return this.lifecycle.state;
  }

  /** Ids of all the node's processes, detached ones included. */
  allPids(): readonly number[] {
    return this.lifecycle.current?.processes.members() ?? [];
  }

  /** Ids of the running programs, excluding their child processes. */
  get pids(): readonly number[] {
    return this.lifecycle.current?.processes.pids ?? [];
  }

  /**
   * Starts the node from its existing directory. Resolves once it serves, or with `served: false` and a reason. A node
   * that is not ready in time is left running, and may still become ready.
   */
  start(): Promise<Evidence> {
    return new Promise((resolveStart) => {
      const processes = new IncarnationProcesses(
        `${this.#testbed.token}/${this.location.id}/${this.lifecycle.starts + 1}/`,
      );
      const incarnation: ProcessIncarnation = {
        processes,
        closedPrograms: [],
        processExits: new ProcessExits(),
        startedAt: this.#testbed.clock.now(),
        resolveStart,
      };
      if (this.lifecycle.begin(incarnation)) incarnation.launched = this.#launch(incarnation);
    });
  }

  async kill(): Promise<Evidence> {
    const incarnation = this.lifecycle.beginKill();
    if (incarnation === null) return { note: `was already ${this.state}` };
    incarnation.killing ??= this.#kill(incarnation);
    return incarnation.killing;
  }

  async terminate(limit: ClosingLimit): Promise<Closing> {
    const incarnation = this.lifecycle.beginKill();
    if (incarnation === null) return INTERRUPTED_CLOSING;
    // A crash just before the signal is still a crash.
    if (this.#isAlive(incarnation) && !this.pids.some(hasEnded))
      incarnation.closing ??= this.#close(incarnation, this.lifecycle.closings.chooseLimit(limit)).then((closing) =>
        addCrash(closing, [...incarnation.closedPrograms, ...incarnation.processExits.judge()]),
      );
    return incarnation.closing ?? INTERRUPTED_CLOSING;
  }

  /** Pauses or resumes all processes of the node, and polls until their states confirm it. */
  async signal(signal: 'SIGSTOP' | 'SIGCONT'): Promise<Evidence> {
    const incarnation = this.lifecycle.current;
    if (incarnation === null) return { note: `is ${this.state}` };
    const { clock } = this.#testbed;
    const askedAt = clock.now();
    const pausing = signal === 'SIGSTOP';
    this.#testbed.restarts.noteFault(this.location.id, 'pause', pausing);
    await incarnation.launched;
    const members = (): number[] => incarnation.processes.members();
    // In proc(5), the state 'T' is stopped, and 'S' is sleeping.
    const hasTakenEffect = (): boolean =>
      members().every((pid) => hasEnded(pid) || (processState(pid) === 'T') === pausing);
    while (this.#isAlive(incarnation) && !hasTakenEffect() && clock.now() - askedAt < SIGNAL_TIMEOUT_NS) {
      // Signal again on each poll: a process may have forked before the signal reached it.
      incarnation.processes.signal(signal);
      await sleep(1);
    }
    const at = clock.now();
    const port = pausing ? await this.#findForeignPort(() => incarnation.processes.roots()) : null;
    if (port !== null && this.#isAlive(incarnation))
      this.lifecycle.onEscaped(incarnation, `was paused, but its port ${port} still answers`);
    const isConfirmed = this.#isAlive(incarnation) && hasTakenEffect();
    const observedState = isConfirmed ? (pausing ? 'T' : 'S') : 'unchanged';
    const evidence = {
      pids: this.pids,
      processes: members().length,
      signal,
      processState: observedState,
      afterNs: at - askedAt,
    };
    if (isConfirmed) this.lifecycle.onPauseChanged(incarnation, pausing, evidence, at);
    return evidence;
  }

  /** Deletes all files of a node that is down. */
  wipe(): Evidence {
    const { directory } = this.location;
    return this.lifecycle.wipe(() => {
      const files = fs.existsSync(directory) ? fs.readdirSync(directory) : [];
      fs.rmSync(directory, { recursive: true, force: true });
      return { wiped: true, files };
    });
  }

  /** Flips one bit in the files of a node that is down. */
  flipBit(choice: BitChoice): Evidence {
    if (!this.lifecycle.isDown) return { flipped: false, note: `is ${this.state}` };
    const evidence = flipBitOnDisk(this.location.directory, choice);
    if (evidence.flipped === true) this.lifecycle.noteFlippedBit();
    return evidence;
  }

  /** Stops the node permanently and reports no further events for it. */
  async shutDown(): Promise<void> {
    this.lifecycle.isTrialOver = true;
    await Promise.all([this.kill(), this.#cleared]);
  }

  async #launch(incarnation: ProcessIncarnation): Promise<void> {
    const { location } = this;
    const { programs } = incarnation.processes;
    let commands: readonly NodeCommand[];
    try {
      fs.mkdirSync(location.directory, { recursive: true });
      commands = this.#system.start(location);
      for (const command of commands) this.#spawnProgram(incarnation, command);
    } catch (error) {
      return this.lifecycle.onLaunchFailed(incarnation, (error as Error).message);
    }
    await Promise.all(programs.map(({ launched }) => launched));
    this.lifecycle.onLaunched(incarnation, commands, {
      pids: programs.flatMap(({ pid }) => pid ?? []),
      ...(commands.some(({ channel }) => channel !== undefined) && { isHosted: true }),
      log: outputFileOf(location.directory, 0),
    });
    if (this.#isAlive(incarnation)) this.#waitUntilReady(incarnation);
  }

  #waitUntilReady(incarnation: ProcessIncarnation): void {
    const { location } = this;
    const customCheck = this.#system.readyOf?.(location.id) ?? this.#system.ready;
    const ready =
      customCheck ??
      (this.#ports.length === 0 ? createOutgoingTrafficCheck(location.id, this.#testbed.network) : undefined);
    const outputs = incarnation.processes.programs.map(({ output }) => output);
    incarnation.stopWaiting = waitUntilReady(location, { ...(ready && { ready }) }, this.#testbed.startMs, {
      ready: () => void this.#onReady(incarnation),
      late: (why) => {
        const details = why + this.#describeListeners();
        this.lifecycle.onStartTimeout(incarnation, details, outputs, customCheck !== undefined);
      },
    });
  }

  /** Only on a host of its own are all listeners the node's. */
  #describeListeners(): string {
    const [pid] = this.pids;
    if (this.#testbed.links !== 'namespaces' || pid === undefined) return '';
    return describeMisplacedListeners(listListeners(pid), Object.values(this.location.ports), true);
  }

  #spawnProgram(incarnation: ProcessIncarnation, program: NodeCommand): void {
    const { clock, network, observer, addresses } = this.#testbed;
    const { id, directory } = this.location;
    const namespaces = addresses.nodes[id]?.namespaces;
    if (program.command.length === 0) throw new Error('its command is empty');
    // A program with `talk` uses stdout for messages. One with an IPC `channel` is Ordeal's own.
    const logsToStdout = program.talk === undefined && program.channel === undefined;
    const sanitizers = new SanitizerReader(id, clock, observer);
    const noteClosingExit = (exit: ExitStatus): void =>
      incarnation.processExits.add(exit, () =>
        this.lifecycle.judgeClosingExit(incarnation, program, exit, child.output),
      );
    const child: NodeProcess = new NodeProcess({
      ...program,
      command: [...(namespaces === undefined ? [] : buildNsenterPrefix(namespaces)), ...program.command],
      environment: {
        ...(namespaces && { HOSTNAME: id }),
        ...(logsToStdout ? buildUnbufferedEnv(program.environment) : program.environment),
        [MARKER_VARIABLE]: incarnation.processes.marker,
      },
      directory: program.directory ?? directory,
      outputFile: outputFileOf(directory, incarnation.processes.programs.length),
      logLimit: this.#logLimit,
      onOutputLine: (text) => sanitizers.read(text),
      onLogLine: (level, text) => observer.logLine({ at: clock.now(), node: id, level, text }),
      adoptsOrphans: program.channel === undefined,
      watch: (pid, isRunning) => network.send(isRunning ? { type: 'watch', pid, node: id } : { type: 'unwatch', pid }),
      onPrivilegesDenied: (file) => void this.#onPrivilegesDenied(incarnation, file),
      onOrphanExit: (pid, exit) => {
        if (incarnation.processes.wasAliveAtSigterm(pid)) noteClosingExit(exit);
      },
      ended: (exit) => {
        program.ended?.(exit);
        if (incarnation.closing) noteClosingExit(exit);
        if (incarnation.exited || incarnation.ended) return;
        this.lifecycle.noteExit(incarnation);
        if (incarnation.killing || incarnation.closing) return;
        incarnation.exited = child;
        // What it has started may keep its pipes open.
        if (exit.code !== 0)
          setTimeout(() => incarnation.ended || incarnation.processes.kill(), LAST_OUTPUT_MS).unref();
      },
      onClosed: (end) => void this.#onProgramClosed(incarnation, program, child, end),
    });
    incarnation.processes.programs.push(child);
  }

  /** The node no longer runs as it would without Ordeal, so neither its failures nor its answers count. */
  async #onPrivilegesDenied(incarnation: ProcessIncarnation, program: string): Promise<void> {
    const reason = because('privileges-denied', { node: this.location.id, program });
    this.#testbed.observer.failure(reason, { spoilsHistory: true });
    await incarnation.launched;
    if (!incarnation.ended && !incarnation.killing) this.lifecycle.endAsBroken(incarnation, reason);
  }

  async #onReady(incarnation: ProcessIncarnation): Promise<void> {
    // Only the clients' port is probed: a connection to another one can disturb a transfer between nodes.
    const port = await this.#findPortLeftOpen(
      incarnation,
      () => incarnation.processes.roots(),
      this.#ports.slice(0, 1),
    );
    if (!this.#isAlive(incarnation)) return;
    if (port !== null)
      return this.lifecycle.onEscaped(incarnation, `answers at port ${port}, but from a process outside its command`);
    this.lifecycle.onReady(incarnation, { pids: this.pids });
  }

  async #close(incarnation: ProcessIncarnation, limit: ClosingLimit): Promise<Closing> {
    const { clock } = this.#testbed;
    const { closings } = this.lifecycle;
    const startedAt = clock.now();
    let extraNs: number | undefined;
    const { processes, closedPrograms, processExits } = incarnation;
    this.lifecycle.markOutputs();
    while (!incarnation.killing && !incarnation.ended) {
      if (processes.terminate() && closedPrograms.length === processes.programs.length) {
        const { exit, ...closing } = closings.noteClosed([...closedPrograms, ...processExits.judge()]);
        incarnation.killing = this.#kill(incarnation, exit);
        return (await incarnation.killing).gone === true ? closing : INTERRUPTED_CLOSING;
      }
      const overdueNs = clock.now() - startedAt - limit.limitNs;
      if (overdueNs >= 0) extraNs ??= limit.extendNs?.() ?? 0;
      if (extraNs !== undefined && overdueNs >= extraNs) return closings.noteLate(limit.limitNs + extraNs, this.state);
      await sleep(CLOSING_POLL_MS);
    }
    await incarnation.killing;
    return INTERRUPTED_CLOSING;
  }

  /** With `closedBy`, its processes have ended already, and this only verifies that the node is gone. */
  async #kill(incarnation: ProcessIncarnation, closedBy?: ExitStatus): Promise<Evidence> {
    const { pids, state: before } = this;
    const { clock } = this.#testbed;
    const askedAt = clock.now();
    const { killed, survivors } = await incarnation.processes.kill();
    const at = clock.now();
    const evidence = { pids, processes: killed, signal: 'SIGKILL', before, at, endedAfterNs: at - askedAt };
    await incarnation.launched;
    if (survivors.length > 0) {
      this.lifecycle.endAsBroken(
        incarnation,
        because('node-out-of-reach', { node: this.location.id, pids: survivors.join(', ') }),
      );
      return { ...evidence, gone: false };
    }
    const port = await this.#findPortLeftOpen(incarnation);
    if (port !== null) {
      this.lifecycle.onEscaped(
        incarnation,
        `was ${closedBy ? 'stopped' : 'killed'}, but its port ${port} still answers`,
      );
      return { ...evidence, gone: false };
    }
    if (closedBy) this.lifecycle.onClosed(incarnation, closedBy, at);
    else this.lifecycle.onKilled(incarnation, { pids }, at);
    return { ...evidence, gone: true };
  }

  /** One of the programs has ended, and all its output has arrived. */
  async #onProgramClosed(
    incarnation: ProcessIncarnation,
    program: NodeCommand,
    child: NodeProcess,
    end: ProcessEnd,
  ): Promise<void> {
    if (incarnation.closing) {
      // A launcher ends before its server, whose last lines come through the same pipes.
      if (!incarnation.killing) await child.drained;
      incarnation.closedPrograms.push(this.lifecycle.judgeClosingExit(incarnation, program, end, child.output));
      return;
    }
    // Ignore an exit that follows from another program's exit, or from our own SIGKILL. A crash just before the kill is
    // still a crash.
    const isSideEffect = incarnation.exited
      ? incarnation.exited !== child
      : incarnation.killing && end.signal === 'SIGKILL';
    if (incarnation.ended || isSideEffect) return;
    incarnation.ended = true;
    await incarnation.launched;
    if (child.pid === undefined) this.lifecycle.onLaunchFailed(incarnation, end.output.join(' '));
    else if (await this.#hasDaemonized(incarnation, end)) this.lifecycle.onDaemonized(incarnation, program, end);
    else this.lifecycle.onExited(incarnation, program, end, child.output);
  }

  /** Whether the program that ended was only a launcher, or the server is none of the node's processes. */
  async #hasDaemonized(incarnation: ProcessIncarnation, end: ProcessEnd): Promise<boolean> {
    if (incarnation !== this.lifecycle.current || incarnation.killing) return false;
    if (end.code === 0 && this.lifecycle.wasLauncher(incarnation, end, await this.#findLeftovers(incarnation)))
      return true;
    await incarnation.processes.kill();
    return end.code !== null && (await this.#findPortLeftOpen(incarnation)) !== null;
  }

  async #findLeftovers({ processes }: ProcessIncarnation): Promise<Leftovers> {
    if ((await this.#findForeignPort(() => processes.rootsOfRunning())) !== null) return 'listener';
    return processes.hasLeftovers() ? 'processes' : 'nothing';
  }

  /** A foreign port that keeps answering. That of an exiting process may answer for a moment without an owner. */
  async #findPortLeftOpen(
    incarnation: ProcessIncarnation,
    roots = (): readonly number[] => [],
    names = this.#ports,
  ): Promise<number | null> {
    const { clock } = this.#testbed;
    const deadline = clock.now() + PORT_CLOSE_TIMEOUT_NS;
    while (!this.lifecycle.isTrialOver) {
      const isLate = clock.now() > deadline;
      const port = await this.#findForeignPort(roots, names);
      if (port === null || incarnation !== this.lifecycle.current) break;
      if (isLate) return port;
      await sleep(20);
    }
    return null;
  }

  /** A port of the node that accepts connections although no process under `roots` listens on it. */
  #findForeignPort(roots: () => readonly number[], names = this.#ports): Promise<number | null> {
    const ports = names.flatMap((name) => this.location.ports[name] ?? []);
    return findForeignPort(this.location.host, ports, roots);
  }

  #isAlive(incarnation: ProcessIncarnation): boolean {
    return (
      incarnation === this.lifecycle.current &&
      !incarnation.killing &&
      !incarnation.processes.programs.some(({ ended }) => ended)
    );
  }
}
