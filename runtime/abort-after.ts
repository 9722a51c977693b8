import { addAbortListener, setMaxListeners } from 'node:events';

const TIMER_MS_MAX = 2 ** 31 - 1;

/** A signal that is aborted after `ms`, or with one of the others. `ms` may be negative or infinite. */
export function abortAfter(ms: number, ...others: readonly AbortSignal[]): AbortSignal {
  const timeout = new AbortController();
  setTimeout(() => timeout.abort(), Math.max(0, Math.min(ms, TIMER_MS_MAX))).unref();
  const signal = AbortSignal.any([timeout.signal, ...others]);
  setMaxListeners(0, signal);
  return signal;
}

/** Resolves to null at the signal, if the promise has not settled by then. */
export function raceAbort<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T | null> {
  if (signal === undefined) return promise;
  const { promise: stopped, resolve } = Promise.withResolvers<null>();
  const listener = addAbortListener(signal, () => resolve(null));
  return Promise.race([promise, stopped]).finally(() => listener[Symbol.dispose]());
}
