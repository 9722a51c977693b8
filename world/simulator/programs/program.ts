/**
 * Runs one incarnation of a Maelstrom node as an unmodified program under the ptrace tracer. Lines go in on standard
 * input and come out on standard output, and the program's timers follow the simulated node's clock. It runs in steps,
 * each until its threads wait. A step with any outcome but 'waiting' is its last.
 */

import { reasonFor } from '../../../history/reasons/reason.ts';
import { SECOND } from '../../../history/time-units.ts';
import { truncateLogLine } from '../../log-limit.ts';
import type { SimulatedIncarnation } from '../node.ts';
import { explainEnding, type ProgramEnding } from './ending.ts';
import type { ProgramSite } from './site.ts';
import { isJvmOptionsNotice, Stepper } from './stepper.ts';
import type { StepResult } from './tracer.ts';

export interface ProgramListener {
  /** A line of standard output. */
  onLine(line: string): void;
  /** A line of standard error, even one that the log leaves out. */
  onErrorLine?(line: string): void;
  /** All lines of a step have been delivered, and no thread is waiting for the disk. */
  onIdle(): void;
  onEnd(ending: ProgramEnding): void;
}

const KEPT_LINES = 1000;
const LINES_PER_SECOND_MAX = 20_000;

export class SimulatedProgram {
  /** Its latest lines of standard error. */
  readonly stderrLines: string[] = [];
  readonly #site: ProgramSite;
  readonly #incarnation: SimulatedIncarnation;
  readonly #command: readonly string[];
  readonly #listener: ProgramListener;
  readonly #stepper: Stepper;

  constructor(
    site: ProgramSite,
    incarnation: SimulatedIncarnation,
    command: readonly string[],
    seed: number,
    listener: ProgramListener,
  ) {
    this.#site = site;
    this.#incarnation = incarnation;
    this.#command = command;
    this.#listener = listener;
    const { tracer, environment } = site;
    const { node, number: run } = incarnation;
    site.refusals.noteStart(node.id);
    this.#stepper = new Stepper({
      tracer,
      slot: node.index,
      seed,
      dateMs: site.dateMs,
      linesPerSecondMax: LINES_PER_SECOND_MAX,
      launch: () => ({ command, environment, directory: site.directoryOf(node.index, node.id), run }),
      steadyNow: () => this.#steadyNow(),
      jumpedNs: () => node.clock.jumpedNs,
      disk: () => incarnation.diskOptions,
      after: (delayNs, fire) => incarnation.after(delayNs, fire),
      onStep: (step, lines, errorLines) => this.#onStep(step, lines, errorLines),
      onTracerError: (error) => listener.onEnd({ reason: reasonFor(error) }),
    });
  }

  /** The program gets the line in an event of its own, once it is not paused. */
  sendLine(line: string): void {
    this.#stepper.sendLine(line);
  }

  kill(): void {
    this.#site.tracer.kill(this.#incarnation.node.index);
  }

  #steadyNow(): number {
    return this.#incarnation.now() - this.#incarnation.node.clock.jumpedNs;
  }

  #onStep(step: StepResult, lines: readonly string[], errorLines: readonly string[]): void {
    const { refusals } = this.#site;
    const { id } = this.#incarnation.node;
    for (const record of step.records) if (record.subject === 'refusal') refusals.onRecord(id, record);
    if (step.hasThreads) this.#site.threadedNodes.add(id);
    // Its first line answers `init`.
    if (lines.length > 0) refusals.noteReady(id);
    for (const line of errorLines) this.#log(line);
    for (const line of lines) this.#listener.onLine(line);
    if (step.outcome !== 'waiting') this.#end(step);
    else if (step.disk === 'idle') this.#listener.onIdle();
    // It may have acknowledged data that it has yet to write, so give the simulator a chance to crash it here.
    else if (step.disk === 'writing' && lines.length > 0 && this.#incarnation.alive)
      this.#incarnation.beforeDiskOperation();
  }

  #log(line: string): void {
    if (isJvmOptionsNotice(line)) return;
    const text = truncateLogLine(line.replaceAll(`${this.#site.tracer.folder}/`, 'nodes/'));
    if (this.stderrLines.push(text) > 2 * KEPT_LINES) this.stderrLines.splice(0, KEPT_LINES);
    this.#listener.onErrorLine?.(text);
    const limit = this.#site.logLimitOf(this.#incarnation.node.index);
    limit.pass(Math.floor(this.#steadyNow() / SECOND), 'info', text, (level, passed) =>
      this.#incarnation.log(level, passed),
    );
  }

  #end(step: Pick<StepResult, 'outcome' | 'detail'>): void {
    const { folder } = this.#site.tracer;
    this.#listener.onEnd(
      explainEnding(this.#incarnation.node.id, this.#command[0] ?? '', step, this.stderrLines, folder),
    );
  }
}
