/** If a violation may be due to a wrong assumption about the file, the verdict names that assumption. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkFiles } from '../../../checker/files/check-files.ts';
import { checkHistory } from '../../../checker/files/check-history.ts';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { createRandom } from '../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { parseLooseJson } from '../../../trial/imported/loose-json.ts';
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

test.each<[string, string, string, unknown]>([
  ['a register', TIMED(ednHistory(['read', 'nil', '100'], ['cas', '[100 90]', '[100 90]'])), '--initial 100', 100],
  ['a text', TIMED(ednHistory(['read', 'nil', '"a b"'], ['write', '1', '1'])), `--initial '"a b"'`, 'a b'],
  [
    'each key',
    TIMED(
      ednHistory(
        ['read', '["a" nil]', '["a" 130]'],
        ['read', '["b" nil]', '["b" 97]'],
        ['write', '["a" 1]', '["a" 1]'],
      ),
    ),
    `--initial '{"a":130,"b":97}'`,
    { a: 130, b: 97 },
  ],
  [
    'a register of transactions',
    TIMED(
      ednHistory(
        ['txn', '[[:r "x" nil] [:r "y" nil]]', '[[:r "x" 0] [:r "y" 10]]'],
        ['txn', '[[:w "x" 3]]', '[[:w "x" 3]]'],
      ),
    ),
    `--initial '{"x":0,"y":10}'`,
    { x: 0, y: 10 },
  ],
  ['a counter', TIMED(ednHistory(['read', 'nil', '5'], ['inc', '1', '1'], ['read', 'nil', '6'])), '--initial 5', 5],
])('suggests a possible initial value for %s, and the flag that sets it', async (_what, text, flag, initial) => {
  const { outcome, reasons } = await checkText(text);
  expect(outcome).toBe('violation');
  expect(reasons[0]).toMatch(/^a violation only if /);
  expect(reasons[0]?.endsWith(flag)).toBe(true);
  expect((await checkText(text, { initial: initial as never })).outcome).toBe('pass');
});

test('a violation that holds for any initial value is reported without a caveat', async () => {
  const stale = ednHistory(['write', '1', '1'], ['write', '2', '2'], ['read', 'nil', '1']);
  expect(await checkText(TIMED(stale))).toMatchObject({ outcome: 'violation', reasons: [] });
});

test('keeps the verdict, and notes the fault that remains when an initial value explains the first read', async () => {
  const history = ednHistory(
    ['read', 'nil', '0'],
    ['write', '2', '2'],
    ['write', '4', '4'],
    ['read', 'nil', '2'],
    ['write', '0', '0'],
  );
  expect(await checkText(TIMED(history))).toMatchObject({
    outcome: 'violation',
    shapes: ['from-the-future'],
    reasons: [expect.stringMatching(/\(Stale read, .+\) remains even with --initial 0$/)],
  });
});

test('a transaction that reads a later write gets a note that is true of each key', async () => {
  const history = ednHistory(
    ['txn', '[[:r "b" nil] [:w "a" 7]]', '[[:r "b" 5] [:w "a" 7]]'],
    ['txn', '[[:r "a" nil] [:w "b" 5]]', '[[:r "a" nil] [:w "b" 5]]'],
  );
  expect((await checkText(TIMED(history))).reasons[0]).toMatch(/\(Stale read, .+ --initial '{"b":5}'$/);
});

/**
 * Overlapping reads and writes of registers that began with these values. A flawed store answers one late read with an
 * old value.
 */
function registerHistory(draw: (limit: number) => number, first: Json[], form: string, isFlawed: boolean): Operation[] {
  const held = [...first];
  const steps = Array.from({ length: 3 + draw(8) }, (_, at) => {
    const key = draw(first.length);
    const isRead = draw(3) > 0;
    // Transactions need values of their own. Other writes may store the initial value again.
    if (!isRead) held[key] = form === 'txn' ? 10 + at : draw(4);
    return { key, isRead, value: held[key] ?? null, from: 10 * at - draw(15), to: 10 * at + 1 + draw(15) };
  });
  if (isFlawed)
    for (const [at, value] of [50, 51, 50].entries())
      steps.push({ key: 0, isRead: at === 2, value, from: 200 + 10 * at, to: 201 + 10 * at });
  steps.sort((a, b) => a.from - b.from);
  return steps.map(({ key, isRead, value, from, to }, index): Operation => {
    const name = first.length === 1 && form === 'register' ? null : `k${key}`;
    const [read, write] = form === 'kv' ? ['get', 'put'] : ['read', 'write'];
    const step = [isRead ? 'r' : 'w', name, value];
    const call =
      form === 'txn'
        ? { f: 'txn', key: null, value: [isRead ? ['r', name, null] : step], result: [step] }
        : { f: isRead ? read : write, key: name, value: isRead ? null : value, result: isRead ? value : null };
    const times = { invokedAt: 100 + from, completedAt: 100 + to };
    return { index, process: index, outcome: 'ok', error: null, node: null, ...times, ...call };
  });
}

test.each(['register', 'kv', 'txn'])('the printed --initial does what its note says: %s', async (form) => {
  let notes = 0;
  for (let seed = 1; seed <= Number(process.env.INITIAL_HISTORIES ?? 25); seed++) {
    const draw = createRandom(seed);
    const isShared = draw(2) === 0;
    const isFlawed = draw(2) === 0;
    const first = Array.from({ length: 1 + draw(3) }, () => (isShared ? 0 : ([null, 0, 1, 'a b'][draw(4)] ?? null)));
    const operations = registerHistory(draw, first, form, isFlawed);
    const history = { operations, format: 'ndjson', initialUnknown: false, notes: [], lineOf: () => null };
    const { verdict } = await checkHistory('a file', history, {});
    const [, said, flag] = /(only if|remains even).*--initial '?(.*?)'?$/.exec(verdict?.reasons[0] ?? '') ?? [];
    if (flag === undefined) {
      expect({ seed, isViolation: verdict?.outcome === 'violation' }).toEqual({ seed, isViolation: isFlawed });
      continue;
    }
    notes++;
    const again = await checkHistory('a file', history, { initial: parseLooseJson(flag) ?? null });
    expect({ seed, said, valid: again.valid }).toEqual({
      seed,
      said: isFlawed ? 'remains even' : 'only if',
      valid: !isFlawed,
    });
    if (isShared) expect({ seed, flag }).toEqual({ seed, flag: '0' });
    expect(verdict?.anomalies).toEqual((await judge(operations)).anomalies);
  }
  expect(notes).toBeGreaterThan(10);
});

test('elements that were never added may be left over from an earlier test', async () => {
  const set = ednHistory(['add', '1', '1'], ['read', 'nil', '[1 2]']);
  expect((await checkText(set)).reasons[0]).toBe(
    "a violation only if the set did not hold 2 before the test; if it did, pass --initial '[2]'",
  );
  const lost = ednHistory(['read', 'nil', '[2]'], ['add', '1', '1'], ['read', 'nil', '[2]']);
  expect(await checkText(lost)).toMatchObject({
    reasons: [expect.stringMatching(/remains even with --initial '\[2\]'$/)],
  });
  const queue = ednHistory(['enqueue', '1', '1'], ['dequeue', 'nil', '7'], ['dequeue', 'nil', '1']);
  expect((await checkText(queue)).reasons[0]).toContain('the queue did not hold 7 before the test');
});

test('points out a number read as a string, and an unordered queue', async () => {
  const text = await checkText(TIMED(ednHistory(['write', '41', '41'], ['read', 'nil', '"41"'])));
  expect(text.reasons[0]).toContain('it was written as a number and read as a text');
  const queue = ednHistory(
    ['enqueue', '1', '1'],
    ['enqueue', '2', '2'],
    ['dequeue', 'nil', '2'],
    ['dequeue', 'nil', '1'],
  );
  expect((await checkText(queue)).reasons[0]).toContain('--model unordered-queue');
  expect((await checkText(queue, { model: 'unordered-queue' })).outcome).toBe('pass');
  const twice = ednHistory(['enqueue', '1', '1'], ['dequeue', 'nil', '1'], ['dequeue', 'nil', '1']);
  expect(await checkText(twice, { model: 'unordered-queue' })).toMatchObject({ outcome: 'violation' });
});
