/**
 * Starts, kills and pauses the programs of one node, and checks that each of these reached the server. Once the node has served, an exit
 * that no fault explains is reported as a crash. A command that leaves its server behind and succeeds is a mistake in the
 * system file, never a crash.
 */

import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Json } from '../../../history/operation.ts';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import type { NodeEvent } from '../../../history/trial-records.ts';
import { inNamespace } from '../../../runtime/private-network.ts';
import { withoutSecrets } from '../../../runtime/secrets.ts';
import { LogLimit } from '../../log-limit.ts';
import { nodeEvent } from '../../node-event.ts';
import type { BitChoice, Evidence, NodeId, NodeState } from '../../world.ts';
import { flipBitOnDisk } from '../flip-bit.ts';
import { portNamesOf } from '../network/control.ts';
import { type NodeCommand, type NodeCommands, type NodePlace, placeOf } from '../node-commands.ts';
import type { Site } from '../site.ts';
import { denyingProfile } from './apparmor.ts';
import { Child, type ChildEnd } from './child.ts';
import { commandLine } from './command-line.ts';
import { howItEnded, lastLines, lastWords, quoteOutput } from './last-words.ts';
import { NodeProcesses } from './node-processes.ts';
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
const RESTART_DELAY_NS = 500_000_000;

/** One run of a node's programs, from start to exit. */
interface Life {
  readonly processes: NodeProcesses;
  readonly startedAt: number;
  /** Settles the start. Only the first call counts. */
  readonly started: (evidence: Evidence) => void;
  /** Resolves once the start is recorded. */
  launched?: Promise<void>;
  stopWaiting?: () => void;
  killing?: Promise<Evidence>;
  serving?: true;
  /** The first of its programs to exit on its own. */
  exited?: Child;
  /** The dependency whose fault explains that exit. */
  faultedDependency?: NodeId | null;
  /** Its failure is being reported, or has been. */
  ended?: true;
}

export class Supervisor {
  readonly place: NodePlace & { firstStart: boolean };
  state: NodeState = 'killed';
  /** Why the node last exited or did not start. */
  lastFailure: Reason | null = null;
  readonly #system: NodeCommands;
  readonly #site: Site;
  readonly #logLimit = new LogLimit();
  readonly #ports: readonly string[];
  #life: Life | null = null;
  /** Resolves once the processes of the last failed run have ended. */
  #cleared: Promise<unknown> | undefined;
  /** Set while the node waits to be started again. */
  #cancelRestart: (() => void) | undefined;
  #starts = 0;
  #isEmpty = true;
  #hasServed = false;
  #mayEnd = false;
  /** Its data is from before a removal from the cluster. */
  #wasRemoved = false;
  /** What a fault did to the node's files. It may refuse to start after a wipe, and may notice a flipped bit at any time. */
  #damage: 'wiped' | 'flipped' | null = null;
  #dismissed = false;

  constructor(id: NodeId, system: NodeCommands, site: Site) {
    const output = (): string =>
      (this.#life?.processes.programs ?? []).flatMap(({ keptLines }) => keptLines).join('\n');
    this.place = Object.defineProperty(placeOf(id, site), 'output', { get: output });
    this.#ports = portNamesOf(site, id);
    this.#system = system;
    this.#site = site;
  }

  /** A node that is removed from its cluster may exit on its own. */
  allowEnd(may: boolean): void {
    this.#mayEnd = may;
    this.#wasRemoved ||= may;
  }

  get isDown(): boolean {
    return this.#life === null && this.#cancelRestart === undefined;
  }

  /** Ids of all the node's processes, detached ones included. */
  allPids(): readonly number[] {
    return this.#life?.processes.members() ?? [];
  }

  /** Ids of the running programs, excluding their child processes. */
  get pids(): readonly number[] {
    return this.#life?.processes.pids ?? [];
  }

  /**
   * Starts the node from its existing directory. Resolves once it serves, or with `served: false` and a reason. A node that is not ready
   * in time is left running, and may still become ready.
   */
  async start(): Promise<Evidence> {
    const { state, place } = this;
    // A fault may still be in progress when the trial ends. A process started then would never be stopped.
    if (this.#dismissed) return { served: false, state, note: 'the trial is over' };
    if (this.#life !== null) return { served: state === 'running', state, note: 'was not down' };
    this.#dropRestart();
    return new Promise((started) => {
      const processes = new NodeProcesses(`${this.#site.token}/${place.id}/${++this.#starts}/`);
      const life: Life = { processes, startedAt: this.#site.clock.now(), started };
      this.#life = life;
      this.state = 'starting';
      place.firstStart = this.#isEmpty;
      this.#isEmpty = false;
      life.launched = this.#launch(life);
    });
  }

  async kill(): Promise<Evidence> {
    const life = this.#life;
    this.#dropRestart();
    if (life === null) return { note: `was already ${this.state}` };
    this.#site.restarts.noteDown(this.place.id);
    life.killing ??= this.#kill(life);
    return life.killing;
  }

  /** Pauses or resumes all processes of the node, and polls until their states confirm it. */
  async signal(signal: 'SIGSTOP' | 'SIGCONT'): Promise<Evidence> {
    const life = this.#life;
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
    if (port !== null && this.#isAlive(life)) this.#escaped(life, `was paused, but its port ${port} still answers`);
    const seen = this.#isAlive(life) && obeyed();
    const shown = seen ? (pausing ? 'T' : 'S') : 'unchanged';
    const evidence = {
      pids: this.pids,
      processes: members().length,
      signal,
      processState: shown,
      afterNs: at - askedAt,
    };
    if (seen && pausing !== (this.state === 'paused')) {
      this.state = pausing ? 'paused' : life.serving ? 'running' : 'starting';
      this.#event(pausing ? 'paused' : 'resumed', evidence, at);
    }
    return evidence;
  }

  /** Deletes all files of a node that is down. */
  wipe(): Evidence {
    if (!this.isDown) return { wiped: false, note: `is ${this.state}` };
    const { directory } = this.place;
    const files = fs.existsSync(directory) ? fs.readdirSync(directory) : [];
    fs.rmSync(directory, { recursive: true, force: true });
    this.#damage = 'wiped';
    this.#isEmpty = true;
    this.#wasRemoved = false;
    return { wiped: true, files };
  }

  /** Flips one bit in the files of a node that is down. */
  flipBit(choice: BitChoice): Evidence {
    if (!this.isDown) return { flipped: false, note: `is ${this.state}` };
    const evidence = flipBitOnDisk(this.place.directory, choice);
    if (evidence.flipped === true) this.#damage = 'flipped';
    return evidence;
  }

  /** Stops the node permanently and reports no further events for it. */
  async dismiss(): Promise<void> {
    this.#dismissed = true;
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
      return this.#broken(life, because('node-not-started', { node: place.id, cause: (error as Error).message }));
    }
    await Promise.all(programs.map(({ launched }) => launched));
    const detail = {
      pids: programs.flatMap(({ pid }) => pid ?? []),
      starts: this.#starts,
      firstStart: place.firstStart,
      commands: commands.map(({ command }) => withoutSecrets(commandLine(command))),
      ...(commands.some(({ channel }) => channel !== undefined) && { isHosted: true }),
      log: `${place.directory}.log`,
    };
    this.#event('started', detail, life.startedAt);
    if (this.#isAlive(life)) this.#waitUntilReady(life);
  }

  #waitUntilReady(life: Life): void {
    const { place } = this;
    const own = this.#system.readyOf?.(place.id) ?? this.#system.ready;
    const ready = own ?? (this.#ports.length === 0 ? callsAnother(place.id, this.#site.network) : undefined);
    life.stopWaiting = waitUntilReady(place, { ...(ready && { ready }) }, this.#site.startMs, {
      ready: () => void this.#ready(life),
      late: (why) => {
        const lines = life.processes.programs.flatMap((child) => child.lastLines);
        const error = life.processes.programs.map((child) => child.errorLine).find(Boolean);
        const hint =
          own === undefined && place.id in (this.#site.portsOf ?? {}) && !this.#hasServed
            ? '; if its role listens on no port, set "ports" to []'
            : '';
        const output = quoteOutput(lines, error) ?? 'it has written nothing';
        life.started({
          served: false,
          reason: this.#failed(because('node-not-ready', { node: place.id, why: why + hint, output })),
        });
      },
    });
  }

  #run(life: Life, program: NodeCommand): void {
    const { clock, network, observer, addresses, restarts } = this.#site;
    const { id, directory } = this.place;
    const namespace = addresses.nodes[id]?.namespace;
    if (program.command.length === 0) throw new Error('its command is empty');
    const logsToStdout = program.talk === undefined && program.channel === undefined;
    const child: Child = new Child({
      ...program,
      command: [...(namespace === undefined ? [] : inNamespace(namespace)), ...program.command],
      environment: {
        ...(logsToStdout ? unbuffered(program.environment) : program.environment),
        [MARKER]: life.processes.marker,
      },
      directory: program.directory ?? directory,
      outputFile: `${directory}${life.processes.programs.length === 0 ? '' : `.${life.processes.programs.length + 1}`}.log`,
      logLimit: this.#logLimit,
      line: (level, text) => observer.logLine({ at: clock.now(), node: id, level, text }),
      adoptsOrphans: program.channel === undefined,
      watch: (pid, isRunning) => network.tell(isRunning ? { type: 'watch', pid, node: id } : { type: 'unwatch', pid }),
      ended: (exit) => {
        program.ended?.(exit);
        if (life.exited || life.ended) return;
        life.faultedDependency = this.#hasServed ? restarts.faultedDependency(id) : null;
        if (life.killing) return;
        life.exited = child;
        restarts.noteDown(id);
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
    if (port !== null) return this.#escaped(life, `answers at port ${port}, but from a process outside its command`);
    life.serving = true;
    this.#site.restarts.noteReady(this.place.id);
    this.#hasServed = true;
    if (this.#damage === 'wiped') this.#damage = null;
    if (this.state === 'starting') this.state = 'running';
    const servingAfterNs = this.#site.clock.now() - life.startedAt;
    const evidence = { served: true, pids: this.pids, starts: this.#starts, servingAfterNs };
    this.#event('serving', evidence);
    life.started(evidence);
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
      this.#broken(life, because('node-out-of-reach', { node: this.place.id, pids: survivors.join(', ') }));
      return { ...evidence, gone: false };
    }
    const port = await this.#portLeftOpen(life);
    if (port !== null) {
      this.#escaped(life, `was killed, but its port ${port} still answers`);
      return { ...evidence, gone: false };
    }
    this.#down(life, 'killed');
    this.#event('exited', { asked: true, signal: 'SIGKILL', pids }, at);
    life.started({ served: false, reason: 'was killed while it started' });
    return { ...evidence, gone: true };
  }

  /** One of the programs has ended, and all its output has arrived. */
  async #gone(life: Life, { command, explain, mayExit }: NodeCommand, child: Child, end: ChildEnd): Promise<void> {
    // A crash just before the kill is still a crash.
    if (life.ended || (life.exited ? life.exited !== child : life.killing && end.signal === 'SIGKILL')) return;
    life.ended = true;
    await life.launched;
    const node = this.place.id;
    if (child.pid === undefined)
      return this.#broken(life, because('node-not-started', { node, cause: end.output.join(' ') }));
    const [file] = command;
    const how = `${file}: ${howItEnded(end)}`;
    if (await this.#livesOn(life, end)) return this.#escaped(life, `lives on after its command exited (${how})`);
    const damaged = this.#damage !== null;
    const words = quoteOutput(end.output, this.#hasServed ? undefined : child.errorLine, lastWords(end.output));
    const profile = this.#hasServed ? null : denyingProfile(command, [child.errorLine ?? '', ...end.output]);
    if (profile !== null)
      return this.#broken(life, because('start-denied', { node, name: profile, output: words ?? '' }));
    const role = this.#hasServed ? this.#site.restarts.possibleDependency(node) : undefined;
    const { reason, ...facts } = explain?.(end, damaged) ?? {
      reason: because('program-exited', {
        node,
        program: String(file),
        name: howItEnded(end),
        cause: end.output.length === 0 ? '' : lastLines(end.output, lastWords(end.output)),
        output: child.crash ?? words ?? 'it wrote nothing',
        ...(role !== undefined && { role }),
      }),
      expected: damaged || this.#mayEnd || mayExit?.() === true,
    };
    if (this.#wasRemoved && end.code === 0 && !facts.expected)
      return this.#broken(life, because('member-stayed-out', { node, output: words ?? 'it wrote nothing' }));
    const { faultedDependency } = life;
    if (faultedDependency && !facts.expected) {
      this.#exited(life, reason, { ...end, expected: true, faultedDependency });
      return this.#restartSoon(life);
    }
    this.#exited(life, reason, { ...end, ...facts });
    if (!facts.expected) this.#report(reason, { node: this.place.id, ...end, ...facts });
  }

  #restartSoon(ended: Life): void {
    const { clock, restarts } = this.#site;
    if (this.#life === null) restarts.noteRestart(this.place.id);
    // A fault that has killed the node also restarts it.
    if (ended.killing) return;
    this.state = 'starting';
    this.#cancelRestart = clock.after(RESTART_DELAY_NS, () => void this.start());
  }

  #dropRestart(): void {
    if (this.#cancelRestart === undefined) return;
    this.#cancelRestart();
    this.#cancelRestart = undefined;
    this.state = 'exited';
  }

  /**
   * Whether the program that ended was only a launcher. One that fails has crashed, whatever it leaves behind, unless the server is none
   * of the node's processes.
   */
  async #livesOn(life: Life, { code }: ChildEnd): Promise<boolean> {
    if (life !== this.#life || life.killing) return false;
    const { processes } = life;
    if (code === 0 && !life.faultedDependency) {
      if ((await this.#foreignPort(() => processes.rootsOfRunning())) !== null) return true;
      if ((!life.serving || this.#ports.length === 0) && processes.hasLeftovers()) return true;
    }
    await processes.kill();
    return code !== null && (await this.#portLeftOpen(life)) !== null;
  }

  /** A port that keeps answering after the node's processes have ended. */
  async #portLeftOpen(life: Life): Promise<number | null> {
    const { clock } = this.#site;
    const deadline = clock.now() + PORT_CLOSES_NS;
    while (!this.#dismissed) {
      const isLate = clock.now() > deadline;
      const port = await this.#foreignPort(() => []);
      if (port === null || life !== this.#life) break;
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
    return life === this.#life && !life.killing && !life.processes.programs.some(({ ended }) => ended);
  }

  #escaped(life: Life, what: string): void {
    this.#broken(life, because('node-escaped', { node: this.place.id, how: what }));
  }

  #broken(life: Life, reason: Reason): void {
    this.#exited(life, reason, {});
    this.#report(reason, null);
  }

  /** Kills the remaining processes of a failed run. If the start is still pending, it gets the reason. */
  #exited(life: Life, failure: Reason, facts: Evidence): void {
    const reason = this.#failed(failure);
    life.ended = true;
    this.#cleared = life.processes.kill();
    this.#down(life, 'exited');
    this.#event('exited', { asked: this.#mayEnd, reason, ...facts });
    life.started({ served: false, reason, halt: facts.halt ?? null });
  }

  #down(life: Life, state: NodeState): void {
    life.stopWaiting?.();
    if (this.#life !== life) return;
    this.#life = null;
    this.state = state;
  }

  /** Returns the sentence for the node's own events, which need not name it. */
  #failed(reason: Reason): string {
    this.lastFailure = reason;
    return reason.text.replace(`node ${this.place.id} `, '');
  }

  /** A failed first start is reported by the world's start instead. */
  #report(reason: Reason, detail: Json): void {
    if (this.#hasServed && !this.#dismissed) this.#site.observer.failure(reason, detail);
  }

  #event(kind: NodeEvent['kind'], detail: Json, at = this.#site.clock.now()): void {
    const { id } = this.place;
    if (!this.#dismissed) this.#site.observer.nodeEvent(nodeEvent(at, id, kind, detail, this.#system.status?.(id)));
  }
}
