/**
 * The pool's handle on one process. Each trial needs a process to itself: a system file may keep state or leave errors unhandled, and one
 * trial's checker must not stall another's clients.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiled } from '../../runtime/compiled.ts';
import { hasPrivateNetwork } from '../../runtime/private-network.ts';
import { oneLine } from '../../runtime/visible.ts';
import { projectRoot } from '../../trial/project/root.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { type Request, type TrialSummary, withoutTrial } from './messages.ts';

const STOP_MS = 5000;
const LAST_WORDS_CHARS = 500;
/** A process is replaced now and then, in case a client library leaks. */
const TRIALS_MAX = 100;

export class Runner {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #answered: (summary: TrialSummary) => void = () => {};
  #trialsLeft = hasPrivateNetwork() ? 1 : TRIALS_MAX;

  constructor() {
    const scratch = join(tmpdir(), `ordeal-trial-${randomBytes(6).toString('hex')}`);
    const node = [process.execPath, '--no-warnings', compiled('pool-runner.mjs'), scratch, projectRoot()];
    // Trials in namespaces all use the same addresses, so each needs a network of its own.
    const [program = '', ...words] = hasPrivateNetwork() ? ['unshare', '-nm', '--', ...node] : node;
    // In its own process group, it does not get Ctrl-C. The parent stops it in order.
    this.#child = spawn(program, words, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'], detached: true });
    let lastWords = '';
    this.#child.stderr?.on('data', (text) => {
      lastWords = `${lastWords}${text}`.slice(-LAST_WORDS_CHARS);
    });
    this.#child.on('message', (summary) => this.#answered(summary as TrialSummary));
    this.#ended = new Promise<string>((resolve) => {
      this.#child.on('error', ({ message }) => resolve(message));
      this.#child.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
    }).then((how) => {
      this.#trialsLeft = 0;
      this.#answered(withoutTrial('broken', oneLine(`the trial's process ended (${how}) ${lastWords}`.trim())));
      return rm(scratch, { recursive: true, force: true, maxRetries: 5 }).catch(() => {});
    });
  }

  get isReusable(): boolean {
    return this.#trialsLeft > 0;
  }

  /** Never rejects: a trial whose process crashes or hangs is broken. */
  async run(request: Request, signal: AbortSignal | undefined): Promise<TrialSummary> {
    const giveUp = (): void => {
      this.#answered(withoutTrial('broken', 'the trial did not come to an end'));
      this.#child.kill('SIGKILL');
    };
    const timers = [setTimeout(giveUp, limitMs(request.spec))];
    const stop = (): void => {
      this.#child.send('stop', () => {});
      timers.push(setTimeout(giveUp, STOP_MS));
    };
    signal?.addEventListener('abort', stop);
    const summary = await new Promise<TrialSummary>((resolve) => {
      this.#answered = resolve;
      this.#child.send(request, () => {});
    });
    signal?.removeEventListener('abort', stop);
    for (const timer of timers) clearTimeout(timer);
    this.#trialsLeft = summary.outcome === 'broken' ? 0 : this.#trialsLeft - 1;
    return summary;
  }

  async close(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_MS);
    await this.#ended;
    clearTimeout(timer);
  }
}

/** Longer than all phases of a trial at their own limits. */
function limitMs({ timeMs, overtimeMs = 0, recoveryMs, startMs = 120_000, check }: CompleteSpec): number {
  return 3 * startMs + timeMs + overtimeMs + 4 * recoveryMs + check.timeMs;
}
