/**
 * Starts, kills and pauses the programs of one node, and checks that each of these reached the server. Once the node has served, an exit
 * that no fault explains is reported as a crash. A server that escapes from its command is a mistake in the system file, never a crash.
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
import { family, hasEnded, killFamily, MARKER, processState, signalFamily, startedWith } from './process-family.ts';
import { callsAnother, waitUntilReady } from './readiness.ts';
import { foreignPort } from './sockets.ts';
import { unbuffered } from './unbuffered.ts';

/** How long a signal may take to show in the state of a process. */
const SIGNAL_TIMEOUT_NS = 10_000_000_000;
/** A killed process keeps its ports until its last thread has ended. */
const PORT_CLOSES_NS = 3_000_000_000;

/** One run of a node's programs, from start to exit. */
interface Life {
  readonly children: Child[];
  readonly startedAt: number;
  /** Settles the start. Only the first call counts. */
  readonly started: (evidence: Evidence) => void;
  stopWaiting?: () => void;
  killing?: Promise<Evidence>;
  serving?: true;
  /** One of its programs has exited on its own. */
  ended?: true;
}

export class Supervisor {
  readonly place: NodePlace & { firstStart: boolean };
  state: NodeState = 'killed';
  /** Whether the node may exit on its own, e.g. after removal from its cluster. */
  mayEnd = false;
  /** Why the node last exited or did not start. */
  lastFailure: Reason | null = null;
  readonly #system: NodeCommands;
  readonly #site: Site;
  readonly #logLimit = new LogLimit();
  readonly #marker: string;
  readonly #ports: readonly string[];
  #life: Life | null = null;
  #starts = 0;
  #isEmpty = true;
  #hasServed = false;
  /** What a fault did to the node's files. It may refuse to start after a wipe, and may notice a flipped bit at any time. */
  #damage: 'wiped' | 'flipped' | null = null;
  #dismissed = false;

  constructor(id: NodeId, system: NodeCommands, site: Site) {
    const output = (): string => (this.#life?.children ?? []).flatMap(({ keptLines }) => keptLines).join('\n');
    this.place = Object.defineProperty(placeOf(id, site), 'output', { get: output });
    this.#ports = portNamesOf(site, id);
    this.#system = system;
    this.#site = site;
    this.#marker = `${site.token}/${id}/`;
  }

  /** Ids of the running programs, excluding their child processes. */
  get pids(): readonly number[] {
    return (this.#life?.children ?? []).flatMap(({ pid, ended }) => (pid === undefined || ended ? [] : [pid]));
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
    return new Promise((started) => {
      const life: Life = { children: [], startedAt: this.#site.clock.now(), started };
      this.#life = life;
      this.state = 'starting';
      this.#starts++;
      place.firstStart = this.#isEmpty;
      this.#isEmpty = false;
      const commands: string[] = [];
      let isHosted = false;
      try {
        fs.mkdirSync(place.directory, { recursive: true });
        for (const program of this.#system.start(place)) {
          commands.push(withoutSecrets(commandLine(program.command)));
          isHosted ||= program.channel !== undefined;
          this.#run(life, program);
        }
      } catch (error) {
        return this.#broken(life, because('node-not-started', { node: place.id, cause: (error as Error).message }));
      }
      this.#event(
        'started',
        {
          pids: this.pids,
          starts: this.#starts,
          firstStart: place.firstStart,
          commands,
          ...(isHosted && { isHosted }),
          log: `${place.directory}.log`,
        },
        life.startedAt,
      );
      const own = this.#system.readyOf?.(place.id) ?? this.#system.ready;
      const ready = own ?? (this.#ports.length === 0 ? callsAnother(place.id, this.#site.network) : undefined);
      life.stopWaiting = waitUntilReady(place, { ...(ready && { ready }) }, this.#site.startMs, {
        ready: () => void this.#ready(life),
        late: (why) => {
          const lines = life.children.flatMap((child) => child.lastLines);
          const error = life.children.map((child) => child.errorLine).find(Boolean);
          const hint =
            own === undefined && place.id in (this.#site.portsOf ?? {}) && !this.#hasServed
              ? '; if its role listens on no port, set "ports" to []'
              : '';
          const output = quoteOutput(lines, error) ?? 'it has written nothing';
          started({
            served: false,
            reason: this.#failed(because('node-not-ready', { node: place.id, why: why + hint, output })),
          });
        },
      });
    });
  }

  async kill(): Promise<Evidence> {
    const life = this.#life;
    if (life === null) return { note: `was already ${this.state}` };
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
    const members = (): number[] => this.pids.flatMap((pid) => family(pid));
    const obeyed = (): boolean => members().every((pid) => hasEnded(pid) || (processState(pid) === 'T') === pausing);
    while (this.#isAlive(life) && !obeyed() && clock.now() - askedAt < SIGNAL_TIMEOUT_NS) {
      // Signal again on each poll: a process may have forked before the signal reached it.
      for (const pid of this.pids) signalFamily(pid, signal);
      await sleep(1);
    }
    const at = clock.now();
    const port = pausing ? await this.#foreignPort() : null;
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
    if (this.#life !== null) return { wiped: false, note: `is ${this.state}` };
    const { directory } = this.place;
    const files = fs.existsSync(directory) ? fs.readdirSync(directory) : [];
    fs.rmSync(directory, { recursive: true, force: true });
    this.#damage = 'wiped';
    this.#isEmpty = true;
    return { wiped: true, files };
  }

  /** Flips one bit in the files of a node that is down. */
  flipBit(choice: BitChoice): Evidence {
    if (this.#life !== null) return { flipped: false, note: `is ${this.state}` };
    const evidence = flipBitOnDisk(this.place.directory, choice);
    if (evidence.flipped === true) this.#damage = 'flipped';
    return evidence;
  }

  /** Stops the node permanently and reports no further events for it. */
  async dismiss(): Promise<void> {
    this.#dismissed = true;
    await this.kill();
  }

  #run(life: Life, program: NodeCommand): void {
    const { clock, network, observer, addresses } = this.#site;
    const { id, directory } = this.place;
    const namespace = addresses.nodes[id]?.namespace;
    if (program.command.length === 0) throw new Error('its command is empty');
    const logsToStdout = program.talk === undefined && program.channel === undefined;
    const child: Child = new Child({
      ...program,
      command: [...(namespace === undefined ? [] : inNamespace(namespace)), ...program.command],
      environment: {
        ...(logsToStdout ? unbuffered(program.environment) : program.environment),
        [MARKER]: this.#marker,
      },
      directory: program.directory ?? directory,
      outputFile: `${directory}${life.children.length === 0 ? '' : `.${life.children.length + 1}`}.log`,
      logLimit: this.#logLimit,
      line: (level, text) => observer.logLine({ at: clock.now(), node: id, level, text }),
      ended: () => {
        program.ended?.();
        network.tell({ type: 'unwatch', pid: child.pid as number });
      },
      gone: (end) => void this.#gone(life, program, child, end),
    });
    life.children.push(child);
    if (child.pid !== undefined) network.tell({ type: 'watch', pid: child.pid, node: id });
  }

  async #ready(life: Life): Promise<void> {
    // Only the clients' port is probed: a connection to another one can disturb a transfer between nodes.
    const port = await this.#foreignPort(this.#ports.slice(0, 1));
    if (!this.#isAlive(life)) return;
    if (port !== null) return this.#escaped(life, `answers at port ${port}, but from a process outside its command`);
    life.serving = true;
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
    const killed = pids.flatMap((pid) => killFamily(pid));
    while (!life.children.every(({ ended }) => ended) || !killed.every(hasEnded)) await sleep(1);
    const at = clock.now();
    const evidence = { pids, processes: killed.length, signal: 'SIGKILL', before, at, endedAfterNs: at - askedAt };
    while (!this.#dismissed) {
      const isLate = clock.now() - at > PORT_CLOSES_NS;
      const port = await this.#foreignPort();
      if (port === null || life !== this.#life) break;
      if (isLate) {
        this.#escaped(life, `was killed, but its port ${port} still answers`);
        return { ...evidence, gone: false };
      }
      await sleep(20);
    }
    this.#down(life, 'killed');
    this.#event('exited', { asked: true, signal: 'SIGKILL', pids }, at);
    life.started({ served: false, reason: 'was killed while it started' });
    return { ...evidence, gone: true };
  }

  /** One of the programs has ended, and all its output has arrived. */
  async #gone(life: Life, { command, explain, mayExit }: NodeCommand, child: Child, end: ChildEnd): Promise<void> {
    // A crash just before the kill is still a crash.
    if (life.ended || (life.killing && end.signal === 'SIGKILL')) return;
    life.ended = true;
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
    const { reason, ...facts } = explain?.(end, damaged) ?? {
      reason: because('program-exited', {
        node,
        program: String(file),
        name: howItEnded(end),
        cause: end.output.length === 0 ? '' : lastLines(end.output, lastWords(end.output)),
        output: child.crash ?? words ?? 'it wrote nothing',
      }),
      expected: damaged || this.mayEnd || mayExit?.() === true,
    };
    this.#exited(life, reason, { ...end, ...facts });
    if (!facts.expected) this.#report(reason, { node: this.place.id, ...end, ...facts });
  }

  /** Whether the program that ended was only a launcher. A server without an open port is recognized by its environment. */
  async #livesOn(life: Life, { code }: ChildEnd): Promise<boolean> {
    if (code === null || life !== this.#life || life.killing) return false;
    if ((await this.#foreignPort()) !== null) return true;
    if (code !== 0 || (life.serving && this.#ports.length > 0)) return false;
    const marked = startedWith(`${MARKER}=${this.#marker}`);
    const members = this.pids.flatMap((pid) => family(pid));
    return marked.some((pid) => !members.includes(pid));
  }

  #foreignPort(names = this.#ports): Promise<number | null> {
    const ports = names.flatMap((name) => this.place.ports[name] ?? []);
    return foreignPort(this.place.host, ports, this.pids);
  }

  #isAlive(life: Life): boolean {
    return life === this.#life && !life.killing && !life.children.some(({ ended }) => ended);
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
    for (const { pid } of life.children) if (pid !== undefined) killFamily(pid);
    this.#down(life, 'exited');
    this.#event('exited', { asked: this.mayEnd, reason, ...facts });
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
