/** Serializes JSON as EDN that reads back as the same JSON. */

import type { Json } from '../../operation.ts';
import { decodeMapKey } from '../syntax/map-keys.ts';
import { recoverEdn } from '../syntax/value-reader.ts';

export function formatEdn(value: Json): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') return recoverEdn(value) ?? JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(formatEdn).join(' ')}]`;
  if (typeof value === 'object')
    return `{${Object.entries(value)
      .map(([name, item]) => `${formatEdn(decodeMapKey(name))} ${formatEdn(item)}`)
      .join(', ')}}`;
  // Clojure would read bare digits as an exact integer, but this value is an inexact double.
  if (typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value))
    return value.toExponential();
  // In Clojure, only a floating-point zero has a sign.
  if (Object.is(value, -0)) return '-0.0';
  return JSON.stringify(value);
}
