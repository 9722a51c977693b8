/** Reads a field of untyped JSON, such as a fault's evidence. */

import { isRecord, type Json } from '../history/operation.ts';

/** Null where there is no such field. */
export function field(json: Json | null, name: string): Json {
  return isRecord(json) ? (json[name] ?? null) : null;
}

export function numberField(json: Json, name: string): number | null {
  const value = field(json, name);
  return typeof value === 'number' ? value : null;
}

export function textField(json: Json, name: string): string | null {
  const value = field(json, name);
  return typeof value === 'string' ? value : null;
}
