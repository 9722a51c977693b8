/** Random histories of registers, and the many ways in which tools write them. */

import * as fc from 'fast-check';
import type { Json } from '../../../history/operation.ts';

export interface Call {
  readonly client: number;
  readonly f: 'read' | 'write' | 'cas';
  readonly key: string;
  readonly value: Json;
  readonly result: Json;
  readonly outcome: 'ok' | 'fail';
  readonly start: number;
  readonly end: number;
}

const drawn = fc.record({
  client: fc.nat(2),
  f: fc.constantFrom('read', 'write', 'cas'),
  key: fc.constantFrom('a', 'b'),
  one: fc.nat(4),
  other: fc.nat(4),
  fails: fc.nat(4).map((n) => n === 0),
  length: fc.nat(3),
});

/**
 * Calls in the order of their starts. No two events have the same time, and there is a successful write and a
 * successful read.
 */
export const calls: fc.Arbitrary<Call[]> = fc.array(drawn, { maxLength: 8 }).map((list) => {
  const free = [0, 0, 0];
  const sure = (f: 'read' | 'write') => ({ client: 0, f, key: 'a', one: 1, other: 1, fails: false, length: 0 });
  let now = 0;
  return [...list, sure('write'), sure('read')].map(({ client, f, key, one, other, fails, length }, at): Call => {
    now = Math.max(now, free[client] ?? 0) + 100 - (Math.max(now, free[client] ?? 0) % 100);
    const end = now + 100 * length + 1 + at;
    free[client] = end;
    const [value, result] = f === 'read' ? [null, fails ? null : one] : [f === 'cas' ? [one, other] : one, null];
    return { client, f, key, value, result, outcome: fails ? 'fail' : 'ok', start: now, end };
  });
});

export type Fields = readonly (readonly [name: string, value: Json])[];

export interface Dialect {
  readonly records: (calls: readonly Call[]) => Fields[];
  readonly text: (records: readonly Fields[]) => string;
  /** Whether a record may have any fields, in any order. */
  readonly isNamed: boolean;
}

const events =
  (fields: (call: Call, type: string, value: Json, time: number) => { [name: string]: Json }) =>
  (all: readonly Call[]) =>
    all
      .flatMap((call) => [
        { time: call.start, record: fields(call, 'invoke', call.value, call.start) },
        { time: call.end, record: fields(call, call.outcome, call.f === 'read' ? call.result : call.value, call.end) },
      ])
      .sort((a, b) => a.time - b.time)
      .map(({ record }): Fields => Object.entries(record));
const whole = (fields: (call: Call) => { [name: string]: Json }) => (all: readonly Call[]) =>
  all.map((call): Fields => Object.entries(fields(call)));

const tuples = events(({ client, f, key }, type, value, time) => ({
  process: client,
  type: `:${type}`,
  f: `:${f}`,
  value: [key, value],
  time,
}));
const keyed = events(({ client, f, key }, type, value, time) => ({ client, event: type, op: f, key, value, ts: time }));
const flat = whole(({ client, f, key, value, result, outcome, start, end }) => ({
  worker: client,
  op: f,
  key,
  value,
  result,
  status: outcome,
  start,
  end,
}));

function edn(value: Json): string {
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  if (typeof value === 'object' && value !== null) return ednMap(Object.entries(value));
  return value === null ? 'nil' : /^:/.test(String(value)) ? String(value) : JSON.stringify(value);
}
const ednMap = (fields: Fields): string => `{${fields.map(([name, value]) => `:${name} ${edn(value)}`).join(', ')}}`;
const json = (fields: Fields): string => JSON.stringify(Object.fromEntries(fields));
const lines = (line: (fields: Fields) => string) => (records: readonly Fields[]) => `${records.map(line).join('\n')}\n`;
const row = (fields: Fields): string =>
  fields
    .slice(0, 4)
    .map(([, value]) => edn(value))
    .join('\t');
const cell = (value: Json): string =>
  value === null ? '' : typeof value === 'string' ? value : `"${JSON.stringify(value).replaceAll('"', '""')}"`;

/** The columns are those of the first record. */
export const table =
  (separator: string) =>
  (records: readonly Fields[]): string => {
    const names = (records[0] ?? []).map(([name]) => name);
    const rows = records.map((fields) => names.map((name) => cell(new Map(fields).get(name) ?? null)));
    return [names, ...rows].map((cells) => `${cells.join(separator)}\r\n`).join('');
  };

export const DIALECTS: { readonly [name: string]: Dialect } = {
  "Jepsen's EDN": { records: tuples, text: lines(ednMap), isNamed: true },
  'a vector of EDN': { records: tuples, text: (records) => `[${lines(ednMap)(records)}]`, isNamed: true },
  "Jepsen's log": { records: tuples, text: lines((fields) => `INFO  jepsen.util - ${row(fields)}`), isNamed: false },
  'JSON events with other names': { records: keyed, text: lines(json), isNamed: true },
  'JSON in a log': { records: keyed, text: lines((fields) => `10:00 INFO ${json(fields)}`), isNamed: true },
  'JSON operations': { records: flat, text: lines(json), isNamed: true },
  'indented JSON in a wrapper': {
    records: flat,
    text: (records) => JSON.stringify({ run: 7, history: records.map(Object.fromEntries) }, null, 2),
    isNamed: true,
  },
  "Porcupine's operations": {
    records: whole(({ client, f, key, value, result, outcome, start, end }) => ({
      ClientId: client,
      Input: { Op: f, Key: key, Value: value },
      Call: start,
      Output: { Value: result, Status: outcome },
      Return: end,
    })),
    text: lines(json),
    isNamed: true,
  },
  'lists of arguments': {
    records: whole(({ client, f, key, value, result, outcome, start, end }) => ({
      thread: client,
      fn: f,
      args: [key, ...[value ?? []].flat()],
      ret: result,
      outcome,
      start,
      elapsed: end - start,
    })),
    text: lines(json),
    isNamed: true,
  },
  'a table of operations': { records: flat, text: table(','), isNamed: true },
  'a table of events': { records: keyed, text: table(';'), isNamed: true },
  'name=value': {
    records: flat,
    text: lines((fields) =>
      fields.map(([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`).join(' '),
    ),
    isNamed: false,
  },
};
