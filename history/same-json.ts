/** Deep equality of JSON values. */

import { canonicalJson } from './formats/syntax/map-keys.ts';
import type { Json } from './operation.ts';

/** Ignores the order of object keys. */
export function sameJson(a: Json, b: Json): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (!Array.isArray(a) || !Array.isArray(b))
    return JSON.stringify(a) === JSON.stringify(b) || canonicalJson(a) === canonicalJson(b);
  if (a.length !== b.length) return false;
  // With a callback here, every call would allocate, even one that compares two numbers.
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at] && !sameJson(a[at], b[at])) return false;
  return true;
}
