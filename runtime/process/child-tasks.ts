/** The inside of a `Child`. The process ends with its parent, even if that is killed, and its nodes end with it. */

import { messageOf } from '../user-code/user-answers.ts';
import type { FromChild, ToChild } from './child.ts';
import { endWithParent } from './end-with-parent.ts';

/** Once the parent is gone, a running task has `cleanUpMs` to end. An error that `perform` throws ends the process. */
export function serveTasks<Task, Event, Result>(
  perform: (task: Task, signal: AbortSignal, tell: (event: Event) => void) => Promise<Result>,
  cleanUpMs: number,
  atEnd: () => unknown = () => {},
): void {
  let stop = new AbortController();
  let working: Promise<unknown> = Promise.resolve();
  const send = (message: FromChild<Event, Result>): void => {
    if (process.connected) process.send?.(message, () => {});
  };
  const fail = (error: unknown): void => {
    console.error(process.env.ORDEAL_DEBUG === undefined ? messageOf(error) : error);
    process.exit(1);
  };
  const leave = (): void => {
    stop.abort();
    if (cleanUpMs === 0) process.exit(0);
    void working.then(atEnd).finally(() => process.exit(0));
  };
  if (!process.connected) leave();
  endWithParent(Number(process.argv.at(-1)), cleanUpMs);
  process.stderr.on('error', () => {});
  process.on('disconnect', leave);
  // A service manager signals every process at once.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => stop.abort());
  process.on('message', (message: ToChild<Task>) => {
    if (message === 'stop') return stop.abort();
    stop = new AbortController();
    working = perform(message.task, stop.signal, (event) => send({ event })).then((result) => send({ result }), fail);
  });
}
