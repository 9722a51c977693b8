/**
 * Schedules the steps of one traced program on the simulator's clock. In a step, the tracer (a ptrace program) runs all
 * its threads until they wait. A step is due whenever the program has input or its next deadline arrives.
 */

import { SECOND } from '../../../history/time-units.ts';
import { below, draws } from '../../../runtime/draw.ts';
import { LineSplitter } from '../../../runtime/line-splitter.ts';
import type { DiskOptions } from '../options.ts';
import type { StepRecord } from './records.ts';
import { type StepResult, type Tracer, TracerError, type TracerLaunch } from './tracer.ts';

/** The machine on which a program runs. */
export interface ProgramHost {
  readonly tracer: Tracer;
  readonly slot: number;
  readonly seed: number;
  /** The trial's date. The wall clock begins within an hour after it. Without it, in early 2025. */
  readonly dateMs: number | undefined;
  /** A program that writes more lines of standard output in a virtual second ends with the outcome 'floods'. */
  readonly linesPerSecondMax: number;
  /** Asked just before the first step. */
  launch(): Omit<TracerLaunch, 'seed'>;
  /** The machine's clock without its jumps, which move only the wall clock. */
  steadyNow(): number;
  jumpedNs(): number;
  disk(): DiskOptions;
  /** Must not fire while the program is paused, nor after its end. */
  after(delayNs: number, fire: () => void): void;
  /** `lines` are from standard output. After a flood, the program is still to be killed. */
  onStep(step: StepResult, lines: readonly string[], errorLines: readonly string[]): void;
  onTracerError(error: TracerError): void;
}

/** Real time between checks for signals and progress. */
export const SLICE_MS = 50;
const DEFAULT_DATE_MS = Date.UTC(2025, 0, 1);
/** Short enough for a certificate that is valid for one day. */
const DATE_SPREAD_MS = 3_600_000;
/** Runtimes write a wait without end as one of years, which is more nanoseconds than a number holds exactly. */
const NEVER_NS = 1_000_000 * SECOND;
const BYTES_PER_SECOND_MAX = 128 * 1024 * 1024;

export class Stepper {
  readonly #host: ProgramHost;
  readonly #wallOriginMs: number;
  readonly #output = new LineSplitter(LINE_CHARS_MAX);
  readonly #errors = new LineSplitter(LINE_CHARS_MAX);
  #isStarted = false;
  #isWoken = false;
  #input = '';
  #records: StepRecord[] | undefined;
  /** On the steady clock: when the program must run next, and when its timers fire, the earliest last. */
  #dueAt = 0;
  readonly #timersAt: number[] = [];
  /** The jumps of the wall clock that the program has been told of. */
  #jumpedNs = 0;
  #outputThisSecond = { second: 0, lines: 0, bytes: 0 };

  constructor(host: ProgramHost) {
    this.#host = host;
    this.#wallOriginMs = drawWallOriginMs(host);
    this.#setTimer();
  }

  /** The program gets the line with its next step. */
  queueLine(line: string): void {
    this.#input += `${line}\n`;
  }

  sendLine(line: string): void {
    this.queueLine(line);
    this.wake();
  }

  sendRecord(record: StepRecord): void {
    this.#records ??= [];
    this.#records.push(record);
    this.wake();
  }

  /** The program gets a step in an event of its own, once it is not paused. */
  wake(): void {
    if (!this.#isWoken) this.#host.after(0, this.#stepIfWoken);
    this.#isWoken = true;
  }

  /**
   * Makes sure that a timer fires by `#dueAt`. Timers cannot be cancelled, so an earlier one is reused: when it fires,
   * it calls this again.
   */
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
    const step = this.#requestStep();
    if (step === null) return;
    const second = Math.floor(this.#host.steadyNow() / SECOND);
    if (second !== this.#outputThisSecond.second) this.#outputThisSecond = { second, lines: 0, bytes: 0 };
    const hasEnded = step.outcome !== 'waiting';
    // The host may make another request, so the buffers are read first.
    const lines = step.outcome === 'floods' ? NO_LINES : this.#output.split(step.output, hasEnded);
    const errorLines = this.#errors.split(step.errors, hasEnded);
    this.#outputThisSecond.lines += lines.length;
    this.#outputThisSecond.bytes += step.output.length + step.errors.length;
    if (
      this.#outputThisSecond.lines > this.#host.linesPerSecondMax ||
      this.#outputThisSecond.bytes > BYTES_PER_SECOND_MAX
    ) {
      this.#host.onStep({ ...step, outcome: 'floods' }, NO_LINES, errorLines);
      return;
    }
    this.#dueAt = step.nextNs !== null && step.nextNs < NEVER_NS ? step.nextNs : Number.POSITIVE_INFINITY;
    this.#setTimer();
    this.#host.onStep(step, lines, errorLines);
  }

  #requestStep(): StepResult | null {
    const host = this.#host;
    const { tracer, slot, seed } = host;
    const input = this.#input;
    const records = this.#records;
    this.#input = '';
    this.#records = undefined;
    this.#isWoken = false;
    try {
      if (!this.#isStarted) {
        this.#isStarted = true;
        const started = tracer.start(slot, { ...host.launch(), seed });
        if (started.outcome !== 'waiting') return started;
      }
      this.#jumpedNs = host.jumpedNs();
      const wallOriginMs = this.#wallOriginMs + Math.round(this.#jumpedNs / 1e6);
      return tracer.step(slot, host.steadyNow(), wallOriginMs, input, host.disk(), records);
    } catch (error) {
      if (!(error instanceof TracerError)) throw error;
      host.onTracerError(error);
      return null;
    }
  }
}

/** Each seed begins at another moment, for programs that take their random numbers from the time. */
function drawWallOriginMs({ seed, dateMs = DEFAULT_DATE_MS }: ProgramHost): number {
  return dateMs + below(draws(seed, 'simulator.date')(), DATE_SPREAD_MS);
}

/** The JVM prints this notice only because the simulator sets that variable. */
export const isJvmOptionsNotice = (line: string): boolean => line.startsWith('Picked up JAVA_TOOL_OPTIONS');

const NO_LINES: readonly string[] = [];
/** A line that never ends is passed on in pieces. */
const LINE_CHARS_MAX = 64 * 1024 * 1024;
