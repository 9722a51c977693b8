/** Finds the part of a user's value that JSON would lose or turn into something else. */

import { describeUserValue } from './user-code/user-results.ts';

const DEPTH_MAX = 1000;

/**
 * Describes the first such part, or returns null. `undefined` counts as null, and an instance of a class as its fields.
 */
export function describeNonJsonPart(value: unknown, isAllowed?: (part: unknown) => boolean, depth = 0): string | null {
  if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return null;
  if (value === undefined || value === null || isAllowed?.(value)) return null;
  if (depth > DEPTH_MAX) return 'a value that contains itself';
  if (!Array.isArray(value) && Object.prototype.toString.call(value) !== '[object Object]')
    return describeUserValue(value);
  for (const part of Array.isArray(value) ? value : Object.values(value)) {
    const found = describeNonJsonPart(part, isAllowed, depth + 1);
    if (found !== null) return found;
  }
  return null;
}

/** An `isAllowed` predicate for values that define their own JSON form, such as a Date or a Buffer. */
export const hasToJson = (part: unknown): boolean => typeof (part as { toJSON?: unknown }).toJSON === 'function';

/** A copy as another process would receive it. */
export const cloneViaJson = <T>(value: T): T =>
  typeof value === 'object' && value !== null ? JSON.parse(JSON.stringify(value)) : value;
