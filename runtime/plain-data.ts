/** Finds the part of a user's value that JSON would lose or turn into something else. */

import { shown } from './user-code/user-answers.ts';

const DEPTH_MAX = 1000;

/** Returns that part in words, or null. `undefined` counts as null, and an instance of a class as its fields. */
export function nonDataIn(value: unknown, isAllowed?: (part: unknown) => boolean, depth = 0): string | null {
  if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return null;
  if (value === undefined || value === null || isAllowed?.(value)) return null;
  if (depth > DEPTH_MAX) return 'a value that contains itself';
  if (!Array.isArray(value) && Object.prototype.toString.call(value) !== '[object Object]') return shown(value);
  for (const part of Array.isArray(value) ? value : Object.values(value)) {
    const found = nonDataIn(part, isAllowed, depth + 1);
    if (found !== null) return found;
  }
  return null;
}

/** For `nonDataIn`: a Date or a Buffer says itself how it is written. */
export const hasJsonForm = (part: unknown): boolean => typeof (part as { toJSON?: unknown }).toJSON === 'function';

/** A copy as another process would receive it. */
export const throughJson = <T>(value: T): T =>
  typeof value === 'object' && value !== null ? JSON.parse(JSON.stringify(value)) : value;
