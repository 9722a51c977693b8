import { setMaxListeners } from 'node:events';
import { type Runner, type RunnerOptions, withRunner } from '../series/runner.ts';
import { onEnding } from './ending.ts';

/** Lends a runner, and a signal that is aborted by a request to shut down. */
export async function interruptible<T>(
  options: RunnerOptions,
  use: (runner: Runner, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const interrupt = new AbortController();
  setMaxListeners(0, interrupt.signal);
  const stopListening = onEnding(() => interrupt.abort());
  return withRunner(options, (runner) => use(runner, interrupt.signal)).finally(stopListening);
}
