/**
 * Minimal coroutines for the phases of a trial. They are generators in which `yield*` reads like `await`, but they
 * resume synchronously inside the callbacks of timers and connections. With promises, the JavaScript engine would
 * decide the order of simulated events.
 */

import type { Clock } from '../../world/world.ts';

type Wait = (resume: (result: unknown) => void) => void;
export type Coroutine<Result = void> = Generator<Wait, Result, unknown>;

/** Waits until `start` calls back. */
export function* awaitCallback<Result = void>(start: (done: (result: Result) => void) => void): Coroutine<Result> {
  return (yield start) as Result;
}

export const sleep = (clock: Clock, delayNs: number): Coroutine => awaitCallback((done) => clock.after(delayNs, done));

/** Runs the tasks concurrently and waits for all of them. */
export function runConcurrently(tasks: readonly Coroutine<unknown>[]): Coroutine {
  return awaitCallback((done) => {
    let left = tasks.length;
    if (left === 0) done();
    for (const task of tasks) runCoroutine(task, () => --left === 0 && done());
  });
}

/** Runs the coroutine to its end, or until `isCancelled` says so. */
export function runCoroutine(
  coroutine: Coroutine<unknown>,
  done: () => void,
  isCancelled = (): boolean => false,
): void {
  const resume = (result: unknown): void => {
    if (isCancelled()) return;
    const next = coroutine.next(result);
    if (next.done) done();
    else next.value(resume);
  };
  resume(undefined);
}
