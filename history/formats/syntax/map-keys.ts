/**
 * Converts EDN map keys to JSON property names so that distinct keys stay distinct. A string is used as is and any
 * other key as its JSON. A string that looks like JSON (`"1"` versus `1`) gets extra quotes.
 */

import type { Json } from '../../operation.ts';

/** The property name for a key as ValueReader returns it. */
export function encodeMapKey(key: Json): string {
  if (typeof key !== 'string') return canonicalJson(key);
  return parseEncodedKey(key) === undefined ? key : JSON.stringify(key);
}

/** The inverse of `encodeMapKey`. */
export function decodeMapKey(name: string): Json {
  return parseEncodedKey(name) ?? (name === 'null' ? null : name);
}

/** Serializes JSON with sorted keys, so that equal objects give equal strings. */
export function canonicalJson(value: Json): string {
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, item]) => `${JSON.stringify(name)}:${canonicalJson(item)}`).join(',')}}`;
}

/** Decodes a name that is a JSON-encoded key; undefined if the name is a plain string. */
function parseEncodedKey(name: string): Json | undefined {
  if (!/^(?:[-0-9"[{]|null$|true$|false$)/.test(name)) return undefined;
  let value: Json;
  try {
    value = JSON.parse(name) as Json;
  } catch {
    return undefined;
  }
  if (typeof value === 'string' && parseEncodedKey(value) === undefined) return undefined;
  return canonicalJson(value) === name ? value : undefined;
}
