/** Describes, for error messages, what a user's function returned or threw. */

import { inspect } from 'node:util';
import { maskSecrets } from '../secrets/mask.ts';

const DESCRIPTION_CHARS_MAX = 160;

/** An error's message with its cause, which fetch hides behind "fetch failed". Passwords are masked. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return maskSecrets(String(error));
  const { message, cause } = error;
  return maskSecrets(
    cause instanceof Error && cause.message !== '' ? `${message}: ${cause.message}` : message || error.name,
  );
}

/** Checks the tag, so that responses from other fetch implementations also match. */
export function isResponse(value: unknown): value is Response {
  return Object.prototype.toString.call(value) === '[object Response]';
}

/** A value as its author would recognise it, on one short line. */
export function describeUserValue(value: unknown): string {
  if (value instanceof Error) return `the error "${messageOf(value)}"`;
  if (value instanceof Promise) return 'a promise';
  const text = maskSecrets(inspect(value, { compact: true, breakLength: Number.POSITIVE_INFINITY }));
  return text.length > DESCRIPTION_CHARS_MAX ? `${text.slice(0, DESCRIPTION_CHARS_MAX)}…` : text;
}

/** A user's function returned something that makes no sense. The code that catches this names the function. */
export class WrongResultError extends Error {
  override readonly name = 'WrongResultError';

  constructor(result: unknown, expected: string) {
    super(`it returned ${describeUserValue(result)}, not ${expected}`);
    // Nobody will await it, and a rejection would end the process.
    if (result instanceof Promise) result.catch(() => {});
  }
}
