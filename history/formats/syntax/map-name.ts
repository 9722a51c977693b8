/**
 * Converts EDN map keys to JSON property names so that distinct keys stay distinct. A string is used as is and any
 * other key as its JSON. A string that looks like JSON (`"1"` versus `1`) gets extra quotes.
 */

import type { Json } from '../../operation.ts';

/** The property name for a key as ValueReader returns it. */
export function mapName(key: Json): string {
  if (typeof key !== 'string') return canonical(key);
  return meantAsJson(key) === undefined ? key : JSON.stringify(key);
}

/** The inverse of `mapName`. */
export function keyOfName(name: string): Json {
  return meantAsJson(name) ?? (name === 'null' ? null : name);
}

/** Serializes JSON with sorted keys, so that equal objects give equal strings. */
export function canonical(value: Json): string {
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, item]) => `${JSON.stringify(name)}:${canonical(item)}`).join(',')}}`;
}

/** Decodes a name that is a JSON-encoded key; undefined if the name is a plain string. */
function meantAsJson(name: string): Json | undefined {
  if (!/^(?:[-0-9"[{]|null$|true$|false$)/.test(name)) return undefined;
  let value: Json;
  try {
    value = JSON.parse(name) as Json;
  } catch {
    return undefined;
  }
  if (typeof value === 'string' && meantAsJson(value) === undefined) return undefined;
  return canonical(value) === name ? value : undefined;
}
