/**
 * A handle on one child process, which is a node's program or the network process: starts it, logs its output, and
 * reports its exit with its last lines. A node's program may run under a reaper (reaper.ts), a parent process that
 * adopts its orphans.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { LineSplitter } from '../../../runtime/line-splitter.ts';
import { IS_WINDOWS, NEW_PROCESS_GROUP } from '../../../runtime/platform.ts';
import { isScriptOnWindows, killTree, ONLY_EXECUTABLES_HINT } from '../../../runtime/process/windows-processes.ts';
import type { LogLevel } from '../../host.ts';
import { ProgramOutput } from '../../lifecycle/program-output.ts';
import { LOG_LINE_CHARS_MAX, LogLimit } from '../../log-limit.ts';
import { OutputFile } from './output-file.ts';
import { hasEnded } from './process-tree.ts';
import { type CallWatches, hasReaper, parseReaperReport, type ReaperReport, wrapInReaper } from './reaper.ts';

/** Limit on a program's unread input; beyond it, further lines are refused. */
const UNREAD_BYTES_MAX = 16 * 1024 * 1024;
/**
 * How long to wait for an exited process's pipes to drain. The wait is generous, so that a stalled parent loses no
 * output.
 */
const DRAIN_MS = 2000;

export interface ProgramLaunch extends CallWatches {
  /** The program and its arguments. The program is looked up as in a shell and must stay in the foreground. */
  readonly command: readonly string[];
  /** Added to the environment of the trial. A value of undefined removes the variable. */
  readonly environment?: { readonly [name: string]: string | undefined };
  /** The working directory. */
  readonly directory?: string;
  /**
   * For a program that communicates over stdin and stdout. Receives `writeLine`, which returns false if the program
   * can't accept the line, and returns the handler for the program's output lines. Only stderr is then logged, and what
   * the handler passes to `log`.
   */
  readonly talk?: (writeLine: (line: string) => boolean, log: (line: string) => void) => (line: string) => void;
  /** With `talk`: a line is passed on unfinished once it is longer than this. */
  readonly talkCharsMax?: number;
  /** Like `talk`, for our own programs, which communicate over an IPC channel and give their log lines a level. */
  readonly channel?: (send: (message: object) => void) => (message: never) => void;
  /** The process has exited; its output may still be arriving. */
  ended?(exit: ExitStatus): void;
}

/** The command that runs one of our own programs, passing its settings as JSON. */
export function buildOrdealCommand(program: string, settings: object): readonly string[] {
  return [process.execPath, '--no-warnings', program, JSON.stringify(settings)];
}

export interface ExitStatus {
  readonly code: number | null;
  readonly signal: string | null;
}

const KILLED: ExitStatus = { code: null, signal: 'SIGKILL' };

export interface ProcessEnd extends ExitStatus {
  /** Its last lines of output, oldest first. */
  readonly output: readonly string[];
}

export interface NodeProcessOptions extends ProgramLaunch {
  /** Runs the program under a reaper, where the machine allows. Not for a program with a `channel`. */
  readonly adoptsOrphans?: boolean;
  /** Called when the program or its reaper has started, and when it has exited. */
  watch?(pid: number, isRunning: boolean): void;
  /** Called when the reaper has seen an orphan of the program end. */
  onOrphanExit?(pid: number, exit: ExitStatus): void;
  /** It runs a program that would have gained privileges without the watch on system calls. */
  onPrivilegesDenied?(file: string): void;
  /** The file that keeps the child's full output. */
  readonly outputFile?: string;
  /** Lets several processes share one limit. By default, each has its own. */
  readonly logLimit?: LogLimit;
  /** Gets every line of the log, whatever the limit. */
  readonly onOutputLine?: (text: string) => void;
  readonly onLogLine: (level: LogLevel, text: string) => void;
  /**
   * Called once, after `ended` and after all output has arrived. If the process failed to start, the output is the
   * error.
   */
  onClosed(end: ProcessEnd): void;
}

export class NodeProcess {
  /** Resolves once `pid` is known, or the start has failed. */
  readonly launched: Promise<void>;
  /** Resolves once no process holds its pipes open, and all output has arrived. */
  readonly drained: Promise<unknown>;
  readonly output = new ProgramOutput();
  /** The program, or its reaper. */
  readonly #process: ChildProcess;
  readonly #hasReaper: boolean;
  readonly #options: NodeProcessOptions;
  readonly #limit: LogLimit;
  #onLaunched = (): void => {};
  #pid: number | undefined;
  #reaper: number | undefined;
  #awaitsReports = false;
  #ended = false;
  #isFinished = false;
  #wasKilled = false;
  #isWatched = false;
  #hadInterruptedCall = false;

  constructor(options: NodeProcessOptions) {
    this.#options = options;
    this.#limit = options.logLimit ?? new LogLimit();
    this.launched = new Promise((resolve) => {
      this.#onLaunched = resolve;
    });
    this.#hasReaper = options.adoptsOrphans === true && hasReaper();
    const direct = { command: options.command, env: { ...buildInheritedEnv(), ...options.environment } };
    const { command, env } = this.#hasReaper ? wrapInReaper(direct, options) : direct;
    const [program = '', ...args] = command;
    if (isScriptOnWindows(program)) throw new Error(`${program}: ${ONLY_EXECUTABLES_HINT}`);
    const file = options.outputFile === undefined ? null : new OutputFile(options.outputFile);
    const log = (line: string): void => {
      file?.write(`${line}\n`);
      this.#logLine(line, 'info');
    };
    const onStdoutLine = options.talk?.((line) => this.#writeLine(line), log);
    const onMessage = options.channel?.((message) => this.send(message));
    this.#process = spawn(program, args, {
      stdio: [
        onStdoutLine ? 'pipe' : 'ignore',
        'pipe',
        'pipe',
        // Descriptor 3 carries either IPC or the reaper's reports.
        onMessage ? 'ipc' : this.#hasReaper ? 'pipe' : 'ignore',
      ],
      // Use a separate process group, so that Ctrl-C reaches only the trial, which then shuts its nodes down cleanly.
      ...NEW_PROCESS_GROUP,
      cwd: options.directory,
      env,
    });
    // Ignore failed writes to a process that has exited.
    this.#process.stdin?.on('error', () => {});
    for (const stream of [onStdoutLine ? null : this.#process.stdout, this.#process.stderr])
      stream?.on('data', (text: string) => file?.write(text));
    this.#process.on('close', () => file?.close());
    this.#process.on('message', (message) => onMessage?.(message as never));
    this.#process.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (this.#process.pid === undefined) this.#onSpawnFailed(code ?? message);
    });
    if (onStdoutLine !== undefined)
      forEachLine(this.#process.stdout, onStdoutLine, options.talkCharsMax ?? Number.POSITIVE_INFINITY);
    else forEachLine(this.#process.stdout, (text) => this.#logLine(text, 'info'));
    forEachLine(this.#process.stderr, (text) => this.#logLine(text, 'error'));
    const { pid, stdout, stderr } = this.#process;
    this.drained = Promise.all((this.#hasReaper ? [stdout, stderr] : [this.#process]).map(waitForClose));
    if (pid === undefined) return;
    if (this.#hasReaper) this.#followReaper(pid);
    else {
      this.#onStarted(pid);
      this.#process.on('exit', (code, signal) => this.#onExit(this.#wasKilled ? KILLED : { code, signal }));
    }
  }

  /** The program's id. Undefined if it could not be started, and under a reaper until it is `launched`. */
  get pid(): number | undefined {
    return this.#pid;
  }

  /** The id of the reaper, which runs as long as the program or anything that it started. */
  get reaper(): number | undefined {
    return this.#reaper;
  }

  /** Whether more reports of the reaper may come. The last ones can arrive after it has exited. */
  get awaitsReports(): boolean {
    return this.#awaitsReports;
  }

  /** Whether its orphans should be adopted, but there is no reaper or it was killed. */
  get losesOrphans(): boolean {
    return this.#options.adoptsOrphans === true && (!this.#hasReaper || this.#process.signalCode !== null);
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** Whether the watch on system calls let a signal interrupt one of its calls. Known once it has ended. */
  get hadInterruptedCall(): boolean {
    return this.#hadInterruptedCall;
  }

  send(message: object): void {
    if (this.#process.connected) this.#process.send(message, () => {});
  }

  /** Writes a line to the child's stdin; false if the child can't accept it. */
  #writeLine(line: string): boolean {
    const { stdin } = this.#process;
    if (this.#ended || stdin === null || stdin.writableLength > UNREAD_BYTES_MAX) return false;
    // The lines of one turn go out in one system call.
    stdin.cork();
    stdin.write(`${line}\n`);
    process.nextTick(() => stdin.uncork());
    return true;
  }

  /** On Windows, this also kills what the program has started. */
  kill(): void {
    if (this.#ended) return;
    // Our own programs start no others.
    if (!IS_WINDOWS || this.#options.channel !== undefined) this.#process.kill('SIGKILL');
    else if (this.#pid !== undefined && !hasEnded(this.#pid)) {
      // The exit code will not tell this kill from a crash.
      this.#wasKilled = true;
      killTree(this.#pid);
    }
  }

  #followReaper(pid: number): void {
    this.#reaper = pid;
    this.#options.watch?.(pid, true);
    const reports = this.#process.stdio[3] as Readable;
    this.#awaitsReports = true;
    const allRead = waitForClose(reports).then(() => {
      this.#awaitsReports = false;
    });
    forEachLine(reports, (line) => this.#onReaperReport(parseReaperReport(line)));
    this.#process.on('exit', (code, signal) => {
      this.#reaper = undefined;
      this.#options.watch?.(pid, false);
      // A reaper that was killed has reported no end.
      void allRead.then(() => this.#onExit({ code, signal }));
    });
  }

  #onReaperReport(report: ReaperReport): void {
    if (report.kind === 'started') this.#onStarted(report.pid);
    else if (report.kind === 'failed') this.#onSpawnFailed(report.error);
    else if (report.kind === 'watched') this.#isWatched = true;
    else if (report.kind === 'denied') this.#options.onPrivilegesDenied?.(report.file);
    else if (report.kind === 'interrupted') this.#hadInterruptedCall = true;
    else if (report.kind === 'reaped') this.#options.onOrphanExit?.(report.pid, report);
    else this.#onExit(report);
  }

  #onStarted(pid: number): void {
    this.#pid = pid;
    if (!this.#isWatched) this.#options.syncWatch?.onUnavailable();
    this.#options.watch?.(pid, true);
    this.#onLaunched();
  }

  #onSpawnFailed(error: string): void {
    this.output.add(`spawn ${this.#options.command[0]} ${error}${IS_WINDOWS ? `; ${ONLY_EXECUTABLES_HINT}` : ''}`);
    this.#finish({ code: null, signal: null });
  }

  #onExit(exit: ExitStatus): void {
    if (this.#ended) return;
    this.#ended = true;
    if (this.#pid !== undefined) this.#options.watch?.(this.#pid, false);
    this.#options.ended?.(exit);
    setTimeout(() => this.#finish(exit), DRAIN_MS).unref();
    void this.drained.then(() => this.#finish(exit));
  }

  #finish({ code, signal }: ExitStatus): void {
    if (this.#isFinished) return;
    this.#ended = true;
    this.#isFinished = true;
    this.#onLaunched();
    this.#options.onClosed({ code, signal, output: this.output.lastLines });
  }

  #logLine(line: string, defaultLevel: LogLevel): void {
    const { text, level = defaultLevel } = this.output.add(line);
    this.#options.onOutputLine?.(text);
    const second = Math.floor(performance.now() / 1000);
    this.#limit.pass(second, this.#options.channel ? level : 'info', text, this.#options.onLogLine);
  }
}

function waitForClose(source: NodeJS.EventEmitter | null): Promise<unknown> {
  return new Promise((resolve) => source?.once('close', resolve));
}

/** Nodes must not inherit variables that a debugger, coverage tool or loader set for the trial. */
function buildInheritedEnv(): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: _options, NODE_V8_COVERAGE: _coverage, ...rest } = process.env;
  return rest;
}

/** Cuts a stream of output into lines. A line that never ends is passed on in pieces. */
function forEachLine(output: Readable | null, onLine: (text: string) => void, charsMax = LOG_LINE_CHARS_MAX): void {
  const splitter = new LineSplitter(charsMax);
  const emit = (lines: readonly string[]): void => {
    for (const line of lines) onLine(IS_WINDOWS ? line.replace(/\r$/, '') : line);
  };
  output?.on('data', (chunk: Buffer) => emit(splitter.split(chunk)));
  output?.on('end', () => emit(splitter.end()));
}
