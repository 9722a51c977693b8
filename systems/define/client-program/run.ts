/**
 * One run of a client program (a user's client in any language), from its start to its exit. It sends requests as JSON
 * lines, matches replies to them by id, and reports protocol errors. client-process.ts creates a new run for each
 * restart.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { because, type Reason, ReasonError } from '../../../history/reasons/reason.ts';
import { IS_AGENT } from '../../../runtime/is-agent.ts';
import { IS_WINDOWS } from '../../../runtime/platform.ts';
import { describeExit, findExitCauseLine, quoteOutput } from '../../../world/processes/supervisor/exit-output.ts';
import { NodeProcess, type ProcessEnd, type ProgramLaunch } from '../../../world/processes/supervisor/node-process.ts';
import { MARKER_VARIABLE } from '../../../world/processes/supervisor/process-tree.ts';
import { killProgram } from '../kill-program.ts';
import { LINE_CHARS_MAX, type ProgramReply, parseProgramLine } from './protocol.ts';

/** A malformed line that resembles a reply is a protocol error, unless the valid reply follows within this time. */
const VALID_REPLY_WAIT_MS = 500;
const QUOTED_CHARS_MAX = 100;

export interface ProgramRunSettings extends ProgramLaunch {
  /** The command as the user wrote it. */
  readonly name: string;
  /** Marks the program's processes in their environment. */
  readonly token: string;
  readonly outputFile?: string;
  readonly startMs: number;
  log(text: string): void;
  onProtocolError(reason: Reason, spoilsHistory: boolean): void;
  /** It exited by itself after it was ready. */
  onCrash(exitReason: string): void;
}

export class ProgramRun {
  /**
   * Resolves to the names of the calls that the program supports. Rejects with a ReasonError if it never becomes ready.
   */
  readonly ready: Promise<readonly string[]>;
  readonly #settings: ProgramRunSettings;
  readonly #child: NodeProcess;
  readonly #closed: Promise<void>;
  readonly #pending = new Map<number, (reply: ProgramReply) => void>();
  #writeLine: (line: string) => boolean = () => false;
  #onReady: { resolve(names: readonly string[]): void; reject(error: Error): void } | null = null;
  #lastRequestId = 0;
  #isOver = false;

  constructor(settings: ProgramRunSettings) {
    this.#settings = settings;
    this.ready = new Promise((resolve, reject) => {
      this.#onReady = { resolve, reject };
    });
    let resolveClosed = (): void => {};
    this.#closed = new Promise((resolve) => {
      resolveClosed = resolve;
    });
    // No process outlives a simulated trial, and Windows ends a child with its parent.
    const orphanGuard = IS_AGENT || IS_WINDOWS ? null : startOrphanGuard(settings.token);
    this.#child = new NodeProcess({
      ...settings,
      environment: { ...settings.environment, [MARKER_VARIABLE]: settings.token },
      talkCharsMax: LINE_CHARS_MAX,
      talk: (writeLine, log) => {
        this.#writeLine = writeLine;
        return (text) => this.#onLine(text, log);
      },
      onLogLine: (_, text) => settings.log(text),
      // Kill its children too, since they may keep its pipes open.
      ended: () => this.#kill(),
      onClosed: (end) => {
        this.#onExit(end);
        resolveClosed();
      },
    });
    const timer = setTimeout(() => {
      const output = quoteOutput(this.#child.output.lastLines) ?? 'it has written nothing';
      this.#fail(because('client-not-ready', { program: settings.name, seconds: settings.startMs / 1000, output }));
    }, settings.startMs);
    const stopTimer = (): void => clearTimeout(timer);
    this.ready.then(stopTimer, stopTimer);
    if (this.#child.pid !== undefined) orphanGuard?.stdin?.write(`${this.#child.pid}\n`);
    void this.#closed.then(() => orphanGuard?.kill('SIGKILL'));
  }

  get isOver(): boolean {
    return this.#isOver || this.#child.ended;
  }

  get isServing(): boolean {
    return !this.isOver && this.#onReady === null;
  }

  /** `fields` is the request's JSON without its braces and its id. Resolves to null if nothing could be sent. */
  request(fields: string): Promise<ProgramReply | null> {
    const id = this.#lastRequestId + 1;
    if (!this.isServing || !this.#writeLine(`{"id":${id},${fields}}`)) return Promise.resolve(null);
    this.#lastRequestId = id;
    return new Promise((resolve) => this.#pending.set(id, resolve));
  }

  /** Kills the program and all that it has started. Its open requests get an unknown outcome. */
  stop(reason: string): Promise<void> {
    this.#isOver = true;
    this.#onReady?.reject(new Error(reason));
    for (const [id, resolveRequest] of this.#pending) resolveRequest({ id, outcome: 'unknown', value: reason });
    this.#pending.clear();
    if (!this.#child.ended) this.#kill();
    return this.#closed;
  }

  #kill(): void {
    if (IS_WINDOWS) this.#child.kill();
    else if (this.#child.pid !== undefined) killProgram(this.#child.pid);
  }

  #onLine(text: string, log: (text: string) => void): void {
    if (this.#isOver) return;
    const line = parseProgramLine(text);
    if (line.is === 'mistake') this.#reportProtocolError(line.problem, text, line.spoilsHistory);
    else if (line.is === 'reply') this.#onReply(line, text);
    else if (line.is === 'ready') {
      this.#onReady?.resolve(line.names);
      this.#onReady = null;
    } else {
      log(text);
      const { resembles: id = 0 } = line;
      const problem = 'a reply that is not one line of valid JSON, perhaps because it is mixed with other output';
      if (this.#pending.has(id))
        setTimeout(
          () => this.#pending.has(id) && this.#reportProtocolError(problem, text),
          VALID_REPLY_WAIT_MS,
        ).unref();
    }
  }

  #onReply(reply: ProgramReply, text: string): void {
    const resolveRequest = this.#pending.get(reply.id);
    const wasRequested = Number.isInteger(reply.id) && reply.id >= 1 && reply.id <= this.#lastRequestId;
    if (resolveRequest === undefined)
      this.#reportProtocolError(
        wasRequested ? 'a second reply to one request' : 'a reply with an "id" that no request had',
        text,
        true,
      );
    this.#pending.delete(reply.id);
    resolveRequest?.(reply);
  }

  #reportProtocolError(problem: string, text: string, spoilsHistory = false): void {
    const line = text.length > QUOTED_CHARS_MAX ? `${text.slice(0, QUOTED_CHARS_MAX)}…` : text;
    this.#fail(because('client-broke-protocol', { program: this.#settings.name, name: problem, line }), spoilsHistory);
  }

  #fail(reason: Reason, spoilsHistory = false): void {
    if (this.#isOver) return;
    if (this.#onReady === null) this.#settings.onProtocolError(reason, spoilsHistory);
    else this.#onReady.reject(new ReasonError(reason));
    void this.stop('the client program was stopped');
  }

  #onExit(end: ProcessEnd): void {
    if (this.#isOver) return;
    const causeLine = this.#child.output.crash ?? findExitCauseLine(end.output);
    const exitReason = this.#child.pid === undefined ? causeLine : `${describeExit(end)}: ${causeLine}`;
    if (this.#onReady !== null)
      this.#fail(because('client-not-started', { program: this.#settings.name, cause: exitReason }));
    else {
      void this.stop(`the client program exited (${exitReason})`);
      this.#settings.onCrash(exitReason);
    }
  }
}

/**
 * Reads the program's pid, waits for the end of its input (which means that Ordeal has died), and kills the process
 * group. On Linux, the marker variable also finds processes that have left the group.
 */
const ORPHAN_GUARD_SCRIPT = `read pid; read _; [ -z "$pid" ] || kill -s KILL -- "-$pid"
  for file in $(grep -las "${MARKER_VARIABLE}=$0" /proc/[0-9]*/environ); do pid=\${file#/proc/}; kill -s KILL "\${pid%/*}"; done`;

/** Starts a shell that kills the program if this process dies first. */
function startOrphanGuard(token: string): ChildProcess {
  const shell = spawn('sh', ['-c', ORPHAN_GUARD_SCRIPT, token], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  shell.on('error', () => {}).stdin?.on('error', () => {});
  return shell;
}
