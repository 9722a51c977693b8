/** Steps one run of a program under the supervisor, whenever it has input or one of its waits ends. */

import { StringDecoder } from 'node:string_decoder';
import { SECOND } from '../../../history/time-units.ts';
import { draws } from '../../../seed/draw.ts';
import type { DiskOptions } from '../options.ts';
import { type Launch, type Step, type Supervisor, SupervisorError } from './bridge.ts';
import type { StepRecord } from './records.ts';

/** The machine on which a program runs. */
export interface ProgramHost {
  readonly supervisor: Supervisor;
  readonly slot: number;
  readonly seed: number;
  /** In a second of virtual time. More standard output than this is a flood. */
  readonly linesMax: number;
  /** Asked just before the first step. */
  launch(): Omit<Launch, 'seed'>;
  /** The machine's clock without its jumps, which move only the wall clock. */
  steadyNow(): number;
  jumpedNs(): number;
  disk(): DiskOptions;
  /** Must not fire while the program is paused, nor after its end. */
  after(delayNs: number, fire: () => void): void;
  /** `lines` are from standard output. After a flood, the program is still to be killed. */
  stepped(step: Step, lines: readonly string[], errorLines: readonly string[]): void;
  failed(error: SupervisorError): void;
}

/** Real time between checks for signals and progress. */
export const SLICE_MS = 50;
/** Each seed begins at another moment of the year 2025, for programs that take their random numbers from the time. */
const WALL_ORIGIN_MS = Date.UTC(2025, 0, 1);
/** Runtimes write a wait without end as one of years, which is more nanoseconds than a number holds exactly. */
const NEVER_NS = 1_000_000 * SECOND;
const BYTES_PER_SECOND_MAX = 128 * 1024 * 1024;

export class Stepper {
  readonly #host: ProgramHost;
  readonly #wallOriginMs: number;
  readonly #output = new Lines();
  readonly #errors = new Lines();
  #isStarted = false;
  #isWoken = false;
  #input = '';
  #records: StepRecord[] | undefined;
  /** On the steady clock: when the program must run next, and when its timers fire, the earliest last. */
  #dueAt = 0;
  readonly #timersAt: number[] = [];
  /** The jumps of the wall clock that the program has been told of. */
  #jumpedNs = 0;
  #used = { second: 0, lines: 0, bytes: 0 };

  constructor(host: ProgramHost) {
    this.#host = host;
    this.#wallOriginMs = WALL_ORIGIN_MS + draws(host.seed, 'simulator.date')();
    this.#setTimer();
  }

  /** The program gets the line with its next step. */
  leave(line: string): void {
    this.#input += `${line}\n`;
  }

  say(line: string): void {
    this.leave(line);
    this.wake();
  }

  tell(record: StepRecord): void {
    this.#records ??= [];
    this.#records.push(record);
    this.wake();
  }

  /** The program gets a step in an event of its own, once it is not paused. */
  wake(): void {
    if (!this.#isWoken) this.#host.after(0, this.#stepIfWoken);
    this.#isWoken = true;
  }

  /** Timers cannot be cancelled, so one that is too early stays, and sets the next. */
  #setTimer(): void {
    const at = this.#dueAt;
    const host = this.#host;
    if (at >= (this.#timersAt.at(-1) ?? Number.POSITIVE_INFINITY)) return;
    this.#timersAt.push(at);
    host.after(at - host.steadyNow(), () => {
      this.#timersAt.splice(this.#timersAt.lastIndexOf(at), 1);
      // A jump fires all timers, and moves the deadlines that are on the wall clock.
      if (this.#dueAt <= host.steadyNow() || this.#jumpedNs !== host.jumpedNs()) this.#step();
      else this.#setTimer();
    });
  }

  readonly #stepIfWoken = (): void => {
    if (this.#isWoken) this.#step();
  };

  #step(): void {
    const step = this.#run();
    if (step === null) return;
    const second = Math.floor(this.#host.steadyNow() / SECOND);
    if (second !== this.#used.second) this.#used = { second, lines: 0, bytes: 0 };
    const isOver = step.outcome !== 'waiting';
    // The host may make another request, so the buffers are read first.
    const lines = step.outcome === 'floods' ? NO_LINES : this.#output.take(step.output, isOver);
    const errorLines = this.#errors.take(step.errors, isOver);
    this.#used.lines += lines.length;
    this.#used.bytes += step.output.length + step.errors.length;
    if (this.#used.lines > this.#host.linesMax || this.#used.bytes > BYTES_PER_SECOND_MAX) {
      this.#host.stepped({ ...step, outcome: 'floods' }, NO_LINES, errorLines);
      return;
    }
    this.#dueAt = step.nextNs !== null && step.nextNs < NEVER_NS ? step.nextNs : Number.POSITIVE_INFINITY;
    this.#setTimer();
    this.#host.stepped(step, lines, errorLines);
  }

  #run(): Step | null {
    const host = this.#host;
    const { supervisor, slot, seed } = host;
    const input = this.#input;
    const records = this.#records;
    this.#input = '';
    this.#records = undefined;
    this.#isWoken = false;
    try {
      if (!this.#isStarted) {
        this.#isStarted = true;
        const started = supervisor.start(slot, { ...host.launch(), seed });
        if (started.outcome !== 'waiting') return started;
      }
      this.#jumpedNs = host.jumpedNs();
      const wallOriginMs = this.#wallOriginMs + Math.round(this.#jumpedNs / 1e6);
      return supervisor.step(slot, host.steadyNow(), wallOriginMs, input, host.disk(), records);
    } catch (error) {
      if (!(error instanceof SupervisorError)) throw error;
      host.failed(error);
      return null;
    }
  }
}

/** The JVM's remark on a variable that the simulator sets. */
export const isAboutSimulator = (line: string): boolean => line.startsWith('Picked up JAVA_TOOL_OPTIONS');

const NO_LINES: readonly string[] = [];
/** A line that never ends is passed on in pieces. */
const LINE_CHARS_MAX = 64 * 1024 * 1024;

class Lines {
  readonly #decoder = new StringDecoder();
  #rest = '';

  take(bytes: Buffer, isLast: boolean): readonly string[] {
    if (bytes.length === 0 && !isLast) return NO_LINES;
    const lines = this.#decoder.write(bytes).split('\n');
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop() ?? '';
    if (this.#rest === '' || (!isLast && this.#rest.length <= LINE_CHARS_MAX)) return lines;
    lines.push(this.#rest);
    this.#rest = '';
    return lines;
  }
}
