/** Deep equality of JSON values. */

import { canonical } from './formats/syntax/map-name.ts';
import type { Json } from './operation.ts';

/** Ignores the order of object keys. */
export function sameJson(a: Json, b: Json): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, at) => sameJson(item as Json, b[at] as Json));
  return JSON.stringify(a) === JSON.stringify(b) || canonical(a) === canonical(b);
}
