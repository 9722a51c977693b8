/**
 * Reads the lines that a client program writes (docs/reference/client-protocol.md). Libraries log to standard output,
 * so other lines are no mistake.
 */

import type { Json } from '../../../history/operation.ts';

/** Far more than the largest set that a workload reads. */
export const LINE_CHARS_MAX = 32 * 1024 * 1024;

export interface Reply {
  readonly id: number;
  readonly outcome: 'ok' | 'fail' | 'unknown';
  /** The result, or the reason. */
  readonly value: Json;
  /** The node that answered, if the program turned to another. */
  readonly node?: string;
}

export type Line =
  | { readonly is: 'ready'; readonly names: readonly string[] }
  | ({ readonly is: 'reply' } & Reply)
  | { readonly is: 'mistake'; readonly problem: string; readonly spoilsHistory?: boolean }
  /** `resembles` is the id of the request that it seems to answer, although it is no JSON. */
  | { readonly is: 'log'; readonly resembles?: number };

export const ERROR_AS_RESULT = 'an error as "ok", which always means success (answer "fail" or "unknown")';

const mistake = (problem: string): Line => ({ is: 'mistake', problem });

export function readLine(text: string): Line {
  if (text.length > LINE_CHARS_MAX) return mistake(`a line of more than ${LINE_CHARS_MAX >> 20} MB`);
  const fields = objectIn(text);
  if (fields === null) {
    const id = /["'](?:ok|fail|unknown)["']\s*:/.test(text) ? /["']id["']\s*:\s*(\d+)/.exec(text)?.[1] : undefined;
    return { is: 'log', ...(id !== undefined && { resembles: Number(id) }) };
  }
  const { id, ready, node } = fields;
  const outcomes = outcomesIn(fields);
  // A program may log the requests that it gets, or log in JSON.
  if (outcomes.length === 0 && ['f', 'msg', 'message'].some((name) => name in fields)) return { is: 'log' };
  if (id === undefined && ready !== undefined)
    return Array.isArray(ready) && ready.every((name) => typeof name === 'string')
      ? { is: 'ready', names: ready }
      : mistake('a "ready" that is not a list of operations, such as ["read", "write"]');
  if (id === undefined)
    return outcomes.length === 0 || 'level' in fields ? { is: 'log' } : mistake('a reply without an "id"');
  if (typeof id !== 'number') return mistake('an "id" that is not the number of the request');
  const [outcome, another] = outcomes;
  if (outcome === undefined)
    return mistake('a reply with none of "ok", "fail" and "unknown" (some libraries leave out "ok": null)');
  if (another !== undefined) return mistake(`a reply with both "${outcome}" and "${another}"`);
  if (outcome === 'ok' && (fields.error || fields.err))
    return { is: 'mistake', problem: ERROR_AS_RESULT, spoilsHistory: true };
  const value = fields[outcome] ?? null;
  if (outcome === 'ok' && /\d{16}/.test(text) && hasInexact(value))
    return mistake('a number that is too large to be exact (send it as a string)');
  return { is: 'reply', id, outcome, value, ...(typeof node === 'string' && { node }) };
}

function objectIn(text: string): { readonly [name: string]: Json } | null {
  const trimmed = text.trim();
  try {
    return trimmed.startsWith('{') ? JSON.parse(trimmed) : null;
  } catch {
    return null;
  }
}

/** A library that writes every field of a record fills the unused ones with null or an empty string. */
function outcomesIn({ ok, fail, unknown }: { readonly [name: string]: Json }): Reply['outcome'][] {
  const errors = [...(fail ? (['fail'] as const) : []), ...(unknown ? (['unknown'] as const) : [])];
  // An exception without a message leaves an empty reason.
  if ((ok ?? null) === null && errors.length === 0 && (fail === '') !== (unknown === '')) return ['unknown'];
  return ok === undefined || (ok === null && errors.length > 0) ? errors : ['ok', ...errors];
}

function hasInexact(value: Json): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === 'object' && value !== null && Object.values(value).some(hasInexact);
}
