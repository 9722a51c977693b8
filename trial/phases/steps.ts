/**
 * Phases are generators, which read like async functions but resume inside the world's own callbacks. With promises,
 * the JavaScript engine would decide the order of simulated events.
 */

import type { Clock } from '../../world/world.ts';

type Wait = (resume: (result: unknown) => void) => void;
export type Steps<Result = void> = Generator<Wait, Result, unknown>;

/** Waits until `start` calls back. */
export function* until<Result = void>(start: (done: (result: Result) => void) => void): Steps<Result> {
  return (yield start) as Result;
}

export const sleep = (clock: Clock, delayNs: number): Steps => until((done) => clock.after(delayNs, done));

/** Runs the tasks concurrently and waits for all of them. */
export function together(tasks: readonly Steps[]): Steps {
  return until((done) => {
    let left = tasks.length;
    if (left === 0) done();
    for (const task of tasks) runSteps(task, () => --left === 0 && done());
  });
}

/** Runs the steps to their end, or until `isCancelled` says so. */
export function runSteps(steps: Steps, done: () => void, isCancelled = (): boolean => false): void {
  const resume = (result: unknown): void => {
    if (isCancelled()) return;
    const next = steps.next(result);
    if (next.done) done();
    else next.value(resume);
  };
  resume(undefined);
}
