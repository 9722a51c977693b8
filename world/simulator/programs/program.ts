/** One run of an ordinary program as a simulated node: lines go in, lines come out, and its timers follow the node's clock. */

import { StringDecoder } from 'node:string_decoder';
import { reasonFor } from '../../../history/reasons/reason.ts';
import { SECOND } from '../../../history/time-units.ts';
import { draws } from '../../../seed/draw.ts';
import { cutLogLine } from '../../log-limit.ts';
import type { Life } from '../node.ts';
import { type Step, SupervisorError } from './bridge.ts';
import { type Ending, endingOf } from './ending.ts';
import type { ProgramSite } from './site.ts';

export interface ProgramListener {
  /** A line of standard output. */
  line(line: string): void;
  /** All lines of a step have been told, and no thread is left waiting for the disk. */
  stepped(): void;
  ended(ending: Ending): void;
}

/** Each seed begins at another moment of the year 2025, for programs that take their random numbers from the time. */
const WALL_ORIGIN_MS = Date.UTC(2025, 0, 1);
/** Runtimes write a wait without end as one of years, which is more nanoseconds than a number holds exactly. */
const NEVER_NS = 1_000_000 * SECOND;
const KEPT_LINES = 1000;
/** In a second of virtual time. More output than this is a flood. */
const PER_SECOND_MAX = { lines: 20_000, bytes: 128 * 1024 * 1024 };

export class SimulatedProgram {
  /** Its latest lines of standard error. */
  readonly logged: string[] = [];
  readonly #site: ProgramSite;
  readonly #life: Life;
  readonly #command: readonly string[];
  readonly #seed: number;
  readonly #wallOriginMs: number;
  readonly #listener: ProgramListener;
  readonly #output = new Lines();
  readonly #errors = new Lines();
  #isStarted = false;
  #input = '';
  /** On the node's steady clock: when the program must run next, and when its timers fire, the earliest last. */
  #dueAt = 0;
  readonly #timersAt: number[] = [];
  /** The jumps of the wall clock that the program has been told of. */
  #jumpedNs = 0;
  #used = { second: 0, lines: 0, bytes: 0 };

  constructor(site: ProgramSite, life: Life, command: readonly string[], seed: number, listener: ProgramListener) {
    this.#site = site;
    this.#life = life;
    this.#command = command;
    this.#seed = seed;
    this.#wallOriginMs = WALL_ORIGIN_MS + draws(seed, 'simulator.date')();
    this.#listener = listener;
    this.#setTimer();
  }

  /** The program gets the line in an event of its own, once it is not paused. */
  say(line: string): void {
    if (this.#input === '') this.#life.after(0, this.#stepForInput);
    this.#input += `${line}\n`;
  }

  kill(): void {
    this.#site.supervisor.kill(this.#life.node.index);
  }

  /** The node's clock without its jumps, which move only the wall clock. */
  #steadyNow(): number {
    return this.#life.now() - this.#life.node.clock.jumpedNs;
  }

  /** Timers cannot be cancelled, so one that is too early stays, and sets the next. */
  #setTimer(): void {
    const at = this.#dueAt;
    if (at >= (this.#timersAt.at(-1) ?? Number.POSITIVE_INFINITY)) return;
    this.#timersAt.push(at);
    this.#life.after(at - this.#steadyNow(), () => {
      this.#timersAt.splice(this.#timersAt.lastIndexOf(at), 1);
      // A jump fires all timers, and moves the deadlines that are on the wall clock.
      if (this.#dueAt <= this.#steadyNow() || this.#jumpedNs !== this.#life.node.clock.jumpedNs) this.#step();
      else this.#setTimer();
    });
  }

  readonly #stepForInput = (): void => {
    if (this.#input !== '') this.#step();
  };

  #step(): void {
    const step = this.#run();
    if (step === null) return;
    const now = this.#steadyNow();
    const second = Math.floor(now / SECOND);
    if (second !== this.#used.second) this.#used = { second, lines: 0, bytes: 0 };
    const isOver = step.outcome !== 'waiting';
    // The listener may cause another request, so the buffers are read first.
    const lines = step.outcome === 'floods' ? [] : this.#output.take(step.output, isOver);
    for (const line of this.#errors.take(step.errors, isOver)) this.#log(line);
    this.#used.lines += lines.length;
    this.#used.bytes += step.output.length + step.errors.length;
    if (this.#used.lines > PER_SECOND_MAX.lines || this.#used.bytes > PER_SECOND_MAX.bytes) {
      this.#end({ outcome: 'floods', detail: 0 });
      return;
    }
    this.#dueAt = step.nextNs !== null && step.nextNs < NEVER_NS ? step.nextNs : Number.POSITIVE_INFINITY;
    this.#setTimer();
    for (const line of lines) this.#listener.line(line);
    if (isOver) this.#end(step);
    else if (step.disk === 'idle') this.#listener.stepped();
    // It may have promised what it has yet to write.
    else if (step.disk === 'writing' && lines.length > 0 && this.#life.alive) this.#life.beforeDiskOperation();
  }

  #run(): Step | null {
    const { supervisor, environment } = this.#site;
    const { node, number: run } = this.#life;
    const input = this.#input;
    this.#input = '';
    try {
      if (!this.#isStarted) {
        this.#isStarted = true;
        const directory = this.#site.directoryOf(node.index, node.id);
        const launch = { command: this.#command, environment, directory, seed: this.#seed, run };
        const started = supervisor.start(node.index, launch);
        if (started.outcome !== 'waiting') return started;
      }
      this.#jumpedNs = node.clock.jumpedNs;
      const wallOriginMs = this.#wallOriginMs + Math.round(node.clock.jumpedNs / 1e6);
      return supervisor.step(node.index, this.#steadyNow(), wallOriginMs, input, this.#life.diskOptions);
    } catch (error) {
      if (!(error instanceof SupervisorError)) throw error;
      this.#listener.ended({ reason: reasonFor(error) });
      return null;
    }
  }

  #log(line: string): void {
    if (line.startsWith('Picked up JAVA_TOOL_OPTIONS')) return;
    const text = cutLogLine(line.replaceAll(`${this.#site.supervisor.folder}/`, 'nodes/'));
    if (this.logged.push(text) > 2 * KEPT_LINES) this.logged.splice(0, KEPT_LINES);
    const limit = this.#site.logLimitOf(this.#life.node.index);
    limit.pass(this.#used.second, 'info', text, (level, passed) => this.#life.log(level, passed));
  }

  #end(step: Pick<Step, 'outcome' | 'detail'>): void {
    const { folder } = this.#site.supervisor;
    this.#listener.ended(endingOf(this.#life.node.id, this.#command[0] ?? '', step, this.logged, folder));
  }
}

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
