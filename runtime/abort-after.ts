import { setMaxListeners } from 'node:events';

/**
 * A signal that is aborted after `ms`, or with one of the others. On Node 20, `AbortSignal.timeout` inside `any` may
 * never fire.
 */
export function abortAfter(ms: number, ...others: readonly AbortSignal[]): AbortSignal {
  const late = new AbortController();
  setTimeout(() => late.abort(), Math.max(0, Math.min(ms, 2 ** 31 - 1))).unref();
  const signal = AbortSignal.any([late.signal, ...others]);
  setMaxListeners(0, signal);
  return signal;
}
