/**
 * Starts, stops, kills and pauses one simulated server, and applies faults to its machine. `NodeLifecycle`, which real
 * processes use too, tracks its state and judges its exits. An incarnation is one run of the node, from start to exit.
 */

import type { Reason } from '../../../../history/reasons/reason.ts';
import { addCrash, type ClosingExit, INTERRUPTED_CLOSING, ProcessExits } from '../../../lifecycle/closing.ts';
import { DiskFaultHistory } from '../../../lifecycle/disk-fault-history.ts';
import { describeMisplacedListeners } from '../../../lifecycle/listeners.ts';
import { type Incarnation, ProgramNodeLifecycle } from '../../../lifecycle/node-lifecycle.ts';
import { ProgramOutput } from '../../../lifecycle/program-output.ts';
import type { NodeCommand } from '../../../processes/node-commands.ts';
import type {
  Closing,
  ClosingLimit,
  DiskCounts,
  Done,
  Evidence,
  FileDamage,
  FileSystemFault,
  NodeId,
  TearSeed,
} from '../../../world.ts';
import { explainEnding, type ProgramEnding, parseWaitStatus } from '../../programs/ending.ts';
import type { StepResult } from '../../programs/tracer.ts';
import { EVENT } from '../../trace.ts';
import { isLoopback } from '../network/address-space.ts';
import { portOf } from '../network/records.ts';
import type { ServerCommand } from '../plan.ts';
import type { ServerSite } from '../site.ts';
import { NodeLog } from './log.ts';
import { ServerMachine } from './machine.ts';
import { awaitFirstSend } from './quiet-start.ts';

interface ServerIncarnation extends Incarnation {
  /** One for each program. */
  readonly outputs: ProgramOutput[];
  /** The limit of the simulator that a program met before it exited. */
  simulatorLimit?: Reason;
  /** Set once it has got SIGTERM. */
  closing?: ServerClosing;
}

interface ServerClosing {
  /** One for each program that has ended. */
  readonly exits: ClosingExit[];
  readonly processExits: ProcessExits;
  /** Only the first call of each counts. */
  readonly listeners: Done<Closing>[];
  readonly cancelTimer: () => void;
}

function endClosing({ closing }: ServerIncarnation, result: Closing): void {
  if (closing === undefined) return;
  closing.cancelTimer();
  const exits = [...closing.exits, ...closing.processExits.judge()];
  for (const done of closing.listeners) done(addCrash(result, exits));
}

export type SavedNode = ReturnType<ServerNode['save']>;

export class ServerNode {
  readonly lifecycle: ProgramNodeLifecycle<ServerIncarnation>;
  readonly machine: ServerMachine;
  readonly log: NodeLog;
  readonly #id: NodeId;
  readonly #site: ServerSite;
  readonly #diskFaults = new DiskFaultHistory();

  constructor(id: NodeId, site: ServerSite) {
    this.#id = id;
    this.#site = site;
    this.machine = new ServerMachine(id, site);
    this.log = new NodeLog(id, site);
    this.lifecycle = new ProgramNodeLifecycle(id, site, {
      addresses: site.layout.addresses,
      restart: () => this.start(() => {}),
      listOutputs: ({ outputs }) => outputs,
      clear: () => this.machine.killPrograms(),
      stateChanged: (state) => {
        site.clock.traceEvent(EVENT.status, site.nodes.indexOf(id), state);
        site.system.stateChanged?.(id, state);
      },
      toRealPath: (path) => site.files.toRealPath(path),
      findLimitCause: (incarnation) => incarnation.simulatorLimit ?? null,
    });
  }

  save() {
    return { lifecycle: this.lifecycle.save(), machine: this.machine.save() };
  }

  /** A node that was up has no programs any more, but counts as running until its fault kills it. */
  load({ lifecycle, machine }: SavedNode): void {
    this.lifecycle.load(lifecycle, { startedAt: this.#site.clock.now(), resolveStart() {}, outputs: [] });
    this.machine.load(machine);
  }

  /** Only the first call of `started` counts. */
  start(started: Done): void {
    const id = this.#id;
    const { clock, files, network, system } = this.#site;
    const incarnation: ServerIncarnation = { startedAt: clock.now(), resolveStart: started, outputs: [] };
    if (!this.lifecycle.begin(incarnation)) return;
    network.setPower(id, true);
    this.#site.refusals.noteStart(id);
    this.machine.crashPoint.noteStart({ isFirstStart: this.lifecycle.firstStart, hasReadyCheck: system.hasReady(id) });
    this.#diskFaults.noteStart(this.machine.disk.counts);
    const directory = files.directoryOf(id);
    system.commands(id, this.lifecycle.firstStart, (answer) =>
      this.machine.afterStartDelay(() => {
        if (incarnation !== this.lifecycle.current) return;
        if ('error' in answer) this.lifecycle.onLaunchFailed(incarnation, answer.error);
        else this.#launch(incarnation, answer.programs, directory);
      }),
    );
  }

  /** Repeats the node's first start. Unlike a wipe, that is no excuse for a failure. */
  startAnew(): void {
    this.kill();
    this.machine.disk.wipe();
    // Here the writes of a start do show that a power cut had an effect.
    this.machine.disk.noteServing();
    this.lifecycle.isDiskEmpty = true;
    this.start(() => {});
  }

  kill(): Evidence {
    const incarnation = this.lifecycle.beginKill();
    const before = this.lifecycle.state;
    if (incarnation === null) return { note: `was already ${before}` };
    this.machine.killPrograms();
    this.lifecycle.onKilled(incarnation);
    endClosing(incarnation, INTERRUPTED_CLOSING);
    return { signal: 'SIGKILL', before, at: this.#site.clock.now(), gone: true };
  }

  /** Only the first call of `done` counts. */
  terminate(requested: ClosingLimit, done: Done<Closing>): void {
    const { lifecycle } = this;
    const incarnation = lifecycle.beginKill();
    if (incarnation === null) return void done(INTERRUPTED_CLOSING);
    if (incarnation.closing !== undefined) return void incarnation.closing.listeners.push(done);
    const { clock } = this.#site;
    const { limitNs, extendNs } = lifecycle.closings.chooseLimit(requested);
    const giveUp = (waitedNs: number) =>
      endClosing(incarnation, lifecycle.closings.noteLate(waitedNs, lifecycle.state));
    let cancel = clock.after(limitNs, () => {
      const extraNs = extendNs?.() ?? 0;
      if (extraNs === 0) giveUp(limitNs);
      else cancel = clock.after(extraNs, () => giveUp(limitNs + extraNs));
    });
    const cancelTimer = () => cancel();
    incarnation.closing = { exits: [], processExits: new ProcessExits(), listeners: [done], cancelTimer };
    lifecycle.markOutputs();
    this.machine.terminatePrograms();
  }

  setPaused(isPaused: boolean): Evidence {
    const incarnation = this.lifecycle.current;
    if (incarnation === null) return { note: `is ${this.lifecycle.state}` };
    const evidence = isPaused ? { signal: 'SIGSTOP', processState: 'T' } : { signal: 'SIGCONT', processState: 'S' };
    this.#site.restarts.noteFault(this.#id, 'pause', isPaused);
    this.machine.setPaused(isPaused);
    this.lifecycle.onPauseChanged(incarnation, isPaused, evidence);
    return evidence;
  }

  wipe(): Evidence {
    return this.lifecycle.wipe(() => this.machine.disk.wipe());
  }

  stallSyncs(): void {
    // A power cut follows.
    this.#site.restarts.noteDown(this.#id);
    this.machine.disk.stallSyncs();
  }

  cutPower(tearSeed: TearSeed): Evidence {
    const { clock, network } = this.#site;
    // Without power, no peer is told that its connections have closed.
    network.setPower(this.#id, false);
    const { gone = null } = this.kill();
    this.machine.reboot();
    return { node: this.#id, at: clock.now(), gone, ...this.machine.disk.cutPower(tearSeed) };
  }

  setDiskFault(fault: FileSystemFault): DiskCounts {
    this.#site.restarts.noteFault(this.#id, 'disk', fault.kind !== 'none');
    const onApplied = this.#diskFaults.noteFaultChange(fault);
    const counts = this.machine.disk.setFault(fault);
    onApplied(counts);
    return counts;
  }

  noteDiskRecovery(): void {
    this.#diskFaults.noteRecovery();
  }

  damage(damage: FileDamage): Evidence {
    this.kill();
    const evidence = this.machine.disk.damage(damage);
    this.#diskFaults.noteDamage(evidence);
    return evidence;
  }

  #launch(incarnation: ServerIncarnation, programs: readonly ServerCommand[], directory: string): void {
    for (const [position, program] of programs.entries()) {
      const output = new ProgramOutput();
      const log = this.log.open(position, output);
      incarnation.outputs.push(output);
      this.machine.run({
        ...program,
        directory: program.directory ?? directory,
        position,
        onOutput: (lines, errorLines) => log([...lines, ...errorLines]),
        onClosingExit: (status) => this.#onClosingProcessEnd(incarnation, program, status, output),
        onEnd: (step) => this.#onProgramEnd(incarnation, program, step, output),
      });
    }
    this.lifecycle.onLaunched(incarnation, programs, { log: this.log.pathOf(0) });
    incarnation.stopWaiting = this.#awaitReady(incarnation);
  }

  #awaitReady(incarnation: ServerIncarnation): () => void {
    const { system, network, networkMode } = this.#site;
    const hasCheck = system.hasReady(this.#id);
    const ready = (): void => {
      if (incarnation !== this.lifecycle.current) return;
      this.machine.disk.noteServing();
      this.machine.crashPoint.noteReady();
      this.#site.refusals.noteReady(this.#id);
      this.lifecycle.onReady(incarnation);
    };
    const late = (why: string): void => {
      const listeners = network
        .listenersOf(this.#id)
        .map((address) => ({ port: portOf(address), isLoopback: isLoopback(address) }));
      const hint = describeMisplacedListeners(listeners, this.machine.ports, networkMode === 'namespaces');
      if (incarnation === this.lifecycle.current)
        this.lifecycle.onStartTimeout(incarnation, why + hint, incarnation.outputs, hasCheck);
    };
    return hasCheck || this.machine.ports.length > 0
      ? system.awaitReady(this.#id, { ready, late })
      : awaitFirstSend(this.#id, this.#site, ready);
  }

  #onClosingProcessEnd(
    incarnation: ServerIncarnation,
    program: ServerCommand,
    status: number,
    output: ProgramOutput,
  ): void {
    const exit = parseWaitStatus(status);
    const onDisk = this.#addDiskFaults(program);
    incarnation.closing?.processExits.add(exit, () =>
      this.lifecycle.judgeClosingExit(incarnation, onDisk, exit, output),
    );
  }

  #addDiskFaults(program: ServerCommand): NodeCommand {
    return {
      ...program,
      listDiskExcuses: this.#diskFaults.bindExcuses(),
      isDiskFailing: () => this.#diskFaults.isInjectingErrors,
    };
  }

  /** A store that the simulator can run until it closes must not become broken by a clean stop. */
  #onClosingProgramEnd(
    incarnation: ServerIncarnation,
    { exits, processExits }: ServerClosing,
    program: NodeCommand,
    ending: ProgramEnding,
    output: ProgramOutput,
  ): void {
    if (ending.exit === undefined) {
      processExits.clear();
      endClosing(incarnation, { outcome: 'interrupted', note: `was killed while it closed: ${ending.reason.text}` });
      this.kill();
      return;
    }
    exits.push(this.lifecycle.judgeClosingExit(incarnation, program, ending.exit, output));
    if (exits.length === incarnation.outputs.length) {
      const { exit, ...closing } = this.lifecycle.closings.noteClosed([...exits, ...processExits.judge()]);
      this.machine.killPrograms();
      this.lifecycle.onClosed(incarnation, exit);
      endClosing(incarnation, closing);
    }
  }

  #onProgramEnd(
    incarnation: ServerIncarnation,
    program: ServerCommand,
    step: Pick<StepResult, 'outcome' | 'detail'>,
    output: ProgramOutput,
  ): void {
    const { lifecycle } = this;
    const ending = explainEnding(this.#id, program.command[0] ?? '', step, output.keptLines, this.#site.tracer.folder);
    const end = { ...parseWaitStatus(step.detail), output: output.lastLines };
    const onDisk = this.#addDiskFaults(program);
    lifecycle.noteExit(incarnation);
    if (incarnation.closing !== undefined)
      return void this.#onClosingProgramEnd(incarnation, incarnation.closing, onDisk, ending, output);
    if (ending.exit === undefined) incarnation.simulatorLimit = ending.reason;
    if (step.outcome !== 'exited') lifecycle.endAsBroken(incarnation, ending.reason);
    else if (lifecycle.wasLauncher(incarnation, end, this.machine.leftovers()))
      lifecycle.onDaemonized(incarnation, program, end);
    else lifecycle.onExited(incarnation, onDisk, end, output);
  }
}
