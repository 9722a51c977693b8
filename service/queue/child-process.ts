/** Runs one task in a child process with time and memory limits. The child exits when the task ends or the service stops. */

import { type ChildProcess, spawn } from 'node:child_process';
import { bornOf } from '../../history/store/writer-identity.ts';
import { compiled } from '../../runtime/compiled.ts';
import type { GivenFile } from '../../trial/spec/definitions.ts';
import type { JobProcess } from './jobs.ts';
import { type FromChild, laneOf, type Task, type ToChild } from './tasks.ts';

/** Histories that need more memory should be checked with the CLI on a larger machine. */
const HEAP_MB_MAX = { trials: 3072, checks: 1536 } as const;
const LAST_WORDS_CHARS = 4000;

export interface ChildObserver {
  message(message: FromChild): void;
  /** Called once. `words` is the tail of the child's standard error. */
  gone(code: number | null, signal: string | null, words: string): void;
}

export class TaskProcess {
  readonly #child: ChildProcess;
  readonly #timer: NodeJS.Timeout;
  #words = '';
  #gone = false;

  constructor(
    store: string,
    mark: string,
    task: Task,
    files: readonly GivenFile[],
    limitMs: number,
    observer: ChildObserver,
  ) {
    this.#child = spawn(
      process.execPath,
      [`--max-old-space-size=${HEAP_MB_MAX[laneOf(task)]}`, '--no-warnings', compiled('service-job.mjs')],
      {
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
        // A separate process group can be killed as a whole, and does not receive Ctrl-C from the service's terminal.
        detached: true,
        env: environment(),
      },
    );
    const gone = (code: number | null, signal: string | null): void => {
      if (this.#gone) return;
      this.#gone = true;
      clearTimeout(this.#timer);
      observer.gone(code, signal, this.#words.trim());
    };
    this.#child.on('message', (message: FromChild) => {
      if (message.type === 'ready') this.#send({ type: 'task', store, mark, task, files });
      else if (!this.#gone) observer.message(message);
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#words = (this.#words + text).slice(-LAST_WORDS_CHARS);
    });
    this.#child.on('error', (error) => {
      if (this.#child.pid !== undefined) return;
      this.#words = `could not be started: ${error.message}`;
      gone(null, null);
    });
    this.#child.on('exit', gone);
    this.#timer = setTimeout(() => {
      this.#words = `it took longer than ${Math.round(limitMs / 1000)} s`;
      this.kill();
    }, limitMs);
  }

  /** Null if it could not be started. */
  get process(): JobProcess | null {
    const { pid } = this.#child;
    return pid === undefined ? null : { pid, born: bornOf(pid) };
  }

  /** Asks the child to finish early, and kills it after `graceMs`. */
  stop(graceMs: number): void {
    this.#send({ type: 'stop' });
    setTimeout(() => this.kill(), graceMs).unref();
  }

  kill(): void {
    const { pid } = this.#child;
    if (!this.#gone && pid !== undefined) killGroup(pid);
  }

  #send(message: ToChild): void {
    if (this.#child.connected) this.#child.send(message, () => {});
  }
}

/** Kills a process left by an earlier service, unless its pid has been reused. */
export function killLeftover({ pid, born }: JobProcess): void {
  if (born !== null && bornOf(pid) === born) killGroup(pid);
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

function environment(): NodeJS.ProcessEnv {
  // Children must not inherit the token, or debugger and coverage options.
  const { ORDEAL_TOKEN: _token, NODE_OPTIONS: _options, NODE_V8_COVERAGE: _coverage, ...rest } = process.env;
  return { ...rest, ORDEAL_SERVICE_PID: String(process.pid) };
}
