/**
 * The child's side of a `TaskProcess` (task-process.ts): receives tasks over IPC, performs them, and sends back events
 * and results. The process ends with its parent, even if that is killed, and any nodes that it started end with it.
 */

import { messageOf } from '../user-code/user-results.ts';
import { endWithParent } from './end-with-parent.ts';
import type { FromChild, ToChild } from './task-process.ts';

/** Once the parent is gone, a running task has `cleanUpMs` to end. An error that `perform` throws ends the process. */
export function serveTasks<Task, Event, Result>(
  perform: (task: Task, signal: AbortSignal, emit: (event: Event) => void) => Promise<Result>,
  cleanUpMs: number,
  beforeExit: () => unknown = () => {},
): void {
  let controller = new AbortController();
  let currentTask: Promise<unknown> = Promise.resolve();
  const send = (message: FromChild<Event, Result>): void => {
    if (process.connected) process.send?.(message, () => {});
  };
  const fail = (error: unknown): void => {
    console.error(process.env.ORDEAL_DEBUG === undefined ? messageOf(error) : error);
    process.exit(1);
  };
  const shutDown = (): void => {
    controller.abort();
    if (cleanUpMs === 0) process.exit(0);
    void currentTask.then(beforeExit).finally(() => process.exit(0));
  };
  if (!process.connected) shutDown();
  // The last argument is the parent's pid.
  endWithParent(Number(process.argv.at(-1)), cleanUpMs);
  process.stderr.on('error', () => {});
  process.on('disconnect', shutDown);
  // A service manager signals parent and child at once. Stop only the task, so that its result still arrives.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => controller.abort());
  process.on('message', (message: ToChild<Task>) => {
    if (message === 'stop') return controller.abort();
    controller = new AbortController();
    currentTask = perform(message.task, controller.signal, (event) => send({ event })).then(
      (result) => send({ result }),
      fail,
    );
  });
}
