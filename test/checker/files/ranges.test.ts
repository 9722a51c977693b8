/** Scans and watches in the forms that stores give them. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { judgeOrError } from '../../../checker/judge.ts';
import { parseJsonFlag } from '../../../cli/flags/parsers.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { check } from '../../../library/check.ts';
import { record } from '../../../library/record.ts';
import { checkFile, shrinkHistoryFile } from '../../../series/shrink/shrink-history.ts';
import { scratchDirectory } from '../../history/scratch.ts';

type Call = { readonly op: string; readonly [field: string]: Json };

const write = (key: Json, value: Json, more = {}): Call => ({ op: 'write', key, value, ...more });
const remove = (key: Json, more = {}): Call => ({ op: 'delete', key, ...more });
const scan = (key: Json, value: Json, result: Json, more = {}): Call => ({ op: 'scan', key, value, result, ...more });
const watch = (value: Json, result: Json): Call => ({ op: 'watch', key: 'a', value, result });
const at = (revision: number) => ({ result: { revision } });

/** One call after another, each from its own client. */
function writeFile(calls: readonly Call[]): string {
  const path = join(scratchDirectory(), 'history.jsonl');
  const lines = calls.map((call, client) =>
    JSON.stringify({ client, start: 10 * client, end: 10 * client + 5, ...call }),
  );
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}

async function describeCheck(calls: readonly Call[], options: FileCheckOptions = {}): Promise<string> {
  const { outcome, error, verdict } = await checkFile(writeFile(calls), options);
  return `${outcome} ${error ?? [verdict?.anomalies[0]?.shape ?? [], verdict?.reasons ?? []].flat().join('; ')}`;
}

const ABC = [write('a', 1), write('b', 2), write('c', 3)];
const A = ['a', 1];
const B = ['b', 2];
const C = ['c', 3];
const AB = [write('a', 1, at(1)), write('b', 2, at(2))];
const EVENTS = [
  [1, 'a', 1],
  [2, 'b', 2],
];

// biome-ignore format: one case a line
it.each<[string, Call[], RegExp, FileCheckOptions?]>([
  ['a scan of everything', [...ABC, scan(null, null, [A, B, C])], /^pass/],
  ['an empty end', [...ABC, scan('a', '', [])], /^broken.*stores read in different ways/],
  ['a reversed scan', [...ABC, scan('a', 'z', [A, B, C]), scan('c', 'a', [C, B])], /^broken.*not above its first key/],
  ['only empty ranges', [...ABC, scan('a', 'a', [])], /^broken.*not above its first key/],
  ['one empty range among others', [...ABC, scan('a', 'a', []), scan('a', 'b', [A])], /^pass/],
  ['an end in an unknown field', [...ABC, scan('a', null, [A], { upto: 'b' })], /^broken.*"upto" may change/],
  ['an answer in an unknown field', [...ABC, scan('a', 'b', null, { kvs: [A] })], /^broken.*kvs/],
  ['an unknown option', [...ABC, scan('a', 'z', [C, B, A], { reverse: true })], /^broken.*"reverse" may change/],
  ['a count of the answer', [...ABC, scan('a', 'z', [A, B, C], { count: 3 })], /^pass/],
  ['a limit in a field', [...ABC, scan('a', 'z', [A, B], { limit: 2 })], /^pass $/],
  ['a limit among the arguments', [...ABC, { op: 'scan', args: { key: 'a', value: 'z', limit: 1 }, result: [A] }], /^pass $/],
  ['a limit of something else', [...ABC, scan('a', 'z', [A], { rate_limit: 1 })], /^broken.*"rate_limit" may change/],
  ['the same on every call', [...ABC, scan('a', 'z', [A])].map((call) => ({ ...call, retry_limit: 1 })), /^violation/],
  ['a limit that writes have too', [write('a', 1, { limit: 1 }), scan('a', 'z', [A], { limit: 1 })], /^broken.*no other kind of call/],
  ['a maximum', [write(1, 1), write(30, 2), scan(1, null, [[1, 1]], { max: 20 })], /^broken.*"max" may change/],
  ['a limit on a watch', [...AB, { ...watch(['z', 0], EVENTS), limit: 2 }], /^broken.*\[end, revision\] as the value, and no other/],
  ['a client field that is switched off', [...AB, watch([null, 0], EVENTS)].map((call) => ({ ...call, client: Number(call.op === 'watch') })), /^(?!.*may change)/, { columns: 'process=none' }],
  ['both bounds as the value', [write(9, 1), scan(null, [1, 20], [])], /^broken.*may be \[first key, end\] or/],
  ['the same without an end', [...ABC, scan(null, ['a', null], [])], /^broken.*may be \[first key, end\] or/],
  ['a first page', [...ABC, scan(null, ['z', 1], [A])], /^pass/],
  ['an inclusive end', [...ABC, scan('a', 'c', [A, B, C])], /^violation key-outside-range/],
  ['0 for no limit', [...ABC, scan('a', ['z', 0], [A, B, C])], /^pass/],
  ['0 for no keys or all', [...ABC, scan('a', ['z', 0], [])], /^broken.*may mean no keys or all/],
  ['numbers among texts', [write('9', 1), scan('1', 20, [['9', 1]])], /^broken.*"9" among numbers/],
  ['numbers in an unknown order', [write(10, 1), scan(9, null, [])], /^broken.*as texts or as numbers/],
  ['loaded data that no scan finds', [write('c', 3), scan('a', 'z', [C])], /^violation/, { initial: { b: 0 } }],
  ['loaded data without --initial', [scan('a', 'z', [A, B])], /^violation.*--initial/],
  ['a misspelt key in --initial', [scan('a', 'z', [A, B])], /^violation never-written/, { initial: { a: 1, d: 2 } }],
  ['loaded keywords', [scan(':a', ':z', [[':m', 3]])], /^pass/, { initial: { m: 3 } }],
  ['a loaded keyword that no scan finds', [scan(':a', ':z', [])], /^violation/, { initial: { m: 3 } }],
  ['a watch with an empty end', [...AB, watch(['', 0], EVENTS)], /^broken.*stores read in different ways/],
  ['a watch without an end', [...AB, watch([null, 0], EVENTS)], /^pass/],
  ['a key that nobody watches', [...AB, watch(['b', 0], EVENTS.slice(0, 1))], /^pass not judged: the changes to b,/],
  ['a delete that never arrives', [...AB, remove('b'), watch(['z', 0], EVENTS)], /^unknown.*the delete of b/],
  ['the same for a loaded key', [...AB, remove('c'), watch(['z', 0], EVENTS)], /^unknown.*the delete of c/, { initial: { c: 0 } }],
  ['an event of loaded data', [write('b', 2), watch(['z', 0], EVENTS)], /^violation.*--initial/],
  ['a transaction', [{ op: 'txn', value: [['put', 'a', 1], ['put', 'b', 2]], ...at(1) }, watch(['z', 0], [[1, 'b', 2], [1, 'a', 1]])], /^pass $/],
  ['a transaction as two calls', [write('a', 1), write('b', 2, { start: 0, end: 5 }), watch(['z', 0], [[1, 'a', 1], [1, 'b', 2]])], /^pass .*taken as one transaction$/],
  ['calls that merely overlap', [write('a', 1), write('b', 2, { start: 1, end: 5 }), watch(['z', 0], [[1, 'a', 1], [1, 'b', 2]])], /^violation revision-conflict.*one txn/],
  ['a revision of a write that was not applied', [write('a', 1, { result: { revision: 1, applied: false } })], /^broken.*"applied" may say/],
  ['the same beside a watch', [write('a', 1, { result: { revision: 1, applied: false } }), watch(['z', 0], [])], /^broken.*"applied" may say/],
  ['the same for a transaction', [{ op: 'txn', value: [['put', 'a', 1]], result: { revision: 1, succeeded: false } }, watch(['z', 0], [])], /^broken.*"succeeded" may say/],
  ['a revision among unknown fields', [write('a', 1, { result: { revision: 1, rows: 0 } })], /^broken.*that value again/],
  ['a transaction that reads', [{ op: 'txn', value: [['get', 'a']] }, watch(['z', 0], [])], /^broken.*\["delete", key\]/],
])('%s', async (_, calls, expected, options) => {
  expect(await describeCheck(calls, options)).toMatch(expected);
});

const toOperations = (calls: readonly Call[]): Operation[] =>
  calls.map(({ op, ...call }, index) => {
    const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
    return {
      index,
      process: index,
      f: op,
      value: null,
      outcome: 'ok',
      result: null,
      error: null,
      node: null,
      ...times,
      ...call,
    } as Operation;
  });

it("a trial's calls are no transaction, even if their times are the same", () => {
  const calls = [write('a', 1, at(1)), write('b', 2, { ...at(1), invokedAt: 0, completedAt: 5 }), watch(['z', 0], [])];
  expect(judgeOrError(toOperations(calls), { model: 'watch' })).toMatchObject({ outcome: 'violation' });
});

/** On this clock, each look at it takes a millisecond. */
function judgeWithin(timeMs: number, calls: readonly Call[], model: string) {
  let looks = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => looks++);
  try {
    return { verdict: judgeOrError(toOperations(calls), { model, timeMs }), tookMs: looks };
  } finally {
    clock.mockRestore();
  }
}

it('the time limit holds for many watched ranges', () => {
  const watches = Array.from({ length: 500 }, (_, range) => watch([`z${range}`, 0], EVENTS));
  const { verdict, tookMs } = judgeWithin(100, [...AB, ...watches], 'watch');
  expect(verdict).toMatchObject({ outcome: 'unknown', reasons: [expect.stringContaining('out of time')] });
  expect(tookMs).toBeLessThan(110);
});

it('the model of snapshots finds a stale scan within the same time as the weaker one', () => {
  const timeouts = Array.from({ length: 30 }, (_, key) => write(`k${key}`, 1, { outcome: 'info' }));
  const calls = [...timeouts, write('a', 0), ...ABC, scan('a', 'z', [['a', 0], B, C])];
  const outcomes = new Set<string>();
  for (let timeMs = 20; timeMs < 2000; timeMs *= 1.2) {
    const [weak, strong] = ['ordered-map', 'ordered-map-snapshot'].map(
      (model) => Object(judgeWithin(timeMs, calls, model).verdict).outcome,
    );
    if (weak === 'violation') expect({ timeMs, strong }).toEqual({ timeMs, strong: 'violation' });
    outcomes.add(weak);
  }
  expect([...outcomes]).toEqual(['unknown', 'violation']);
});

// biome-ignore format: one case a line
it.each<[string, Call[], number]>([
  ['stale-read', [write('c', 0), remove('c'), write('a', 0), ...ABC.slice(0, 2), write('zz', 1), scan('a', 'z', [['a', 0], B])], 4],
  ['skipped-event', [...AB, remove('b'), write('c', 3, at(4)), write('zz', 1), watch(['z', 0], [[2, 'b', 2], [3, 'b', null], [4, 'c', 3]])], 3],
  ['unsorted-range', [...ABC, scan('a', 'z', [B, A, C])], 4],
])('the core of a %s keeps the writes that its answers show', async (shape, calls, after) => {
  const core = join(scratchDirectory(), 'core.ndjson');
  const { judging, ...counts } = await shrinkHistoryFile(writeFile(calls), core);
  const { verdict } = await checkFile(core, judging);
  expect({ shapes: verdict?.anomalies.map((anomaly) => anomaly.shape), after: counts.after }).toEqual({ shapes: [shape], after });
});

it('the library takes put, get and a limit, without the name of a model', async () => {
  const values = new Map<number, number>();
  const store = record({
    put: (key: number, value: number) => void values.set(key, value),
    get: (key: number) => values.get(key),
    scan: (from: number, to: number | null, limit: number | { limit: number }) =>
      [...values].filter(([key]) => key >= from && key < (to ?? Infinity)).slice(0, Object(limit).limit ?? limit),
  });
  for (const key of [8, 9, 10, 11]) store.put(key, key);
  store.get(9);
  store.scan(9, 12, 2);
  store.scan(9, null, { limit: 1 });
  expect(await check(store)).toMatchObject({ outcome: 'pass', model: 'ordered-map' });
});

it('the library refuses an option that may be a limit', async () => {
  const store = record({ scan: (_from: string, _to: string, _options: object) => [] });
  store.scan('a', 'z', { retryLimit: 1 });
  await expect(async () => check(store)).rejects.toThrow(/the option "retryLimit"/);
});

it('a scan without a key is not said to act on a separate object', async () => {
  const { notes } = await checkFile(writeFile([...ABC, scan(null, null, [A, B, C])]));
  expect(notes.join()).not.toContain('separate object');
});

it('--initial refuses the name of a file, unless it is quoted as a text', () => {
  expect(() => parseJsonFlag('init.json')).toThrow(/looks like a file/);
  expect(parseJsonFlag('"init.json"')).toEqual({ value: 'init.json' });
});

it('shrinking names the initial value that a core assumes, and with it keeps the violation that remains', async () => {
  const file = writeFile([write('b', 2), write('b', 5), scan('a', 'z', [A, B])]);
  const core = join(scratchDirectory(), 'core.ndjson');
  expect((await shrinkHistoryFile(file, core)).notes.join()).toContain('--initial');
  const { judging } = await shrinkHistoryFile(file, core, { initial: { a: 1 } });
  expect((await checkFile(core, judging)).verdict?.anomalies).toMatchObject([{ shape: 'stale-read' }]);
});
