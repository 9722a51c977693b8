/**
 * One run of a client program, from its start to its exit. It matches replies to requests, and names mistakes in the
 * protocol.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { because, type Reason, ReasonError } from '../../../history/reasons/reason.ts';
import { IS_AGENT } from '../../../runtime/is-agent.ts';
import { IS_WINDOWS } from '../../../runtime/platform.ts';
import { describeExit, findExitCauseLine, quoteOutput } from '../../../world/processes/supervisor/exit-output.ts';
import { NodeProcess, type ProcessEnd, type ProgramLaunch } from '../../../world/processes/supervisor/node-process.ts';
import { MARKER_VARIABLE } from '../../../world/processes/supervisor/process-tree.ts';
import { killProgram } from '../kill-program.ts';
import { LINE_CHARS_MAX, type Reply, readLine } from './protocol.ts';

/** A line that resembles a reply was only logged if the real reply follows within this time. */
const REAL_REPLY_MS = 500;
const QUOTED_CHARS_MAX = 100;

export interface RunSettings extends ProgramLaunch {
  /** The command as the user wrote it. */
  readonly name: string;
  /** Marks the program's processes in their environment. */
  readonly token: string;
  readonly outputFile?: string;
  readonly startMs: number;
  log(text: string): void;
  mistaken(reason: Reason, spoilsHistory: boolean): void;
  /** It exited by itself after it was ready. */
  crashed(how: string): void;
}

export class ProgramRun {
  /** Resolves to the names that the program answers. Rejects with a ReasonError if it does not get that far. */
  readonly ready: Promise<readonly string[]>;
  readonly #settings: RunSettings;
  readonly #child: NodeProcess;
  readonly #gone: Promise<void>;
  readonly #pending = new Map<number, (reply: Reply) => void>();
  #say: (line: string) => boolean = () => false;
  #onReady: { resolve(names: readonly string[]): void; reject(error: Error): void } | null = null;
  #requests = 0;
  #isOver = false;

  constructor(settings: RunSettings) {
    this.#settings = settings;
    this.ready = new Promise((resolve, reject) => {
      this.#onReady = { resolve, reject };
    });
    let onGone = (): void => {};
    this.#gone = new Promise((resolve) => {
      onGone = resolve;
    });
    // No process outlives a simulated trial, and Windows ends a child with its parent.
    const guard = IS_AGENT || IS_WINDOWS ? null : killIfOrphaned(settings.token);
    this.#child = new NodeProcess({
      ...settings,
      environment: { ...settings.environment, [MARKER_VARIABLE]: settings.token },
      talkCharsMax: LINE_CHARS_MAX,
      talk: (say, log) => {
        this.#say = say;
        return (text) => this.#read(text, log);
      },
      onLogLine: (_, text) => settings.log(text),
      // What it has started may keep its pipes open.
      ended: () => this.#kill(),
      onClosed: (end) => {
        this.#exited(end);
        onGone();
      },
    });
    const timer = setTimeout(() => {
      const output = quoteOutput(this.#child.output.lastLines) ?? 'it has written nothing';
      this.#fail(because('client-not-ready', { program: settings.name, seconds: settings.startMs / 1000, output }));
    }, settings.startMs);
    const stopTimer = (): void => clearTimeout(timer);
    this.ready.then(stopTimer, stopTimer);
    if (this.#child.pid !== undefined) guard?.stdin?.write(`${this.#child.pid}\n`);
    void this.#gone.then(() => guard?.kill('SIGKILL'));
  }

  get isOver(): boolean {
    return this.#isOver || this.#child.ended;
  }

  get isServing(): boolean {
    return !this.isOver && this.#onReady === null;
  }

  /** `fields` is the request's JSON without its braces and its id. Resolves to null if nothing could be sent. */
  ask(fields: string): Promise<Reply | null> {
    const id = this.#requests + 1;
    if (!this.isServing || !this.#say(`{"id":${id},${fields}}`)) return Promise.resolve(null);
    this.#requests = id;
    return new Promise((resolve) => this.#pending.set(id, resolve));
  }

  /** Kills the program and all that it has started. Its open requests get an unknown outcome. */
  stop(why: string): Promise<void> {
    this.#isOver = true;
    this.#onReady?.reject(new Error(why));
    for (const [id, answer] of this.#pending) answer({ id, outcome: 'unknown', value: why });
    this.#pending.clear();
    if (!this.#child.ended) this.#kill();
    return this.#gone;
  }

  #kill(): void {
    if (IS_WINDOWS) this.#child.kill();
    else if (this.#child.pid !== undefined) killProgram(this.#child.pid);
  }

  #read(text: string, log: (text: string) => void): void {
    if (this.#isOver) return;
    const line = readLine(text);
    if (line.is === 'mistake') this.#mistaken(line.problem, text, line.spoilsHistory);
    else if (line.is === 'reply') this.#replied(line, text);
    else if (line.is === 'ready') {
      this.#onReady?.resolve(line.names);
      this.#onReady = null;
    } else {
      log(text);
      const { resembles: id = 0 } = line;
      const problem = 'a reply that is not one line of valid JSON, perhaps because it is mixed with other output';
      if (this.#pending.has(id))
        setTimeout(() => this.#pending.has(id) && this.#mistaken(problem, text), REAL_REPLY_MS).unref();
    }
  }

  #replied(reply: Reply, text: string): void {
    const answer = this.#pending.get(reply.id);
    const wasAsked = Number.isInteger(reply.id) && reply.id >= 1 && reply.id <= this.#requests;
    if (answer === undefined)
      this.#mistaken(
        wasAsked ? 'a second reply to one request' : 'a reply with an "id" that no request had',
        text,
        true,
      );
    this.#pending.delete(reply.id);
    answer?.(reply);
  }

  #mistaken(problem: string, text: string, spoilsHistory = false): void {
    const line = text.length > QUOTED_CHARS_MAX ? `${text.slice(0, QUOTED_CHARS_MAX)}…` : text;
    this.#fail(because('client-broke-protocol', { program: this.#settings.name, name: problem, line }), spoilsHistory);
  }

  #fail(reason: Reason, spoilsHistory = false): void {
    if (this.#isOver) return;
    if (this.#onReady === null) this.#settings.mistaken(reason, spoilsHistory);
    else this.#onReady.reject(new ReasonError(reason));
    void this.stop('the client program was stopped');
  }

  #exited(end: ProcessEnd): void {
    if (this.#isOver) return;
    const said = this.#child.output.crash ?? findExitCauseLine(end.output);
    const how = this.#child.pid === undefined ? said : `${describeExit(end)}: ${said}`;
    if (this.#onReady !== null) this.#fail(because('client-not-started', { program: this.#settings.name, cause: how }));
    else {
      void this.stop(`the client program exited (${how})`);
      this.#settings.crashed(how);
    }
  }
}

/**
 * Waits for the program's id and then for the end of its input. On Linux, the marker also finds what has left the
 * process group.
 */
const GUARD = `read pid; read _; [ -z "$pid" ] || kill -s KILL -- "-$pid"
  for file in $(grep -las "${MARKER_VARIABLE}=$0" /proc/[0-9]*/environ); do pid=\${file#/proc/}; kill -s KILL "\${pid%/*}"; done`;

/** Starts a shell that kills the program if this process dies first. */
function killIfOrphaned(token: string): ChildProcess {
  const shell = spawn('sh', ['-c', GUARD, token], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  shell.on('error', () => {}).stdin?.on('error', () => {});
  return shell;
}
