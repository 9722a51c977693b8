/** Starts, kills and pauses one simulated server, and carries out the faults on its machine. */

import type { Reason } from '../../../../history/reasons/reason.ts';
import { DiskFaultHistory } from '../../../lifecycle/disk-fault-history.ts';
import { type Incarnation as AnyLife, ProgramNodeLifecycle } from '../../../lifecycle/node-lifecycle.ts';
import { ProgramOutput } from '../../../lifecycle/program-output.ts';
import type { DiskCounts, Done, Evidence, FileDamage, FileSystemFault, NodeId } from '../../../world.ts';
import type { Step } from '../../programs/bridge.ts';
import { endingOf, exitOf } from '../../programs/ending.ts';
import { EVENT } from '../../trace.ts';
import type { ServerCommand } from '../plan.ts';
import type { ServerSite } from '../site.ts';
import { NodeLog } from './log.ts';
import { ServerMachine } from './machine.ts';
import { awaitFirstCall } from './quiet-start.ts';
import { RefusedCalls } from './refused-calls.ts';

interface Life extends AnyLife {
  /** One for each program. */
  readonly outputs: ProgramOutput[];
  /** The limit of the simulator that a program met before it exited. */
  limit?: Reason;
}

export class ServerNode {
  readonly lives: ProgramNodeLifecycle<Life>;
  readonly machine: ServerMachine;
  readonly log: NodeLog;
  readonly #id: NodeId;
  readonly #site: ServerSite;
  readonly #harm = new DiskFaultHistory();
  readonly #refused: RefusedCalls;

  constructor(id: NodeId, site: ServerSite) {
    this.#id = id;
    this.#site = site;
    this.#refused = new RefusedCalls(id, site);
    this.machine = new ServerMachine(id, site);
    this.log = new NodeLog(id, site);
    this.lives = new ProgramNodeLifecycle(id, site, {
      restart: () => this.start(() => {}),
      clear: () => this.machine.killPrograms(),
      stateChanged: (state) => {
        site.clock.traced(EVENT.status, site.nodes.indexOf(id), state);
        site.system.stateChanged?.(id, state);
      },
      findLimitCause: (life, failure) => life.limit ?? this.#refused.behind(failure),
    });
  }

  /** Only the first call of `started` counts. */
  start(started: Done): void {
    const id = this.#id;
    const { clock, files, network, system } = this.#site;
    const life: Life = { startedAt: clock.now(), resolveStart: started, outputs: [] };
    if (!this.lives.begin(life)) return;
    network.setPower(id, true);
    this.#harm.noteStart(this.machine.disk.counts);
    const directory = files.directoryOf(id);
    system.commands(id, this.lives.firstStart, (answer) => {
      if (life !== this.lives.current) return;
      if ('error' in answer) this.lives.onLaunchFailed(life, answer.error);
      else this.#launch(life, answer.programs, directory);
    });
  }

  kill(): Evidence {
    const life = this.lives.beginKill();
    const before = this.lives.state;
    if (life === null) return { note: `was already ${before}` };
    this.machine.killPrograms();
    this.lives.onKilled(life);
    return { signal: 'SIGKILL', before, at: this.#site.clock.now(), gone: true };
  }

  setPaused(isPaused: boolean): Evidence {
    const life = this.lives.current;
    if (life === null) return { note: `is ${this.lives.state}` };
    const evidence = isPaused ? { signal: 'SIGSTOP', processState: 'T' } : { signal: 'SIGCONT', processState: 'S' };
    this.#site.restarts.noteFault(this.#id, 'pause', isPaused);
    this.machine.setPaused(isPaused);
    this.lives.onPauseChanged(life, isPaused, evidence);
    return evidence;
  }

  wipe(): Evidence {
    return this.lives.wipe(() => this.machine.disk.wipe());
  }

  stallSyncs(): void {
    // A power cut follows.
    this.#site.restarts.noteDown(this.#id);
    this.machine.disk.stallSyncs();
  }

  cutPower(tearSeed: number | null): Evidence {
    const { clock, network } = this.#site;
    // Without power, no peer is told that its connections have closed.
    network.setPower(this.#id, false);
    const { gone = null } = this.kill();
    return { node: this.#id, at: clock.now(), gone, ...this.machine.disk.cut(tearSeed) };
  }

  troubleDisk(trouble: FileSystemFault): DiskCounts {
    this.#site.restarts.noteFault(this.#id, 'disk', trouble.kind !== 'none');
    const applied = this.#harm.noteFaultChange(trouble);
    const counts = this.machine.disk.trouble(trouble);
    applied(counts);
    return counts;
  }

  damage(damage: FileDamage): Evidence {
    this.kill();
    const evidence = this.machine.disk.damage(damage);
    this.#harm.noteDamage(evidence);
    return evidence;
  }

  #launch(life: Life, programs: readonly ServerCommand[], directory: string): void {
    for (const [position, program] of programs.entries()) {
      const output = new ProgramOutput();
      const log = this.log.open(position, output);
      life.outputs.push(output);
      this.machine.run({
        ...program,
        directory: program.directory ?? directory,
        position,
        wrote: (lines, errorLines) => log([...lines, ...errorLines]),
        ended: (step) => this.#ended(life, program, step, output),
      });
    }
    this.lives.onLaunched(life, programs, { log: this.log.pathOf(0) });
    life.stopWaiting = this.#awaitReady(life);
  }

  #awaitReady(life: Life): () => void {
    const { system } = this.#site;
    const hasCheck = system.hasReady(this.#id);
    const ready = (): void => {
      if (life !== this.lives.current) return;
      this.machine.disk.noteServing();
      this.#refused.noteServing();
      this.lives.onReady(life);
    };
    const late = (why: string): void => {
      const others = this.#site.network.portsOf(this.#id).filter((port) => !this.machine.ports.includes(port));
      const hint = others.length === 0 ? '' : `; it listens on port ${others.join(' and ')}`;
      if (life === this.lives.current) this.lives.onStartTimeout(life, why + hint, life.outputs, hasCheck);
    };
    return hasCheck || this.machine.ports.length > 0
      ? system.awaitReady(this.#id, { ready, late })
      : awaitFirstCall(this.#id, this.#site, ready);
  }

  #ended(life: Life, program: ServerCommand, step: Pick<Step, 'outcome' | 'detail'>, output: ProgramOutput): void {
    const { lives } = this;
    const ending = endingOf(this.#id, program.command[0] ?? '', step, output.keptLines, this.#site.supervisor.folder);
    const end = { ...exitOf(step.detail), output: output.lastLines };
    if (ending.exit === undefined) life.limit = ending.reason;
    lives.noteExit(life);
    if (step.outcome !== 'exited') lives.endAsBroken(life, ending.reason);
    else if (lives.wasLauncher(life, end, this.machine.leftovers())) lives.onDaemonized(life, program, end);
    else lives.onExited(life, { ...program, mayExit: this.#harm.createMayExitCheck() }, end, output);
  }
}
