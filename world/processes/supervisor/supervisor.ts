/** Starts, kills and pauses the processes of one node, and checks that each of these reached the server. */

import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { because } from '../../../history/reasons/reason.ts';
import { buildNsenterPrefix } from '../../../runtime/process/private-network.ts';
import { type Incarnation as AnyLife, type Leftovers, NodeLifecycle } from '../../lifecycle/node-lifecycle.ts';
import { LogLimit } from '../../log-limit.ts';
import type { BitChoice, Evidence, NodeId, NodeState } from '../../world.ts';
import { flipBitOnDisk } from '../flip-bit.ts';
import { portNamesOf } from '../network/control.ts';
import { type NodeCommand, type NodeCommands, type NodePlace, placeOf } from '../node-commands.ts';
import type { Site } from '../site.ts';
import { Child, type ChildEnd } from './child.ts';
import { NodeProcesses } from './node-processes.ts';
import { outputFileOf } from './output-file.ts';
import { hasEnded, MARKER, processState } from './process-family.ts';
import { callsAnother, waitUntilReady } from './readiness.ts';
import { foreignPort } from './sockets.ts';
import { unbuffered } from './unbuffered.ts';

/** How long a signal may take to show in the state of a process. */
const SIGNAL_TIMEOUT_NS = 10_000_000_000;
/** A killed process keeps its ports until its last thread has ended. */
const PORT_CLOSES_NS = 3_000_000_000;
/** After a program has failed, the processes that it leaves get this long to pass on its last output. */
const LAST_OUTPUT_MS = 200;

interface Life extends AnyLife {
  readonly processes: NodeProcesses;
  /** Resolves once the start is recorded. */
  launched?: Promise<void>;
  killing?: Promise<Evidence>;
  /** The first of its programs to exit on its own. */
  exited?: Child;
}

export class Supervisor {
  readonly place: NodePlace;
  readonly lives: NodeLifecycle<Life>;
  readonly #system: NodeCommands;
  readonly #site: Site;
  readonly #logLimit = new LogLimit();
  readonly #ports: readonly string[];
  /** Resolves once the processes of the last failed run have ended. */
  #cleared: Promise<unknown> | undefined;

  constructor(id: NodeId, system: NodeCommands, site: Site) {
    const lines = () => (this.lives.current?.processes.programs ?? []).flatMap(({ output }) => output.keptLines);
    this.place = Object.defineProperties(placeOf(id, site), {
      output: { get: () => lines().join('\n') },
      firstStart: { get: () => this.lives.firstStart },
    });
    this.lives = new NodeLifecycle(id, site, {
      restart: () => void this.start(),
      clear: ({ processes }) => {
        this.#cleared = processes.kill();
      },
      status: () => system.status?.(id),
    });
    this.#ports = portNamesOf(site, id);
    this.#system = system;
    this.#site = site;
  }

  get state(): NodeState {
    return this.lives.state;
  }

  /** Ids of all the node's processes, detached ones included. */
  allPids(): readonly number[] {
    return this.lives.current?.processes.members() ?? [];
  }

  /** Ids of the running programs, excluding their child processes. */
  get pids(): readonly number[] {
    return this.lives.current?.processes.pids ?? [];
  }

  /**
   * Starts the node from its existing directory. Resolves once it serves, or with `served: false` and a reason. A node
   * that is not ready in time is left running, and may still become ready.
   */
  start(): Promise<Evidence> {
    return new Promise((started) => {
      const processes = new NodeProcesses(`${this.#site.token}/${this.place.id}/${this.lives.starts + 1}/`);
      const life: Life = { processes, startedAt: this.#site.clock.now(), resolveStart: started };
      if (this.lives.begin(life)) life.launched = this.#launch(life);
    });
  }

  async kill(): Promise<Evidence> {
    const life = this.lives.beginKill();
    if (life === null) return { note: `was already ${this.state}` };
    life.killing ??= this.#kill(life);
    return life.killing;
  }

  /** Pauses or resumes all processes of the node, and polls until their states confirm it. */
  async signal(signal: 'SIGSTOP' | 'SIGCONT'): Promise<Evidence> {
    const life = this.lives.current;
    if (life === null) return { note: `is ${this.state}` };
    const { clock } = this.#site;
    const askedAt = clock.now();
    const pausing = signal === 'SIGSTOP';
    this.#site.restarts.noteFault(this.place.id, 'pause', pausing);
    await life.launched;
    const members = (): number[] => life.processes.members();
    const obeyed = (): boolean => members().every((pid) => hasEnded(pid) || (processState(pid) === 'T') === pausing);
    while (this.#isAlive(life) && !obeyed() && clock.now() - askedAt < SIGNAL_TIMEOUT_NS) {
      // Signal again on each poll: a process may have forked before the signal reached it.
      life.processes.signal(signal);
      await sleep(1);
    }
    const at = clock.now();
    const port = pausing ? await this.#foreignPort(() => life.processes.roots()) : null;
    if (port !== null && this.#isAlive(life))
      this.lives.onEscaped(life, `was paused, but its port ${port} still answers`);
    const seen = this.#isAlive(life) && obeyed();
    const shown = seen ? (pausing ? 'T' : 'S') : 'unchanged';
    const evidence = {
      pids: this.pids,
      processes: members().length,
      signal,
      processState: shown,
      afterNs: at - askedAt,
    };
    if (seen) this.lives.onPauseChanged(life, pausing, evidence, at);
    return evidence;
  }

  /** Deletes all files of a node that is down. */
  wipe(): Evidence {
    const { directory } = this.place;
    return this.lives.wipe(() => {
      const files = fs.existsSync(directory) ? fs.readdirSync(directory) : [];
      fs.rmSync(directory, { recursive: true, force: true });
      return { wiped: true, files };
    });
  }

  /** Flips one bit in the files of a node that is down. */
  flipBit(choice: BitChoice): Evidence {
    if (!this.lives.isDown) return { flipped: false, note: `is ${this.state}` };
    const evidence = flipBitOnDisk(this.place.directory, choice);
    if (evidence.flipped === true) this.lives.noteFlippedBit();
    return evidence;
  }

  /** Stops the node permanently and reports no further events for it. */
  async dismiss(): Promise<void> {
    this.lives.isTrialOver = true;
    await Promise.all([this.kill(), this.#cleared]);
  }

  async #launch(life: Life): Promise<void> {
    const { place } = this;
    const { programs } = life.processes;
    let commands: readonly NodeCommand[];
    try {
      fs.mkdirSync(place.directory, { recursive: true });
      commands = this.#system.start(place);
      for (const command of commands) this.#run(life, command);
    } catch (error) {
      return this.lives.onLaunchFailed(life, (error as Error).message);
    }
    await Promise.all(programs.map(({ launched }) => launched));
    this.lives.onLaunched(life, commands, {
      pids: programs.flatMap(({ pid }) => pid ?? []),
      ...(commands.some(({ channel }) => channel !== undefined) && { isHosted: true }),
      log: outputFileOf(place.directory, 0),
    });
    if (this.#isAlive(life)) this.#waitUntilReady(life);
  }

  #waitUntilReady(life: Life): void {
    const { place } = this;
    const own = this.#system.readyOf?.(place.id) ?? this.#system.ready;
    const ready = own ?? (this.#ports.length === 0 ? callsAnother(place.id, this.#site.network) : undefined);
    const outputs = life.processes.programs.map(({ output }) => output);
    life.stopWaiting = waitUntilReady(place, { ...(ready && { ready }) }, this.#site.startMs, {
      ready: () => void this.#ready(life),
      late: (why) => this.lives.onStartTimeout(life, why, outputs, own !== undefined),
    });
  }

  #run(life: Life, program: NodeCommand): void {
    const { clock, network, observer, addresses } = this.#site;
    const { id, directory } = this.place;
    const namespace = addresses.nodes[id]?.namespace;
    if (program.command.length === 0) throw new Error('its command is empty');
    const logsToStdout = program.talk === undefined && program.channel === undefined;
    const child: Child = new Child({
      ...program,
      command: [...(namespace === undefined ? [] : buildNsenterPrefix(namespace)), ...program.command],
      environment: {
        ...(logsToStdout ? unbuffered(program.environment) : program.environment),
        [MARKER]: life.processes.marker,
      },
      directory: program.directory ?? directory,
      outputFile: outputFileOf(directory, life.processes.programs.length),
      logLimit: this.#logLimit,
      line: (level, text) => observer.logLine({ at: clock.now(), node: id, level, text }),
      adoptsOrphans: program.channel === undefined,
      watch: (pid, isRunning) => network.tell(isRunning ? { type: 'watch', pid, node: id } : { type: 'unwatch', pid }),
      ended: (exit) => {
        program.ended?.(exit);
        if (life.exited || life.ended) return;
        this.lives.noteExit(life);
        if (life.killing) return;
        life.exited = child;
        // What it has started may keep its pipes open.
        if (exit.code !== 0) setTimeout(() => life.ended || life.processes.kill(), LAST_OUTPUT_MS).unref();
      },
      gone: (end) => void this.#gone(life, program, child, end),
    });
    life.processes.programs.push(child);
  }

  async #ready(life: Life): Promise<void> {
    // Only the clients' port is probed: a connection to another one can disturb a transfer between nodes.
    const port = await this.#foreignPort(() => life.processes.roots(), this.#ports.slice(0, 1));
    if (!this.#isAlive(life)) return;
    if (port !== null)
      return this.lives.onEscaped(life, `answers at port ${port}, but from a process outside its command`);
    this.lives.onReady(life, { pids: this.pids });
  }

  async #kill(life: Life): Promise<Evidence> {
    const { pids, state: before } = this;
    const { clock } = this.#site;
    const askedAt = clock.now();
    const { killed, survivors } = await life.processes.kill();
    const at = clock.now();
    const evidence = { pids, processes: killed, signal: 'SIGKILL', before, at, endedAfterNs: at - askedAt };
    await life.launched;
    if (survivors.length > 0) {
      this.lives.endAsBroken(life, because('node-out-of-reach', { node: this.place.id, pids: survivors.join(', ') }));
      return { ...evidence, gone: false };
    }
    const port = await this.#portLeftOpen(life);
    if (port !== null) {
      this.lives.onEscaped(life, `was killed, but its port ${port} still answers`);
      return { ...evidence, gone: false };
    }
    this.lives.onKilled(life, { pids }, at);
    return { ...evidence, gone: true };
  }

  /** One of the programs has ended, and all its output has arrived. */
  async #gone(life: Life, program: NodeCommand, child: Child, end: ChildEnd): Promise<void> {
    // A crash just before the kill is still a crash.
    if (life.ended || (life.exited ? life.exited !== child : life.killing && end.signal === 'SIGKILL')) return;
    life.ended = true;
    await life.launched;
    if (child.pid === undefined) this.lives.onLaunchFailed(life, end.output.join(' '));
    else if (await this.#livesOn(life, end)) this.lives.onDaemonized(life, program, end);
    else this.lives.onExited(life, program, end, child.output);
  }

  /** Whether the program that ended was only a launcher, or the server is none of the node's processes. */
  async #livesOn(life: Life, end: ChildEnd): Promise<boolean> {
    if (life !== this.lives.current || life.killing) return false;
    if (end.code === 0 && this.lives.wasLauncher(life, end, await this.#leftovers(life))) return true;
    await life.processes.kill();
    return end.code !== null && (await this.#portLeftOpen(life)) !== null;
  }

  async #leftovers({ processes }: Life): Promise<Leftovers> {
    if ((await this.#foreignPort(() => processes.rootsOfRunning())) !== null) return 'listener';
    return processes.hasLeftovers() ? 'processes' : 'nothing';
  }

  /** A port that keeps answering after the node's processes have ended. */
  async #portLeftOpen(life: Life): Promise<number | null> {
    const { clock } = this.#site;
    const deadline = clock.now() + PORT_CLOSES_NS;
    while (!this.lives.isTrialOver) {
      const isLate = clock.now() > deadline;
      const port = await this.#foreignPort(() => []);
      if (port === null || life !== this.lives.current) break;
      if (isLate) return port;
      await sleep(20);
    }
    return null;
  }

  #foreignPort(roots: () => readonly number[], names = this.#ports): Promise<number | null> {
    const ports = names.flatMap((name) => this.place.ports[name] ?? []);
    return foreignPort(this.place.host, ports, roots);
  }

  #isAlive(life: Life): boolean {
    return life === this.lives.current && !life.killing && !life.processes.programs.some(({ ended }) => ended);
  }
}
