/**
 * Recognises bugs in the client code of a user's system file, such as a missing `await`. They must give the outcome
 * "broken" (the test itself failed), and never be reported as a violation by the store.
 */

import { readFileSync } from 'node:fs';
import { formatFileName } from '../../../runtime/stack.ts';
import { listFileAndImports } from '../../../runtime/user-code/user-file.ts';
import { isResponse, WrongResultError } from '../../../runtime/user-code/user-results.ts';
import type { ClientAnswer } from '../../running-system.ts';

/** How long stray errors are still ignored after the nodes have stopped, since unawaited requests fail then. */
const STRAY_ERROR_GRACE_MS = 1000;
const STRAY_ERRORS = { unhandledRejection: 'a rejected promise', uncaughtException: 'an error' } as const;

export class UnawaitedError extends Error {
  override readonly name = 'UnawaitedError';
}

/** A node gave no status. That is usual during a fault, but a mistake if no node ever gives one. */
export class NoStatusError extends Error {
  override readonly name = 'NoStatusError';
}

/**
 * Whether the client's own code is wrong. Other TypeErrors may come from a node that is down, or from its error page.
 */
export function isUserCodeBug(error: unknown): boolean {
  if (error instanceof ReferenceError || error instanceof UnawaitedError || error instanceof WrongResultError)
    return true;
  return error instanceof TypeError && /is not a (function|constructor)|Failed to parse URL/.test(error.message);
}

/** What an error says about the client's own code. `fetch` reports a network error as a TypeError with a cause. */
export function classifyClientError(error: unknown): Pick<ClientAnswer, 'isMistake' | 'isTypeError'> {
  if (isUserCodeBug(error)) return { isMistake: true };
  return error instanceof TypeError && !('cause' in error) ? { isTypeError: true } : {};
}

/** Statuses that a client may rightly take for an answer: no such key, already there, or another value. */
export const EXPECTED_HTTP_ERRORS = [404, 409, 412];

/**
 * Calls a client's method and watches its use of `fetch`. Rejects if the method returns nothing before any request is
 * answered, or if it ignores an HTTP error, which `fetch` does not throw. A method that retries needs another turn of
 * the event loop, so it is left alone. `onAnswerFrom` gets the URL of the response that the method returns, or else
 * the one to which its only request was redirected.
 */
export async function callWatchingFetch(
  call: () => unknown,
  kind: 'read' | 'change' | 'delete',
  onAnswerFrom: (url: string) => void,
): Promise<unknown> {
  const originalFetch = globalThis.fetch;
  let sentCount = 0;
  let answeredCount = 0;
  // The status of an HTTP error that arrived in the current turn of the event loop, or 0.
  let recentErrorStatus = 0;
  globalThis.fetch = async (...request) => {
    sentCount++;
    const response = await originalFetch(...request).finally(() => answeredCount++);
    if (response.redirected && sentCount === 1) onAnswerFrom(response.url);
    if (response.status >= 400 && !EXPECTED_HTTP_ERRORS.includes(response.status)) {
      recentErrorStatus = response.status;
      setImmediate(() => {
        recentErrorStatus = 0;
      });
    }
    return response;
  };
  let pending: unknown;
  try {
    pending = call();
  } finally {
    globalThis.fetch = originalFetch;
  }
  const result = await pending;
  if (isResponse(result) && result.url) onAnswerFrom(result.url);
  if (result === undefined && sentCount > 0 && answeredCount === 0)
    throw new UnawaitedError('the method returned before its request was answered: return or await the promise');
  // A method that returns nothing has ignored any HTTP error. One that returns a value may have handled it, except in
  // two cases: a delete, whose every result would count as a success, and a change that got a status above 500.
  const isErrorDespiteResult = kind === 'delete' ? recentErrorStatus > 0 : kind === 'change' && recentErrorStatus > 500;
  const isIgnored = result === undefined ? recentErrorStatus > 0 : isErrorDespiteResult && !isResponse(result);
  if (sentCount === 1 && isIgnored) throw new Error(`HTTP ${recentErrorStatus}, which the client ignored`);
  return result;
}

/**
 * Reports errors that nobody handles, which would otherwise end the process. The returned function ignores them while
 * the nodes stop.
 */
export function onStrayError(
  report: (errorKind: string, error: unknown) => void,
): (stop: () => Promise<void>) => Promise<void> {
  let isMuted = false;
  const removers = Object.entries(STRAY_ERRORS).map(([event, errorKind]) => {
    const reportStrayError = (error: unknown): void => {
      if (!isMuted) report(errorKind, error);
      isMuted = true;
    };
    // bin/ordeal.mjs leaves these errors to a listener with this mark.
    Reflect.set(reportStrayError, Symbol.for('ordeal.reportsStrayErrors'), true);
    process.setMaxListeners(process.getMaxListeners() + 1).on(event, reportStrayError);
    return () => process.off(event, reportStrayError).setMaxListeners(process.getMaxListeners() - 1);
  });
  return (stop) => {
    isMuted = true;
    return stop().finally(() => {
      for (const remove of removers) setTimeout(remove, STRAY_ERROR_GRACE_MS).unref();
    });
  };
}

/**
 * Where the system file, or a file that it imports, probably defines a method of the system or of its client:
 * "my-store.js:12".
 */
export function locateMethod(file: string, owner: object, name: string): string {
  const sources = listFileAndImports(file).map((part) => ({ part, text: readFileSync(part, 'utf8') }));
  // TypeScript is compiled before it runs, so only the method's name may be found.
  for (const snippet of [String(Reflect.get(owner, name)), ` ${name}:`, ` ${name}(`])
    for (const { part, text } of sources) {
      const offset = text.indexOf(snippet);
      if (offset >= 0) return `${formatFileName(part)}:${text.slice(0, offset).split('\n').length}`;
    }
  return formatFileName(file);
}
