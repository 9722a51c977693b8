/** One run of a server or of its clients: traces its steps, and passes its records to the network and its machine. */

import type { NodeId } from '../../world.ts';
import type { Step } from '../programs/bridge.ts';
import type { EmittedRecord, StepRecord } from '../programs/records.ts';
import { isAboutSimulator, Stepper } from '../programs/stepper.ts';
import { SLOTS } from '../protocol/constants.ts';
import { EVENT } from '../trace.ts';
import { isAboutFileElsewhere } from './disk/records.ts';
import type { ServerCommand } from './plan.ts';
import type { RunningProgram } from './running-program.ts';
import type { ServerSite, Slot } from './site.ts';

/** Time must pass for two programs that keep waking each other. */
const WAKE_NS = 50_000;

/** What a node's machine adds to its programs. The clients have none of it. */
export interface ProgramMachine {
  readonly node: NodeId;
  readonly jumpedNs: number;
  launchRecords(): readonly StepRecord[];
  take(record: EmittedRecord): void;
  /** Calls `fire` now, or when the node's pause ends. */
  whenAwake(fire: () => void): void;
}

export interface ProgramPlan extends ServerCommand {
  readonly directory: string;
  readonly machine?: ProgramMachine;
  /** Tells the programs of one machine apart. */
  readonly position: number;
  wrote(lines: readonly string[], errorLines: readonly string[]): void;
  /** Not called for a kill. */
  ended(step: Pick<Step, 'outcome' | 'detail'>): void;
}

export class ServerProgram implements RunningProgram {
  readonly node: NodeId | null;
  readonly stepper: Stepper;
  readonly #site: ServerSite;
  readonly #plan: ProgramPlan;
  readonly #index: number;
  readonly #slot: number;
  #isAlive = true;

  constructor(site: ServerSite, plan: ProgramPlan) {
    const { supervisor, seed, clock, files, network, nodes, slots } = site;
    const { command, environment, directory, machine } = plan;
    this.node = machine?.node ?? null;
    this.#site = site;
    this.#plan = plan;
    this.#index = machine === undefined ? nodes.length : nodes.indexOf(machine.node);
    const slot = slotNamed(slots, `${this.#index} ${plan.position}`);
    this.#slot = slots.indexOf(slot);
    this.stepper = new Stepper({
      supervisor,
      slot: this.#slot,
      seed,
      linesMax: Number.POSITIVE_INFINITY,
      launch: () => ({
        command,
        environment: files.environment(environment),
        directory,
        run: slot.runs++,
        machine: this.#index + 1,
        records: [...files.launchRecords(), ...network.launchRecords(this.node), ...(machine?.launchRecords() ?? [])],
      }),
      steadyNow: clock.now,
      jumpedNs: () => machine?.jumpedNs ?? 0,
      disk: () => site.diskTimes,
      after: (delayNs, fire) => {
        const fireIfAlive = () => this.#isAlive && fire();
        clock.after(delayNs, machine === undefined ? fireIfAlive : () => machine.whenAwake(fireIfAlive));
      },
      stepped: (step, lines, errorLines) => this.#stepped(step, lines, errorLines),
      failed: (error) => {
        throw error;
      },
    });
    slot.stepper = this.stepper;
  }

  tell(record: StepRecord): void {
    if (this.#isAlive) this.stepper.tell(record);
  }

  kill(): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#passOn(this.#site.supervisor.kill(this.#slot));
  }

  #stepped(step: Step, lines: readonly string[], errorLines: readonly string[]): void {
    const { clock } = this.#site;
    clock.traced(EVENT.nodeTimer, this.#index);
    this.#passOn(step.records);
    if (lines.length + errorLines.length > 0)
      this.#plan.wrote(
        lines,
        errorLines.filter((line) => !isAboutSimulator(line)),
      );
    if (step.outcome === 'waiting' || !this.#isAlive) return;
    clock.traced(EVENT.exited, this.#index, `${step.outcome} ${step.detail}`);
    this.kill();
    this.#plan.ended(step);
  }

  #passOn(records: readonly EmittedRecord[]): void {
    const { clock, network, supervisor, slots } = this.#site;
    for (const slot of supervisor.woken) clock.after(WAKE_NS, () => slots[slot]?.stepper?.wake());
    for (const record of records) {
      // Such a file may be a log that gets a new name in each run.
      if (!isAboutFileElsewhere(record)) clock.tracedRecord(this.#index, record);
      if (record.subject === 'network') network.take(this, record);
      else this.#plan.machine?.take(record);
    }
  }
}

function slotNamed(slots: Slot[], name: string): Slot {
  const slot = slots.find((one) => one.name === name) ?? { name, runs: 0 };
  if (!slots.includes(slot) && slots.push(slot) > SLOTS)
    throw new Error(`the simulator runs at most ${SLOTS} programs`);
  return slot;
}
