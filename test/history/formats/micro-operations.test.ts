/** Lists of micro-operations are transactions, whatever their operations are called. */

import { expect, test } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { TAKEN_AS_TXN_NOTE } from '../../../history/conventions/call-rewriter.ts';
import { TUPLES_NOTE } from '../../../history/formats/dialect/dialect.ts';
import { ednHistory } from '../edn-history.ts';
import { readText } from './text.ts';

const TRANSACTIONS_NOTE = expect.stringContaining(TAKEN_AS_TXN_NOTE);

/** As Jepsen's long-fork test prints it. */
const LONG_FORK = [
  '{:process 0, :type :invoke, :f :write, :value [[:w 3 1]]}',
  '{:process 0, :type :ok, :f :write, :value [[:w 3 1]]}',
  '{:process 1, :type :invoke, :f :read, :value [[:r 3 nil] [:r 4 nil]]}',
  '{:process 1, :type :ok, :f :read, :value [[:r 3 1] [:r 4 nil]]}',
].join('\n');

test('reads and writes of micro-operations are judged as transactions', async () => {
  const { operations, notes } = await readText(LONG_FORK);
  expect(operations.map(({ f, value, result }) => [f, value, result])).toEqual([
    ['txn', [[':w', 3, 1]], null],
    [
      'txn',
      [
        [':r', 3, null],
        [':r', 4, null],
      ],
      [
        [':r', 3, 1],
        [':r', 4, null],
      ],
    ],
  ]);
  expect(notes).toContainEqual(TRANSACTIONS_NOTE);
  expect(await judge(operations)).toMatchObject({ outcome: 'pass', model: 'rw-register' });
  const stale = await readText(LONG_FORK.replace('[:r 3 1]', '[:r 3 nil]'));
  expect(await judge(stale.operations)).toMatchObject({ outcome: 'violation', model: 'rw-register' });
});

test.each([
  [
    'a pair of steps is not a tuple',
    ednHistory(['write', '[[:w 0 3] [:w 1 3]]', '[[:w 0 3] [:w 1 3]]']),
    TRANSACTIONS_NOTE,
  ],
  ['one that read and wrote', ednHistory(['write', '[[:r 0 nil] [:w 0 3]]', '[[:r 0 5] [:w 0 3]]']), TRANSACTIONS_NOTE],
  ['appending', ednHistory(['add', '[[:append 0 3]]', '[[:append 0 3]]']), TRANSACTIONS_NOTE],
])('transactions: %s', async (_what, text, note) => {
  const { operations, notes } = await readText(text);
  expect(operations.map(({ f, key }) => [f, key])).toEqual([['txn', null]]);
  expect(notes.filter((told) => !told.startsWith('the file has no times'))).toEqual([note]);
});

test('micro-operations inside keyed tuples are transactions too', async () => {
  const { operations, notes } = await readText(
    ednHistory(
      ['write', '[1 [[:w 0 3] [:w 1 3]]]', '[1 [[:w 0 3] [:w 1 3]]]'],
      ['read', '[2 [[:r 0 nil]]]', '[2 [[:r 0 7]]]'],
    ),
  );
  expect(operations.map(({ f, key, value, result }) => ({ f, key, value, result }))).toEqual([
    {
      f: 'txn',
      key: '1',
      value: [
        [':w', 0, 3],
        [':w', 1, 3],
      ],
      result: null,
    },
    { f: 'txn', key: '2', value: [[':r', 0, null]], result: [[':r', 0, 7]] },
  ]);
  expect(notes).toEqual(expect.arrayContaining([TUPLES_NOTE, TRANSACTIONS_NOTE]));
});

test.each([
  ['lists of something else', ednHistory(['write', '[[:x 0 3]]', '[[:x 0 3]]'])],
  ['empty lists', ednHistory(['write', '[]', '[]'], ['read', '[]', '[]'])],
])('operations keep their names if %s', async (_what, text) => {
  const { operations, notes } = await readText(text);
  expect(operations[0]?.f).toBe('write');
  expect(notes).not.toContainEqual(TRANSACTIONS_NOTE);
});

test('the value of a failed completion is ignored', async () => {
  const failed = LONG_FORK.replace(':ok, :f :write, :value [[:w 3 1]]', ':info, :f :write, :value :timeout');
  const { operations } = await readText(failed);
  expect(operations.map(({ f }) => f)).toEqual(['txn', 'txn']);
});

test.each([
  ['another value written', 'txn', '[[:w 3 1]]', '[[:w 3 2]]'],
  ['another kind', 'txn', '[[:w 3 1]]', '[[:r 3 9]]'],
  ['another key', 'txn', '[[:r 3 nil]]', '[[:r 4 9]]'],
  ['a missing step', 'txn', '[[:r 3 nil] [:w 3 1]]', '[[:r 3 1]]'],
  ['another value appended', 'txn', '[[:append 3 1]]', '[[:append 3 2]]'],
  ['another value put', 'txn', '[[:put "x" 1]]', '[[:put "x" 2]]'],
  ['another value written, by another name', 'write', '[[:w 3 1]]', '[[:w 3 2]]'],
  ['another value written, of a read', 'read', '[[:r 3 nil] [:w 3 1]]', '[[:r 3 4] [:w 3 2]]'],
  ['another value written, behind a key', 'txn', '[7 [[:w 3 1]]]', '[7 [[:w 3 2]]]'],
  ['another value written, behind a key, by another name', 'read', '[7 [[:w 3 1]]]', '[7 [[:w 3 2]]]'],
])('an ok transaction with %s is rejected with its line number', async (_what, f, asked, answered) => {
  await expect(readText(ednHistory([f, asked, answered]))).rejects.toThrow(
    /^line 2: :ok of :\w+ .* expected the same steps again, with the values read filled in$/,
  );
});

test.each([
  ['what was read', '[[:r 3 nil] [:w 3 1]]', '[[:r 3 4] [:w 3 1]]'],
  ['a read without a result slot', '[[:r 3] [:w 3 1]]', '[[:r 3 4] [:w 3 1]]'],
  ['nothing of what it wrote', '[[:w 3 1]]', '[[:w 3 nil]]'],
  ['answers alone', '[[:put "x" 1] [:get "x"]]', '[nil 1]'],
])('a transaction may return %s', async (_what, asked, answered) => {
  expect((await readText(ednHistory(['txn', asked, answered]))).operations).toHaveLength(1);
});
