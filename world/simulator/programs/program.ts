/**
 * One run of an ordinary program as a simulated node: lines go in, lines come out, and its timers follow the node's
 * clock.
 */

import { reasonFor } from '../../../history/reasons/reason.ts';
import { SECOND } from '../../../history/time-units.ts';
import { truncateLogLine } from '../../log-limit.ts';
import type { Life } from '../node.ts';
import type { Step } from './bridge.ts';
import { type Ending, endingOf } from './ending.ts';
import type { ProgramSite } from './site.ts';
import { isAboutSimulator, Stepper } from './stepper.ts';

export interface ProgramListener {
  /** A line of standard output. */
  line(line: string): void;
  /** All lines of a step have been told, and no thread is left waiting for the disk. */
  stepped(): void;
  ended(ending: Ending): void;
}

const KEPT_LINES = 1000;
const LINES_PER_SECOND_MAX = 20_000;

export class SimulatedProgram {
  /** Its latest lines of standard error. */
  readonly logged: string[] = [];
  readonly #site: ProgramSite;
  readonly #life: Life;
  readonly #command: readonly string[];
  readonly #listener: ProgramListener;
  readonly #stepper: Stepper;

  constructor(site: ProgramSite, life: Life, command: readonly string[], seed: number, listener: ProgramListener) {
    this.#site = site;
    this.#life = life;
    this.#command = command;
    this.#listener = listener;
    const { supervisor, environment } = site;
    const { node, number: run } = life;
    this.#stepper = new Stepper({
      supervisor,
      slot: node.index,
      seed,
      linesMax: LINES_PER_SECOND_MAX,
      launch: () => ({ command, environment, directory: site.directoryOf(node.index, node.id), run }),
      steadyNow: () => this.#steadyNow(),
      jumpedNs: () => node.clock.jumpedNs,
      disk: () => life.diskOptions,
      after: (delayNs, fire) => life.after(delayNs, fire),
      stepped: (step, lines, errorLines) => this.#stepped(step, lines, errorLines),
      failed: (error) => listener.ended({ reason: reasonFor(error) }),
    });
  }

  /** The program gets the line in an event of its own, once it is not paused. */
  say(line: string): void {
    this.#stepper.say(line);
  }

  kill(): void {
    this.#site.supervisor.kill(this.#life.node.index);
  }

  #steadyNow(): number {
    return this.#life.now() - this.#life.node.clock.jumpedNs;
  }

  #stepped(step: Step, lines: readonly string[], errorLines: readonly string[]): void {
    for (const line of errorLines) this.#log(line);
    for (const line of lines) this.#listener.line(line);
    if (step.outcome !== 'waiting') this.#end(step);
    else if (step.disk === 'idle') this.#listener.stepped();
    // It may have promised what it has yet to write.
    else if (step.disk === 'writing' && lines.length > 0 && this.#life.alive) this.#life.beforeDiskOperation();
  }

  #log(line: string): void {
    if (isAboutSimulator(line)) return;
    const text = truncateLogLine(line.replaceAll(`${this.#site.supervisor.folder}/`, 'nodes/'));
    if (this.logged.push(text) > 2 * KEPT_LINES) this.logged.splice(0, KEPT_LINES);
    const limit = this.#site.logLimitOf(this.#life.node.index);
    limit.pass(Math.floor(this.#steadyNow() / SECOND), 'info', text, (level, passed) => this.#life.log(level, passed));
  }

  #end(step: Pick<Step, 'outcome' | 'detail'>): void {
    const { folder } = this.#site.supervisor;
    this.#listener.ended(endingOf(this.#life.node.id, this.#command[0] ?? '', step, this.logged, folder));
  }
}
