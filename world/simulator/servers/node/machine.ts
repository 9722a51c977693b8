/** The machine under one simulated node: its running programs, its disk, its crash point and its wall clock. */

import { MS } from '../../../../history/time-units.ts';
import { judgeClockRead, judgeTimeAnswer } from '../../../lifecycle/clock-evidence.ts';
import type { Leftovers } from '../../../lifecycle/node-lifecycle.ts';
import type { Done, NodeId } from '../../../world.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';
import { NodeCrashPoint } from '../crash-points.ts';
import { ServerDisk } from '../disk/disk.ts';
import { portsOfNode } from '../layout.ts';
import { observationIn, shiftRecord } from '../observations.ts';
import { type ProgramMachine, type ProgramPlan, ServerProgram } from '../server-program.ts';
import type { ServerSite } from '../site.ts';

export class ServerMachine implements ProgramMachine {
  readonly node: NodeId;
  readonly ports: readonly number[];
  readonly disk: ServerDisk;
  readonly crashPoint: NodeCrashPoint;
  jumpedNs = 0;
  readonly #site: ServerSite;
  readonly #programs: ServerProgram[] = [];
  /** During a pause: the events that wait for its end. */
  #held: (() => void)[] | null = null;
  #wasShiftRead = false;
  /** Set if a program has exited before its other processes: how many ports were open until those were killed. */
  #openAtExit: number | null = null;

  constructor(node: NodeId, site: ServerSite) {
    const { clock, seed, nodes, files, equipment = [], diskless = [] } = site;
    const isMounted = equipment.includes('mount') && !diskless.includes(node);
    const tell = (record: StepRecord): void => this.#tell(record);
    this.node = node;
    this.ports = portsOfNode(site.layout, node);
    this.disk = new ServerDisk({ clock, seed, folder: files.real(files.directoryOf(node)), isMounted, tell });
    this.crashPoint = new NodeCrashPoint({ clock, nodes, tell });
    this.#site = site;
  }

  run(plan: ProgramPlan): void {
    const program = new ServerProgram(this.#site, { ...plan, machine: this });
    this.#programs.push(program);
    if (this.jumpedNs !== 0) program.tell(shiftRecord(true));
  }

  killPrograms(): void {
    for (const program of this.#programs.splice(0)) program.kill();
    this.#held = null;
    this.#openAtExit = null;
    this.disk.noteDown();
    this.crashPoint.noteDown();
  }

  /** Of the program that has just exited. */
  leftovers(): Leftovers {
    if (this.#openAtExit === null) return 'nothing';
    return this.#openPorts() < this.#openAtExit ? 'listener' : 'processes';
  }

  launchRecords(): StepRecord[] {
    return [...this.disk.launchRecords(), ...this.crashPoint.launchRecords()];
  }

  take(record: EmittedRecord): void {
    if (record.subject === 'disk') this.disk.take(record);
    else if (record.subject === 'crash-point') this.crashPoint.take(record);
    else if (observationIn(record) === 'read-shifted-clock') this.#wasShiftRead = true;
    else if (observationIn(record) === 'left-processes') this.#openAtExit = this.#openPorts();
  }

  whenAwake(fire: () => void): void {
    if (this.#held === null) fire();
    else this.#held.push(fire);
  }

  setPaused(isPaused: boolean): void {
    const held = this.#held ?? [];
    this.#held = isPaused ? held : null;
    if (!isPaused) for (const fire of held) this.#site.clock.after(0, () => this.whenAwake(fire));
  }

  shiftClock(offsetMs: number): void {
    this.#site.restarts.noteFault(this.node, 'clock', offsetMs !== 0);
    this.jumpedNs = offsetMs * MS;
    this.#tell(shiftRecord(offsetMs !== 0));
  }

  observeClock(done: Done): void {
    const wasRead = this.#wasShiftRead;
    const offsetMs = Math.round(this.jumpedNs / MS);
    this.#wasShiftRead = false;
    this.#tell(shiftRecord(offsetMs !== 0));
    const askTime = this.#site.system.timeOf?.(this.node);
    if (askTime === undefined) done(judgeClockRead(wasRead));
    else askTime((answer) => done(judgeTimeAnswer(answer, offsetMs)));
  }

  #tell(record: StepRecord): void {
    for (const program of this.#programs) program.tell(record);
  }

  #openPorts(): number {
    return this.ports.filter((port) => this.#site.network.listens(this.node, port)).length;
  }
}
