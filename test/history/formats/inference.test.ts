/** What the reader infers about one operation from the others in its file. */

import { expect, test } from 'vitest';
import { createWrittenValueSet } from '../../../history/conventions/replies/written-values.ts';
import { parseOutcome } from '../../../history/formats/dialect/vocabulary.ts';
import type { Operation } from '../../../history/operation.ts';
import { operation, readText } from './text.ts';

const put = (fields = {}) => ({ op: 'put', value: 1, ...fields });
const get = (fields = {}) => ({ op: 'get', ...fields });
const cas = (fields = {}) => ({ op: 'cas', expected: 1, value: 2, ...fields });
const readRows = (rows: readonly object[]) =>
  readText(
    rows.map((row, at) => JSON.stringify({ client: at, key: 'k', start: 2 * at, end: 2 * at + 1, ...row })).join('\n'),
  );

test.each<[string, object[], Partial<Operation>]>([
  ['a status that reports trouble wins', [put({ status: 'ok', http_status: 503 })], { outcome: 'info' }],
  ['a false flag wins', [put({ success: false, ok: true })], { outcome: 'info' }],
  [
    'a timeout makes a failure indefinite',
    [put({ status: 'fail', timeout: true, aborted: true })],
    { outcome: 'info' },
  ],
  ['an abort leaves a failure definite', [put({ status: 'fail', aborted: true })], { outcome: 'fail' }],
  ['an update of a missing key has no effect', [put({ status: 404 })], { outcome: 'fail', error: 'key not found' }],
  ['a swap without success or reason is unknown', [put({ ok: true }), cas({ ok: false })], { outcome: 'info' }],
  ['it has failed where errors have reasons', [put({ ok: true, error: '' }), cas({ ok: false })], { outcome: 'fail' }],
  [
    'a flag by which writes fail does not mean "not found"',
    [put({ ok: true }), put({ ok: false }), get({ status: 200, ok: false })],
    { outcome: 'info' },
  ],
  [
    'a swap that lacks the true or false of others is unknown',
    [cas({ swapped: true }), cas({ swapped: false }), cas()],
    { outcome: 'info' },
  ],
  ['a found value that is left out is the written zero', [put({ value: 0 }), get({ found: true })], { result: 0 }],
  ['a zero that was not found is nothing', [get({ found: false, result: 0 })], { result: null }],
  ['a "found" that is never set is unused', [put(), get({ found: false, result: 1 })], { result: 1 }],
  ['a granted lock keeps its token', [{ op: 'acquire', acquired: true, result: 7 }], { result: 7 }],
  ['a release ignores "acquired"', [{ op: 'release', acquired: false }], { result: null }],
  ['an offset of zero is an answer', [put({ op: 'send', result: 0 })], { result: 0 }],
  ['a swap may expect a written empty text', [get(), put({ value: '' }), cas({ expected: '' })], { value: ['', 2] }],
  [
    "a bank's failed read stays failed",
    [put({ op: 'transfer' }), get({ error: 'key not found' })],
    { outcome: 'info' },
  ],
  [
    'a reply without its value found nothing',
    [get({ output: { value: 1, term: 3 } }), get({ output: { term: 3 } })],
    { result: null },
  ],
  [
    'a previous total gains the amount',
    [
      { op: 'inc', result: 0 },
      { op: 'inc', value: 5, result: 1 },
    ],
    { result: 6 },
  ],
  [
    'equal results are no totals',
    [
      { op: 'inc', result: 1 },
      { op: 'inc', result: 1 },
    ],
    { f: 'inc' },
  ],
  [
    'a register may hold lists',
    [
      { op: 'read', result: [1] },
      { op: 'write', value: [1] },
    ],
    { f: 'write' },
  ],
  ['a write beside a keyed get is a put', [get(), put({ op: 'write' })], { f: 'put' }],
  [
    'a poll beside a send reads a log',
    [put({ op: 'send' }), { op: 'poll', value: 0, result: [] }],
    { f: 'poll', value: 0 },
  ],
  ['a named client gets an unused number', [put({ client: 7 }), put({ client: 'ann' })], { process: 8 }],
  ['the keys 1 and "1" differ', [put({ key: 1 }), put({ key: '1' })], { key: '"1"' }],
])('%s', async (_, rows, last) => {
  expect((await readRows(rows)).operations.at(-1)).toMatchObject(last);
});

test('keys that differ only in their type get a note', async () => {
  const { notes } = await readRows([put({ key: 1 }), put({ key: '1' })]);
  expect(notes.join()).toContain('taken as separate keys: 1, the first on line 2');
});

test.each([
  ['says what it wrote', [{ op: 'put' }, get({ result: 1 })]],
  ['two operations have the index 3', [put({ index: 3 }), put({ index: 1 }), put({ index: 3 })]],
  ['--columns info=status:aa', [put({ status: 'ok' }), put({ status: 'aa' })]],
])('a file is refused with "%s"', async (message, rows) => {
  await expect(readRows(rows)).rejects.toThrow(message);
});

test('only client errors of HTTP are definite, and not those that mean a timeout', () => {
  for (const [outcome, codes] of Object.entries({ ok: [200, 299], fail: [400, 498], info: [300, 399, 408, 499, 500] }))
    expect(codes.filter((code) => parseOutcome(code) !== outcome)).toEqual([]);
});

test('a swap writes its new value, however many values are looked up', () => {
  const written = createWrittenValueSet([operation({ f: 'cas', value: [1, 20] }), operation({ f: 'put', value: 2 })]);
  expect([...Array(30).keys()].filter(written.has)).toEqual([2, 20]);
});
