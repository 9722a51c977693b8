/** Lets Ctrl-C or SIGTERM end a command's trials in an orderly way. */

import { setMaxListeners } from 'node:events';
import { type Runner, type RunnerOptions, withRunner } from '../series/runner.ts';
import { onShutdownRequest } from './shutdown.ts';

/** Calls `use` with a trial runner, which is closed afterwards, and a signal that a shutdown request aborts. */
export async function withInterruptibleRunner<T>(
  options: RunnerOptions,
  use: (runner: Runner, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const interrupt = new AbortController();
  setMaxListeners(0, interrupt.signal);
  const stopListening = onShutdownRequest(() => interrupt.abort());
  return withRunner(options, (runner) => use(runner, interrupt.signal)).finally(stopListening);
}
