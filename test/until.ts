/** The one way in which tests wait for something that sends no event. */

import { setTimeout as sleep } from 'node:timers/promises';

/** The deadline guards against a hang and measures nothing, so it allows for a starved machine. */
const DEADLINE_MS = 90_000;
const INTERVAL_MS = 20;

type Truthy<T> = Exclude<T, false | 0 | '' | null | undefined>;

/**
 * Calls `condition` until it returns a truthy value, and resolves to that value. `what` completes "waited 90 s for …".
 * An error of the condition fails the test at once; catch it there if it only means "not yet".
 */
export async function until<T>(
  condition: () => T | Promise<T>,
  what: string,
  deadlineMs = DEADLINE_MS,
): Promise<Truthy<T>> {
  const finished = new AbortController();
  const overdue = new Error(`waited ${deadlineMs / 1000} s for ${what}`);
  const poll = async (): Promise<Truthy<T>> => {
    for (;;) {
      const value = await condition();
      if (value) return value as Truthy<T>;
      await sleep(INTERVAL_MS, undefined, { signal: finished.signal });
    }
  };
  // A separate timer, because a single call of the condition may hang.
  const deadline = sleep(deadlineMs, undefined, { signal: finished.signal }).then(() => Promise.reject(overdue));
  try {
    return await Promise.race([poll(), deadline]);
  } finally {
    finished.abort();
  }
}
