/** The parent's handle on the worker process: sends it one item at a time and kills it if it hangs. */

import { type ChildProcess, spawn } from 'node:child_process';
import { because, type Reason } from '../../history/reasons/reason.ts';
import { compiled } from '../../runtime/compiled.ts';
import { filesOf } from '../../trial/spec/definitions.ts';
import type { PlanItem } from './plan.ts';
import type { FromWorker, ItemResult, Places, ToWorker } from './worker-messages.ts';

/** After an interrupt, an item gets this long to judge and store its partial record. CI systems won't wait much longer. */
const INTERRUPT_GRACE_MS = 6000;
/** An item that times out gets half its limit again to stop, up to this cap. This allows for slow machines. */
const GRACE_MS_MAX = 30_000;
const START_MS = 60_000;
/** How long to wait for a worker's remaining output after it exits. */
const DRAIN_MS = 2000;
const LAST_WORDS_CHARS = 1500;

/** An item's results, or the reason it has none. */
export type Done =
  | { readonly results: readonly ItemResult[]; readonly problem: null }
  | { readonly results: null; readonly problem: Reason };

export interface RunOptions {
  readonly places: Places;
  /** How long a hunt may run. */
  readonly budgetMs: number;
  /** After this much wall time, the item is asked to stop. It is killed if it does not. */
  readonly limitMs: number;
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface Worker {
  /** Never rejects, even if the process crashes. */
  run(item: PlanItem, options: RunOptions): Promise<Done>;
  /** False once the process has exited or been killed. */
  readonly alive: boolean;
  /** Kills the worker. Its nodes exit when their channels to it close. */
  kill(): void;
}

export function startWorker(): Worker {
  const child = spawn(process.execPath, ['--no-warnings', compiled('night-worker.mjs')], {
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    // Use a separate process group, so that Ctrl-C reaches only the parent. The parent then stops the item cleanly.
    detached: true,
  });
  return new ChildWorker(child);
}

class ChildWorker implements Worker {
  readonly #child: ChildProcess;
  readonly #ready: Promise<void>;
  #lastWords = '';
  #ended: string | null = null;
  #killed = false;
  #onEnd: () => void = () => {};
  #onMessage: (message: FromWorker) => void = () => {};

  constructor(child: ChildProcess) {
    this.#child = child;
    this.#ready = new Promise((resolve) => {
      this.#onMessage = (message) => message.type === 'ready' && resolve();
      this.#onEnd = resolve;
    });
    const listen = (chunk: Buffer): void => {
      this.#lastWords = (this.#lastWords + chunk.toString('utf8')).slice(-LAST_WORDS_CHARS);
    };
    child.stdout?.on('data', listen);
    child.stderr?.on('data', listen);
    child.on('message', (message) => this.#onMessage(message as FromWorker));
    child.on('error', (error) => this.#end(`could not be started: ${error.message}`));
    // Output may arrive after 'exit'. Wait for 'close', but with a timeout, because a grandchild may hold the pipe open.
    child.on('exit', (code, signal) => {
      const how = signal === null ? `exit code ${code}` : `signal ${signal}`;
      setTimeout(() => this.#end(how), DRAIN_MS).unref();
    });
    child.on('close', (code, signal) => this.#end(signal === null ? `exit code ${code}` : `signal ${signal}`));
  }

  get alive(): boolean {
    return this.#ended === null && !this.#killed;
  }

  async run(item: PlanItem, { places, budgetMs, limitMs, onProgress, signal }: RunOptions): Promise<Done> {
    const starting = setTimeout(() => this.kill(), START_MS);
    await this.#ready;
    clearTimeout(starting);
    if (this.#ended !== null) return this.#without();
    return new Promise((resolve) => {
      let killing: NodeJS.Timeout | undefined;
      let hung = false;
      const stopWithin = (ms: number): void => {
        this.#send({ type: 'stop' });
        clearTimeout(killing);
        killing = setTimeout(() => {
          hung = true;
          this.kill();
        }, ms);
      };
      const interrupt = (): void => stopWithin(INTERRUPT_GRACE_MS);
      const graceMs = Math.min(Math.max(limitMs / 2, INTERRUPT_GRACE_MS), GRACE_MS_MAX);
      const limit = setTimeout(() => stopWithin(graceMs), Math.min(limitMs, 2 ** 31 - 1));
      const finish = (done: Done): void => {
        clearTimeout(limit);
        clearTimeout(killing);
        signal.removeEventListener('abort', interrupt);
        resolve(done);
      };
      this.#onMessage = (message) => {
        if (message.type === 'progress') onProgress(message.text);
        if (message.type === 'done') finish({ results: message.results, problem: null });
      };
      this.#onEnd = () => {
        const why = signal.aborted
          ? 'the night was interrupted'
          : `its time of ${Math.round(limitMs / 1000)} s was over`;
        finish(hung ? { results: null, problem: because('item-hung', { why }) } : this.#without());
      };
      signal.addEventListener('abort', interrupt, { once: true });
      if (signal.aborted) interrupt();
      this.#send({
        type: 'run',
        item,
        places,
        budgetMs,
        files: filesOf('spec' in item ? item.spec : 'hunted' in item ? item.hunted : item.regression.spec),
      });
    });
  }

  kill(): void {
    this.#killed = true;
    this.#child.kill('SIGKILL');
  }

  #send(message: ToWorker): void {
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  #end(how: string): void {
    if (this.#ended !== null) return;
    this.#ended = how;
    this.#onEnd();
  }

  #without(): Done {
    const words = this.#lastWords.trim();
    return {
      results: null,
      problem: because('item-exited', { name: String(this.#ended), cause: words }),
    };
  }
}
