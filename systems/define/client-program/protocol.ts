/**
 * Parses the lines that a client program writes (docs/reference/client-protocol.md). A client program is a user's
 * client in any language, which answers JSON requests on standard output. Libraries log there too, so a line that is
 * not part of the protocol counts as a log line.
 */

import type { Json } from '../../../history/operation.ts';

/** Far more than the largest set that a workload reads. */
export const LINE_CHARS_MAX = 32 * 1024 * 1024;

export interface ProgramReply {
  readonly id: number;
  readonly outcome: 'ok' | 'fail' | 'unknown';
  /** The result, or the reason. */
  readonly value: Json;
  /** The node that answered: its name if the program turned to another, or the final URL after redirects. */
  readonly node?: string;
}

export type ProgramLine =
  | { readonly is: 'ready'; readonly names: readonly string[] }
  | ({ readonly is: 'reply' } & ProgramReply)
  /** A protocol error. `spoilsHistory` means that answers which are already recorded may be wrong. */
  | { readonly is: 'mistake'; readonly problem: string; readonly spoilsHistory?: boolean }
  /** `resembles` is the id of the request that it seems to answer, although it is no JSON. */
  | { readonly is: 'log'; readonly resembles?: number };

export const ERROR_AS_RESULT = 'an error as "ok", which always means success (answer "fail" or "unknown")';

const protocolError = (problem: string): ProgramLine => ({ is: 'mistake', problem });

export function parseProgramLine(text: string): ProgramLine {
  if (text.length > LINE_CHARS_MAX) return protocolError(`a line of more than ${LINE_CHARS_MAX >> 20} MB`);
  const fields = parseJsonObject(text);
  if (fields === null) {
    // A line with an outcome and an id may be a garbled reply, such as Python's {'id': 3, 'ok': None}.
    const id = /["'](?:ok|fail|unknown)["']\s*:/.test(text) ? /["']id["']\s*:\s*(\d+)/.exec(text)?.[1] : undefined;
    return { is: 'log', ...(id !== undefined && { resembles: Number(id) }) };
  }
  const { id, ready, node } = fields;
  const outcomes = findOutcomes(fields);
  // A program may log the requests that it gets, or log in JSON.
  if (outcomes.length === 0 && ['f', 'msg', 'message'].some((name) => name in fields)) return { is: 'log' };
  if (id === undefined && ready !== undefined)
    return Array.isArray(ready) && ready.every((name) => typeof name === 'string')
      ? { is: 'ready', names: ready }
      : protocolError('a "ready" that is not a list of operations, such as ["read", "write"]');
  if (id === undefined)
    return outcomes.length === 0 || 'level' in fields ? { is: 'log' } : protocolError('a reply without an "id"');
  if (typeof id !== 'number') return protocolError('an "id" that is not the number of the request');
  const [outcome, secondOutcome] = outcomes;
  if (outcome === undefined)
    return protocolError('a reply with none of "ok", "fail" and "unknown" (some libraries leave out "ok": null)');
  if (secondOutcome !== undefined) return protocolError(`a reply with both "${outcome}" and "${secondOutcome}"`);
  if (outcome === 'ok' && (fields.error || fields.err))
    return { is: 'mistake', problem: ERROR_AS_RESULT, spoilsHistory: true };
  const value = fields[outcome] ?? null;
  // The pattern is a cheap first test: an integer above 2^53 has at least 16 digits.
  if (outcome === 'ok' && /\d{16}/.test(text) && hasUnsafeNumber(value))
    return protocolError('a number that is too large to be exact (send it as a string)');
  return { is: 'reply', id, outcome, value, ...(typeof node === 'string' && { node }) };
}

function parseJsonObject(text: string): { readonly [name: string]: Json } | null {
  const trimmed = text.trim();
  try {
    return trimmed.startsWith('{') ? JSON.parse(trimmed) : null;
  } catch {
    return null;
  }
}

/**
 * The outcomes that a reply claims; a valid reply has exactly one. Null and empty strings need care, because some JSON
 * libraries fill unused fields with them.
 */
function findOutcomes({ ok, fail, unknown }: { readonly [name: string]: Json }): ProgramReply['outcome'][] {
  const errors = [...(fail ? (['fail'] as const) : []), ...(unknown ? (['unknown'] as const) : [])];
  // An exception without a message leaves an empty reason.
  if ((ok ?? null) === null && errors.length === 0 && (fail === '') !== (unknown === '')) return ['unknown'];
  return ok === undefined || (ok === null && errors.length > 0) ? errors : ['ok', ...errors];
}

function hasUnsafeNumber(value: Json): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === 'object' && value !== null && Object.values(value).some(hasUnsafeNumber);
}
