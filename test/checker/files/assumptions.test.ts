/** A violation names what it assumes about the file, and an excerpt assumes nothing about its start. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkFiles } from '../../../checker/files/check-files.ts';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { ednHistory } from '../../history/edn-history.ts';
import { scratchDirectory } from '../../history/scratch.ts';

async function checkText(text: string, options: FileCheckOptions = {}) {
  const path = join(scratchDirectory(), 'history.edn');
  writeFileSync(path, text);
  for await (const { outcome, verdict, error } of checkFiles([path], options))
    return { outcome, reasons: verdict?.reasons ?? [], shapes: verdict?.anomalies.map(({ shape }) => shape), error };
  throw new Error('no file was checked');
}

const TIMED = (text: string): string => {
  let time = 0;
  return text.slice(1, -1).replaceAll('{', () => `{:time ${++time}, `);
};

const read = (value: string): [string, string, string] => ['read', 'nil', value];
const update = (f: string, value: string): [string, string, string] => [f, value, value];
const OUT_OF_ORDER = ednHistory(update('enqueue', '1'), update('enqueue', '2'), ['dequeue', 'nil', '2']);

test.each<[string, string, FileCheckOptions]>([
  ['--initial 100', ednHistory(read('100'), update('cas', '[100 90]')), { initial: 100 }],
  [`--initial '"a b"'`, ednHistory(read('"a b"'), update('write', '1')), { initial: 'a b' }],
  ['--initial 7', ednHistory(['txn', '[[:r "x" nil]]', '[[:r "x" 7]]'], update('txn', '[[:w "x" 3]]')), { initial: 7 }],
  ['--initial', ednHistory(read('5'), update('inc', '1'), read('6')), { initial: 5 }],
  ['--initial', ednHistory(update('add', '1'), read('[1 2]')), { initial: [2] }],
  ['--nil-reads any', ednHistory(update('write', '1'), read('nil'), read('1')), { nilReads: 'any' }],
  ['--model unordered-queue', OUT_OF_ORDER, { model: 'unordered-queue' }],
])('a violation names %s, which may explain it', async (flag, text, options) => {
  const { outcome, reasons } = await checkText(TIMED(text));
  expect({ outcome, reasons: reasons.join() }).toEqual({
    outcome: 'violation',
    reasons: expect.stringContaining(flag),
  });
  expect((await checkText(TIMED(text), options)).outcome).toBe('pass');
});

test('a violation has no note if the user has settled the matter, or no flag bears on it', async () => {
  const stale = ednHistory(update('write', '1'), update('write', '2'), read('1'));
  expect(await checkText(TIMED(stale))).toMatchObject({ outcome: 'violation', reasons: [] });
  expect(await checkText(OUT_OF_ORDER, { model: 'queue' })).toMatchObject({ outcome: 'violation', reasons: [] });
});

test('points out a number that was read as a text', async () => {
  const { reasons } = await checkText(TIMED(ednHistory(update('write', '41'), read('"41"'))));
  expect(reasons[0]).toContain('41 was written as a number and read as a text');
});

test.each([
  ['pass', [read('0'), read('nil'), update('write', '1'), read('1')]],
  ['violation', [read('0'), update('write', '1'), read('0')]],
  ['violation', [update('write', '0'), read('0'), read('nil')]],
])("a file of Knossos' starts at 0 only if 0 is read before its write: %s", async (outcome, calls) => {
  expect((await checkText(ednHistory(...calls))).outcome).toBe(outcome);
});

test.each([
  ['pass', [update('write', '9'), read('9')]],
  ['violation', [update('write', '9'), read('8')]],
  ['unknown', [update('write', '9'), read('7')]],
])('the register of an excerpt starts with what its first read found: %s', async (outcome, calls) => {
  const text = `[{:process 5, :type :ok, :f :read, :value 8} ${ednHistory(...calls).slice(1)}`;
  expect((await checkText(TIMED(text))).outcome).toBe(outcome);
});

test.each([
  [0, 'violation'],
  [9104, 'unknown'],
])('completions from the index %i, with a value that none of them wrote, give %s', async (index, outcome) => {
  const text = `{:index ${index}, :process 1, :type :ok, :f :txn, :value [[:r 1 [1]] [:append 2 2]]}`;
  expect((await checkText(text)).outcome).toBe(outcome);
});

test('reads of maps alone choose no model', async () => {
  const rising = ednHistory(read('{0 3, 1 5}'), read('{0 4, 1 5}'));
  expect((await checkText(rising)).error).toContain('--model');
  expect((await checkText(rising, { model: 'bank' })).shapes).toEqual(['wrong-total']);
});
