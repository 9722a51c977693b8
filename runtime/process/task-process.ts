/**
 * A child process that does one task at a time, so that a crash, a hang or a lack of memory cannot take down its
 * parent. It has a process group of its own: Ctrl-C reaches only the parent, which stops the task gracefully.
 * serve-tasks.ts is the child's side.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { compiledPath } from '../compiled.ts';
import { IS_WINDOWS, NEW_PROCESS_GROUP } from '../platform.ts';
import { maskSecrets } from '../secrets/mask.ts';
import { waitForEnd } from './watch-child.ts';
import { killTree } from './windows-processes.ts';

export interface TaskProcessOptions {
  /** A program that runs Node, such as `unshare`, and Node's own flags. */
  readonly prefix?: readonly string[];
  readonly nodeFlags?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Copies what the child prints to standard error. */
  readonly showsOutput?: boolean | undefined;
}

/** A task's result, or how its process ended without one. */
export type TaskEnd<Result> =
  | { readonly result: Result }
  | {
      readonly result?: undefined;
      readonly exitReason: string;
      readonly stderrTail: string;
      readonly wasKilled: boolean;
    };

export type ToChild<Task> = { readonly task: Task } | 'stop';
export type FromChild<Event, Result> = { readonly event: Event } | { readonly result: Result };

/** The time to heal the faults and judge what was recorded. CI systems do not wait much longer. */
export const STOP_GRACE_MS = 6000;
const STDERR_TAIL_CHARS = 4000;
const TIMER_MS_MAX = 2 ** 31 - 1;

export class TaskProcess<Task, Event, Result> {
  isAlive = true;
  readonly #process: ChildProcess;
  readonly #ended: Promise<string>;
  readonly #timers: NodeJS.Timeout[] = [];
  #stderrTail = '';
  #wasKilled = false;
  #onEvent: (event: Event) => void = () => {};
  #onEnd: (end: TaskEnd<Result>) => void = () => {};

  /** `program` is a compiled file that calls `serveTasks`. */
  constructor(program: string, { prefix = [], nodeFlags = [], env, showsOutput }: TaskProcessOptions = {}) {
    const [command = '', ...args] = [...prefix, process.execPath, '--no-warnings', ...nodeFlags, compiledPath(program)];
    const child = spawn(command, [...args, String(process.pid)], {
      stdio: ['ignore', showsOutput ? 2 : 'ignore', 'pipe', 'ipc'],
      ...NEW_PROCESS_GROUP,
      env,
    });
    this.#process = child;
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderrTail = (this.#stderrTail + text).slice(-STDERR_TAIL_CHARS);
      if (showsOutput) process.stderr.write(text);
    });
    child.on('message', (message: FromChild<Event, Result>) =>
      'event' in message ? this.#onEvent(message.event) : this.#onEnd(message),
    );
    child.on('exit', () => {
      this.isAlive = false;
    });
    this.#ended = waitForEnd(child).then(
      ({ exitReason }) => exitReason,
      ({ message }: Error) => `could not be started: ${message}`,
    );
    void this.#ended.then((exitReason) => {
      this.isAlive = false;
      this.#onEnd({ exitReason, stderrTail: maskSecrets(this.#stderrTail.trim()), wasKilled: this.#wasKilled });
    });
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** Never rejects. After `limitMs` the task is stopped. */
  async run(task: Task, limitMs: number, onEvent: (event: Event) => void): Promise<TaskEnd<Result>> {
    this.#onEvent = onEvent;
    this.#timers.push(setTimeout(() => this.stop(), Math.min(limitMs, TIMER_MS_MAX)));
    const end = await new Promise<TaskEnd<Result>>((resolve) => {
      this.#onEnd = resolve;
      this.#send({ task });
    });
    for (const timer of this.#timers.splice(0)) clearTimeout(timer);
    return end;
  }

  /** Asks the task to end early, and kills the process if it has not after `graceMs`. */
  stop(graceMs = STOP_GRACE_MS): void {
    this.#send('stop');
    this.#timers.push(setTimeout(() => this.#kill(), graceMs).unref());
  }

  async close(): Promise<void> {
    if (this.#process.connected) this.#process.disconnect();
    const timer = setTimeout(() => this.#kill(), STOP_GRACE_MS);
    await this.#ended;
    clearTimeout(timer);
  }

  #kill(): void {
    this.#wasKilled = true;
    if (this.isAlive && this.pid !== undefined) killGroup(this.pid);
  }

  #send(message: ToChild<Task>): void {
    if (this.#process.connected) this.#process.send(message, () => {});
  }
}

export function killGroup(pid: number): void {
  try {
    if (IS_WINDOWS) killTree(pid);
    else process.kill(-pid, 'SIGKILL');
  } catch {
    // It has already exited.
  }
}
