/** Reads a field of untyped JSON, such as a fault's evidence. */

import { isRecord, type Json } from '../history/operation.ts';

/** Null where there is no such field. */
export function fieldOf(json: Json | null, name: string): Json {
  return isRecord(json) ? (json[name] ?? null) : null;
}

export function numberFieldOf(json: Json, name: string): number | null {
  const value = fieldOf(json, name);
  return typeof value === 'number' ? value : null;
}

export function textFieldOf(json: Json, name: string): string | null {
  const value = fieldOf(json, name);
  return typeof value === 'string' ? value : null;
}
