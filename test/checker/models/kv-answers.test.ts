/** What the updates of a key-value store answer: previous values, "existed", present values and versions. */

import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { kindOf } from '../../../checker/explain/kinds.ts';
import { checkRun } from '../../../checker/files/check-run.ts';
import { judge, rewriteAssumedAnswers } from '../../../checker/judge.ts';
import type { Verdict } from '../../../checker/verdict.ts';
import { readRawHistory } from '../../../history/files/read-history.ts';
import { formatFoundError, type Json, type Operation } from '../../../history/operation.ts';
import { check } from '../../../library/check.ts';
import { record } from '../../../library/record.ts';
import { seriesLength } from '../../series-length.ts';
import { describeVerdict } from '../check-as-file.ts';

/** The records follow each other in time. */
async function checkRecords(...records: object[]) {
  const lines = records.map((fields, at) => ({ client: 1, key: 'k', start: 10 * at, end: 10 * at + 5, ...fields }));
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const { verdict, operations } = await checkRun(
    'h.jsonl',
    (flags) => readRawHistory(Readable.from([text]), flags),
    {},
  );
  return { ...(verdict as Verdict), operations };
}

const put = (value: Json, result: Json = null) => ({ op: 'put', value, result });
const get = (result: Json) => ({ op: 'get', result });
const remove = (result: Json) => ({ op: 'delete', result });
const removeWithFlag = (found: boolean) => ({ op: 'delete', found });
const append = (value: string, result: Json) => ({ op: 'append', value, result });
const enqueue = (value: Json, result: Json) => ({ op: 'enqueue', value, result });
const dequeue = (result: Json) => ({ op: 'dequeue', result });
const refusal = (result: Json) => ({ op: 'cas', expected: 'x', value: 'y', swapped: false, result });
const putAt = (version: number, value: Json, err = 'OK') => ({ op: 'put', value, version, err });
const getAt = (version: number, result: Json) => ({ op: 'get', result, version });

test.each([
  ['a value that is replaced twice', [put('a'), put('b', 'a'), put('c', 'a')]],
  ['a number that is replaced twice', [put(10), put(20, 10), put(30, 10)]],
  ['a put that finds nothing after another', [put('a'), put('b'), put('c', 'b')]],
  ['a value that is deleted twice', [put('a'), remove(true), remove(true), remove(false)]],
  ['the same in counts', [put('a'), remove(1), remove(1), remove(0)]],
  ['the same in a flag', [put('a'), ...[true, true, false].map(removeWithFlag)]],
  ['the same in a field "existed"', [put('a'), ...[true, true].map((existed) => ({ op: 'delete', existed }))]],
  ['the same in values', [put('a'), remove('a'), remove('a'), remove(null)]],
  ['a key that is created twice', [false, false, true].map((existed, at) => ({ ...put(at + 1), existed }))],
  ['a put that finds a deleted key', [put('a'), remove(null), { ...put('b'), existed: true }]],
  ['a stale field "prev"', [put(1), { ...put(2), prev: 1 }, { ...put(3), prev: 1 }]],
  ["another key's value as the previous one", [{ ...put('s'), key: 'j' }, put('a'), { ...put('b'), previous: 's' }]],
  ['a previous value that nobody wrote', [put(1), put(2, { previous: 99 })]],
  ['puts that all state that they found nothing', ['a', 'b', 'c', 'd'].map((value) => put(value, { previous: null }))],
  ['a delete that answers HTTP 404 for a written key', [put('a'), { op: 'delete', status: 404 }, get('a')]],
  ['the same as its result', [put('a', 'OK'), remove('NOT_FOUND'), get('a')]],
  ['an append that returns a stale previous value', [put('a'), append('b', 'a'), append('c', 'a')]],
  ['a refusal that shows an old value', [put('a'), put('b'), refusal('a')]],
  ['a version that is matched twice', [putAt(0, 'a'), putAt(1, 'b'), putAt(1, 'c'), getAt(2, 'c')]],
  ['a refusal of the right version', [putAt(0, 'a'), putAt(1, 'b', 'ErrVersion'), getAt(1, 'a')]],
])('%s is a violation, and so is its core alone', async (_, records) => {
  const { operations, ...verdict } = await checkRecords(...records);
  expect(verdict.outcome).toBe('violation');
  const core = rewriteAssumedAnswers(operations, verdict).filter(({ index }) =>
    verdict.anomalies[0]?.core.includes(index),
  );
  expect((await judge(core)).outcome).toBe('violation');
});

test.each([
  ['previous values', [put('a'), put('b', 'a'), refusal('b'), remove(true), remove(false), get(null)], 0],
  ['appends that return the previous value', [append('a', ''), append('b', 'a'), append('c', 'ab'), get('abc')], 0],
  ['such appends of one text', [put('a'), append('a', 'a'), append('a', 'aa'), get('aaa')], 0],
  ['named fields', [put('a'), { ...put('b'), previous: 'a' }, { op: 'delete', existed: true }, get(null)], 0],
  ['deletes of a missing key', [{ op: 'delete', status: 404 }, put('a'), get('a')], 0],
  ['other updates that find no key', [put('a'), { ...put('b'), status: 404 }, get('a')], 1],
  ['placeholders for no previous value', [{ ...put(1), prev: 0 }, { ...put(2), prev: 1 }, get(2)], 1],
  ['refused enqueues', [enqueue('a', true), enqueue('b', false), dequeue('a'), dequeue(null)], 1],
  ['echoes and "OK"', [put('a', 'a'), put('b', 'OK'), get('b')], 0],
  ['versions', [putAt(0, 'a'), putAt(0, 'b', 'ErrVersion'), putAt(1, 'c', 'ErrMaybe'), getAt(2, 'c')], 0],
  ['deletes that are always true', [put('a'), get('a'), remove(true), remove(true)], 1],
  ['counts of rows', [put(1, 1), put(2, 1), put(3, 1), get(3)], 1],
  ['versions that puts created', [putAt(0, 'a'), putAt(1, 'b'), getAt(1, 'b')], 1],
  ['expected global revisions', [putAt(0, 'a'), putAt(5, 'b'), putAt(5, 'c', 'ErrVersion'), getAt(9, 'b')], 1],
])('%s pass', async (_, records, unjudgedCount) => {
  const { outcome, reasons } = await checkRecords(...records);
  expect({ outcome, reasons }).toEqual({
    outcome: 'pass',
    reasons: Array(unjudgedCount).fill(expect.stringMatching(/^not judged: /)),
  });
});

test.each([
  ['fail=result:false@delete', [put('a', true), remove(false), get('a'), remove(true), get(null)]],
  ['fail=result:-1@enqueue', [enqueue('a', 1), enqueue('b', -1), dequeue('a'), dequeue(null)]],
  ['info=result:false@enqueue', [enqueue('a', true), enqueue('b', false), dequeue('a'), dequeue('b')]],
])('a violation that rests on a possible refusal offers %s', async (flag, records) => {
  const { outcome, reasons } = await checkRecords(...records);
  expect(outcome).toBe('violation');
  expect(reasons).toContainEqual(expect.stringContaining(flag));
});

test.each([
  ['Value replaced twice', [put('a'), put('b', 'a'), put('c', 'a')]],
  ['Value from the future', [put('a'), put('b', 'a'), put('c', 'c'), put('d', 'c')]],
])('a wrong previous value can be a "%s"', async (title, records) => {
  expect((await checkRecords(...records)).anomalies.map(kindOf)).toMatchObject([{ title }]);
});

test.each(['new', 'previous'] as const)('a file of %s totals passes, wherever the counter is 0', async (meaning) => {
  const amounts = fc.array(fc.integer({ min: -2, max: 2 }), { minLength: 2, maxLength: 6 });
  const property = fc.property(amounts, fc.boolean(), async (drawn, hasDec) => {
    let total = 0;
    const changes = drawn.map((amount) => {
      total += amount;
      const result = meaning === 'new' ? total : total - amount;
      return hasDec && amount < 0 ? { op: 'dec', value: -amount, result } : { op: 'inc', value: amount, result };
    });
    expect((await checkRecords(...changes, { op: 'read', result: total })).outcome).toBe('pass');
  });
  await fc.assert(property, { numRuns: seriesLength({ suite: 50, nightly: 2000 }) });
});

test('every form of a refused swap is described alike, and never as a lost write', async () => {
  const sentences = new Set<string>();
  for (const form of [{ result: false }, { swapped: false }, { outcome: 'fail', error: 'mismatch' }]) {
    const swaps = ['y', 'z'].map((value) => ({ op: 'cas', expected: 'a', value, ...form }));
    const { operations, ...verdict } = await checkRecords(put('a'), put('b'), get('a'), get('b'), ...swaps);
    sentences.add(describeVerdict(operations, verdict));
  }
  expect([...sentences]).toEqual([expect.stringMatching(/^Stale read/)]);
});

test('the proof leaves out the chain of puts before the contradiction', async () => {
  const chain = Array.from({ length: 20 }, (_, at) => put(`v${at + 1}`, `v${at}`));
  const { anomalies } = await checkRecords(put('v0'), ...chain, put('last', 'v19'));
  expect(anomalies).toMatchObject([{ shape: 'double-cas', core: [19, 20, 21] }]);
  expect(anomalies[0]?.argument.at(-1)?.text).toBe('Then an update that finds "v19" is impossible.');
});

test('the library judges what the deletes of a recorded map return', async () => {
  const answers = [true, true, false];
  const map = record({ write: (_key: string, _value: number) => {}, delete: (_key: string) => answers.shift() });
  await map.write('k', 1);
  while (answers.length > 0) await map.delete('k');
  // A folder below a file cannot be made, so no report is left behind.
  await expect(check(map, 'auto', { reports: import.meta.filename })).rejects.toThrow('whether the key existed');
});

interface Update {
  readonly value: Json;
  readonly before: Json;
  readonly version: number;
  readonly revision: number;
  readonly size: number;
}

const ANSWER_STYLES: { readonly [style: string]: (update: Update) => Json } = {
  'the previous value': ({ before }) => before,
  'the previous value, unless it is the argument': ({ before, value }) => (before === value ? null : before),
  'the previous value, with a label': ({ before }) => ({ previous: before }),
  'whether the key existed, with a label': ({ before }) => ({ existed: before !== null }),
  'the argument': ({ value }) => value,
  'whether the key existed': ({ before }) => before !== null,
  'whether the key was missing': ({ before }) => before === null,
  'a count of rows': ({ before }) => Number(before !== null),
  'a status code': ({ before }) => Number(before === null),
  'the size of the store': ({ size }) => size,
  'a revision': ({ revision }) => revision,
  'the previous version': ({ version }) => version,
  'the previous version, without zeros': ({ version }) => version || null,
};

const call = fc.record({
  f: fc.constantFrom('put', 'put', 'put', 'get', 'delete', 'cas'),
  key: fc.constantFrom('x', 'y'),
  number: fc.integer({ min: 1, max: 5 }),
  lateBy: fc.nat(25),
  timesOut: fc.nat(9).map((draw) => draw === 5),
});

test.each(Object.entries(ANSWER_STYLES))('a correct store whose updates return %s passes', async (_, answer) => {
  const calls = fc.array(call, { minLength: 2, maxLength: 30, size: 'max' });
  const property = fc.property(calls, fc.nat(2), async (drawn, valueStyle) => {
    const store = new Map<string, { value: Json; version: number }>();
    const history = drawn.map(({ f, key, number, lateBy, timesOut }, index): Operation => {
      const { value: before = null, version = 0 } = store.get(key) ?? {};
      const value = f === 'put' ? ([number, index + 1, `v${number}`][valueStyle] as Json) : null;
      const result = f === 'get' ? before : answer({ value, before, version, revision: index, size: store.size });
      if (f === 'put') store.set(key, { value, version: version + 1 });
      if (f === 'delete') store.delete(key);
      const times = { invokedAt: 10 * index, completedAt: 10 * index + lateBy };
      return {
        ...{ index, process: index, f, key, value, outcome: 'ok', result, error: null, node: null, ...times },
        ...(f === 'cas' && { value: [-1, -2], result: false, error: result ? formatFoundError(result) : null }),
        ...(timesOut && { outcome: 'info', result: null }),
      };
    });
    const rows = history.map(({ f, key, value, result, error, outcome }) => [f, key, value, error ?? result, outcome]);
    expect((await judge(history, { model: 'kv', everyAnswer: true })).outcome, rows.join(' | ')).toBe('pass');
  });
  await fc.assert(property, { numRuns: seriesLength({ suite: 40, nightly: 2000 }) });
});

test.each(['previous', 'new'] as const)(
  'appends that return the %s value are judged at any length',
  async (meaning) => {
    const shape = fc.record({
      length: fc.constantFrom(12, 300, 2500),
      otherTextEvery: fc.constantFrom(2, 9, 70, Number.POSITIVE_INFINITY),
      lateBy: fc.nat(25),
      putsByTxn: fc.boolean(),
    });
    const property = fc.property(shape, async ({ length, otherTextEvery, lateBy, putsByTxn }) => {
      let stored = '';
      const history = Array.from({ length }, (_, index): Operation => {
        const f = index % 100 === 0 ? 'put' : 'append';
        const value = (index + 1) % otherTextEvery === 0 ? 'y' : 'x';
        const previous = stored;
        stored = f === 'put' ? value : stored + value;
        const result = f === 'put' ? null : { previous, new: stored }[meaning];
        const times = { invokedAt: 10 * index, completedAt: 10 * index + lateBy };
        return {
          index,
          process: index % 5,
          f,
          key: 'k',
          value,
          outcome: 'ok',
          result,
          error: null,
          node: null,
          ...times,
          ...(f === 'put' && putsByTxn && { f: 'txn', key: null, value: [[f, 'k', value]], result: [null] }),
        };
      });
      const outcomeOf = async (operations: Operation[]) =>
        (await judge(operations, { model: 'kv', everyAnswer: true })).outcome;
      expect(await outcomeOf(history)).toBe('pass');
      const stale = { ...(history.at(-1) as Operation), result: history.at(-8)?.result ?? null };
      expect(await outcomeOf(history.with(-1, stale))).toBe('violation');
    });
    await fc.assert(property, {
      numRuns: seriesLength({ suite: 15, nightly: 300 }),
      examples: [[{ length: 12, otherTextEvery: 9, lateBy: 0, putsByTxn: true }]],
    });
  },
);
