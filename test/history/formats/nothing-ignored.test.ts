/** Nothing in a file is silently ignored: it is read, rejected with its line number, or mentioned in a note. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { OperationColumns } from '../../../history/columns.ts';
import { checkProcessesAreSequential } from '../../../history/formats/builder/sequential-processes.ts';
import { writeJepsenEdn } from '../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../history/formats/writers/ndjson.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { operation, readText } from './text.ts';

const WRITE = '{"process":0,"f":"write","value":1,"outcome":"ok","invokedAt":0,"completedAt":1}\n';

test.each([
  [
    'a field by another name',
    '{"process":2,"f":"read","result":99,"outcom":"ok","invokedAt":1,"completedAt":4}',
    /^line 2: an unknown field "outcom"; expected only index, process, f, key, value, outcome, result, error, /,
  ],
  [
    'an event, which is half an operation,',
    '{"process":2,"type":"invoke","f":"read","time":1}',
    /^line 2: an event among whole operations; expected one or the other$/,
  ],
  [
    'a field that is null by another name',
    '{"process":2,"f":"read","__proto__":null,"outcome":"info","invokedAt":1}',
    /^line 2: an unknown field "__proto__"; /,
  ],
  [
    'an end without an outcome',
    '{"process":1,"f":"read","invokedAt":2,"completedAt":3}',
    /^line 2: there is a "completedAt" and no "outcome"; expected "ok", "fail" or "info" as "outcome"$/,
  ],
  [
    'an answer without an outcome',
    '{"process":1,"f":"read","result":5,"invokedAt":2}',
    /^line 2: there is a "result" and no "outcome"; /,
  ],
  [
    'what was read as a value',
    '{"process":1,"f":"read","value":5,"outcome":"ok","invokedAt":2,"completedAt":3}',
    /^line 2: a "read" that is ok has the "value" 5 and no "result"; expected the returned value as "result"$/,
  ],
])('NDJSON rejects %s with its line number', async (_what, line, message) => {
  await expect(readText(WRITE + line)).rejects.toThrow(message);
});

test.each([
  ['{"process":1,"f":"write","value":2,"outcome":"fail","outcome":"ok","invokedAt":2,"completedAt":3}', 'outcome'],
  ['{"process":1,"f":"write","value":[{"a":1},{"a":1,"b:":"\\":","\\u0061":2}],"invokedAt":2}', 'a'],
  ['{"process":1,"f" :"write","value":{"":{"f":1},"f":2, "" : 3},"invokedAt":2}', ''],
])('NDJSON rejects a duplicate field name: %s', async (line, name) => {
  await expect(readText(WRITE + line)).rejects.toThrow(
    `line 2: "${name}" appears twice in an object; expected it once`,
  );
});

test('a field name may recur in other objects and inside strings', async () => {
  const line =
    '{"process":1,"f":"write","value":{"f":{"f":1},"a":[{"f":"\\"f\\":","f ":1}]},"invokedAt":2,"error":"n1:8080 \\"f\\":1"}';
  expect((await readText(WRITE + line)).operations[1]?.value).toEqual({ f: { f: 1 }, a: [{ f: '"f":', 'f ': 1 }] });
});

test.each([
  ['{:type :ok, :process 0, :f :write, :value 1, :type :fail}', '"type" appears twice in an object'],
  ['{:type :ok, :process 0, :f :write, :value nil, :value 1}', '"value" appears twice in an object'],
  ['{:type :ok, :process 0, :f :write, :value {:a 1, :b 2, :a 3}}', '":a" appears twice in an object'],
  ['{:type :ok, :process 0, :f :write, :value {1 1, 1.0 2}}', '"1" appears twice in an object'],
])('EDN refuses a key that appears twice, as Clojure does: %s', async (event, message) => {
  await expect(readText(`{:type :invoke, :process 0, :f :write, :value 1}\n${event}`)).rejects.toThrow(
    `line 2: ${message}`,
  );
});

test('in NDJSON an open operation needs no outcome, and a missing result gets a note', async () => {
  const began = '{"process":1,"f":"write","value":2,"invokedAt":2}';
  const untold = '{"process":2,"f":"read","outcome":"ok","invokedAt":2,"completedAt":3}';
  const { operations, notes } = await readText(`${WRITE}${began}\n${untold}`);
  expect(operations.map(({ outcome, result }) => [outcome, result])).toEqual([
    ['ok', null],
    ['info', null],
    ['ok', null],
  ]);
  expect(notes).toEqual([
    'operations with no "result" that says what was found, taken as null: 1, the first on line 3',
  ]);
});

test('NDJSON rejects overlapping operations of one process, in any line order', async () => {
  const first = '{"process":0,"f":"write","value":1,"outcome":"ok","invokedAt":0,"completedAt":10}\n';
  const second = '{"process":0,"f":"write","value":2,"outcome":"ok","invokedAt":2,"completedAt":13}\n';
  const other = '{"process":1,"f":"write","value":3,"outcome":"ok","invokedAt":1,"completedAt":30}\n';
  await expect(readText(first + other + second)).rejects.toThrow(
    'line 3: process 0 invokes "write" at 2 while its "write" of line 1 is open until 10; expected one operation at a time per process',
  );
  await expect(readText(second + other + first)).rejects.toThrow('line 1: process 0 invokes "write" at 2 while');
  expect((await readText(first + other)).notes).toEqual([]);
});

test('a process that continues after an unknown outcome gets a note, with or without an end time', async () => {
  const gaveUp = (end: string): string => `{"process":0,"f":"write","value":1,"outcome":"info","invokedAt":0${end}}\n`;
  const next = '{"process":0,"f":"write","value":2,"outcome":"ok","invokedAt":4,"completedAt":9}\n';
  for (const end of ['', ',"completedAt":null', ',"completedAt":4'])
    expect((await readText(gaveUp(end) + next)).notes).toEqual([
      'operations that a process invoked after an unknown outcome, which retires it: 1',
    ]);
  await expect(readText(gaveUp(',"completedAt":5') + next)).rejects.toThrow('line 2: process 0 invokes');
});

test('two operations of one process overlap exactly if they share more than an instant, in either order', async () => {
  const drawn = fc.record({ process: fc.nat(2), invokedAt: fc.nat(12), length: fc.option(fc.nat(4)) });
  const seen = { overlap: 0, none: 0 };
  await fc.assert(
    fc.property(fc.array(drawn, { maxLength: 7 }), (list) => {
      const operations = list.map(({ process, invokedAt, length }, index) =>
        operation({ index, process, invokedAt, completedAt: length === null ? null : invokedAt + length }),
      );
      const { overlap } = checkProcessesAreSequential(OperationColumns.of(operations));
      const expected = operations.some((a) => operations.some((b) => a !== b && shareTime(a, b)));
      expect(overlap !== null).toBe(expected);
      if (overlap === null) seen.none++;
      else {
        seen.overlap++;
        const earlier = operations[overlap.earlier] as Operation;
        const later = operations[overlap.later] as Operation;
        expect(shareTime(earlier, later)).toBe(true);
        expect(earlier.invokedAt).toBeLessThanOrEqual(later.invokedAt);
      }
    }),
    { numRuns: 1000 },
  );
  expect(Math.min(seen.overlap, seen.none)).toBeGreaterThan(100);
});

function shareTime(a: Operation, b: Operation): boolean {
  const endOfA = a.completedAt ?? a.invokedAt;
  const endOfB = b.completedAt ?? b.invokedAt;
  if (a.process !== b.process) return false;
  if (a.invokedAt === b.invokedAt) return endOfA > a.invokedAt && endOfB > b.invokedAt;
  return a.invokedAt < endOfB && b.invokedAt < endOfA;
}

/** Lines of a history.txt as they appear in a log, with the prefixes of various logging frameworks. */
const PREFIXES = [
  'INFO  jepsen.util - ',
  '2024-01-02 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ',
  'INFO [2024-01-02 10:00:00,123] jepsen worker 0 - jepsen.util ',
];
const READ_1 = ['0\t:invoke\t:write\t1', '0\t:ok\t:write\t1', '1\t:invoke\t:read\tnil'];

test.each([
  '1\t:okk\t:read\t7',
  '1\tok\t:read\t7',
  '1\t:ok\tread\t7',
  '1\t:ok\t:read',
  '1\t:ok\t:read\t',
  '1\t:ok',
  '1\t:o',
  '1\t:',
  'one\t:ok\t:read\t',
  '3\t:invoke\t:write',
  ':client\t:okk\t:read\t7',
])('the malformed event %j is reported with its line number, in both a log and a history.txt', async (spoilt) => {
  const line = 4;
  await expect(readText([...READ_1, spoilt].join('\n'))).rejects.toThrow(`line ${line}: `);
  for (const prefix of PREFIXES) {
    const text = [...READ_1, spoilt].map((event) => `${prefix}${event}`).join('\n');
    await expect(readText(text)).rejects.toThrow(`line ${line}: `);
  }
});

test('a jepsen.util event is recognised with spaces instead of tabs', async () => {
  const log = (last: string): string => [...READ_1, last].map((event) => `INFO  jepsen.util - ${event}\n`).join('');
  await expect(readText(log('1 :okk :read 7'))).rejects.toThrow('line 4: ');
  await expect(readText(log('1'))).rejects.toThrow('line 4: ');
  expect((await readText(log('1 :ok :read 7'))).operations[1]?.result).toBe(7);
});

test('other log lines are skipped', async () => {
  const other = [
    'WARN  jepsen.core - Process 3 indeterminate :timed-out',
    '2024-01-02 10:00:00,123{GMT}\tINFO\t[jepsen node n1] jepsen.db: Waiting for :ok, 3 times',
    '\tat clojure.core$apply.invoke(core.clj:624)',
    'INFO  jepsen.core - {:valid? true, :count 5, :ok-count 3 :info 2}',
    'java.net.ConnectException: Connection refused 10.0.0.1:8080',
    '12\tfiles copied',
  ];
  const { operations } = await readText(
    [...READ_1, ...other, '1\t:ok\t:read\t1'].map((line) => `INFO ${line}`).join('\n'),
  );
  expect(operations.map(({ outcome, result }) => [outcome, result])).toEqual([
    ['ok', null],
    ['ok', 1],
  ]);
});

/**
 * An operation as events of EDN, of Porcupine's files, or of a log, invoked with one value and completed with another.
 */
const asEvents = (f: string, asked: string, answered: string, type = 'ok'): string =>
  `{:type :invoke, :f :${f}, :value ${asked}, :process 0}\n{:type :${type}, :f :${f}, :value ${answered}, :process 0}\n`;
const asKeyed = (...given: Parameters<typeof asEvents>): string =>
  asEvents(...given).replaceAll(':process', ':key 1 :process');
const asLines = (f: string, asked: string, answered: string, type = 'ok'): string =>
  `0\t:invoke\t:${f}\t${asked}\n0\t:${type}\t:${f}\t${answered}\n`;
const EVENT_FORMATS = [asEvents, asKeyed, asLines];

test.each([
  ['write', '1', '9'],
  ['write', '1', 'true'],
  ['write', '{:a 1}', '{:a 2}'],
  ['cas', '[1 2]', '[1 3]'],
  ['cas', '[1 2]', '3'],
  ['cas', '[1 2]', '[2 1]'],
  ['cas', '[[1 2] [3 4]]', '[1 2 3]'],
])('an ok %s of %s completed with %s is rejected with its line number', async (f, asked, answered) => {
  for (const written of EVENT_FORMATS)
    await expect(readText(written(f, asked, answered))).rejects.toThrow(
      new RegExp(`^line 2: :ok of :${f} .* expected that value`),
    );
});

test.each([
  ['write', '1', '1.0'],
  ['write', '{:a 1, :b 2}', '{:b 2, :a 1}'],
  ['cas', '[1 2]', '2'],
  ['cas', '[1 2]', '1'],
  ['cas', '[1 2]', 'true'],
  ['cas', '[[1 2] [3 4]]', '[3 4]'],
  ['read', '3', '4'],
  ['append', '"a"', '"ba"'],
  ['txn', '[[:append 1 2] [:r 1 nil]]', '[[:append 1 2] [:r 1 [2]]]'],
])('an ok %s of %s may be completed with %s', async (f, asked, answered) => {
  for (const written of EVENT_FORMATS)
    expect((await readText(written(f, asked, answered))).notes.join()).not.toContain('completed');
});

const readOneOperation = (f: string, value: Json, result: Json, outcome: 'ok' | 'info' = 'ok') =>
  readText([...writeNdjson([operation({ f, value, result, outcome })])].join(''));

test.each<[string, Json, Json]>([
  ['write', 1, 5],
  ['write', 1, false],
  ['write', [1, 2], [1, 3]],
  ['cas', [null, 2], 7],
  ['cas', [1, 2], 'yes'],
  ['txn', [['w', 'x', 1]], [['w', 'x', 2]]],
  ['txn', [['w', 'x', 1]], [['r', 'x', 9]]],
])('NDJSON rejects an ok %s of %j whose result is %j, with its line number', async (f, value, result) => {
  await expect(readOneOperation(f, value, result)).rejects.toThrow(
    /^line 1: a "\w+" that is ok has the "value" .* and the "res/,
  );
  expect((await readOneOperation(f, value, result, 'info')).operations).toHaveLength(1);
});

test.each<[string, Json, Json]>([
  ['write', 1, null],
  ['write', 1, true],
  ['write', { a: 1, b: 2 }, { b: 2, a: 1 }],
  ['cas', [1, 2], true],
  ['cas', [1, 2], false],
  ['cas', [1, 2], 1],
  ['add', 1, true],
  ['add', 1, [1, false]],
  ['append', 'a', 'ba'],
  ['txn', [['r', 'x', null]], [['r', 'x', 9]]],
  ['txn', [['put', 'x', 1]], [null]],
])('NDJSON reads an ok %s of %j whose result is %j, without a note', async (f, value, result) => {
  expect((await readOneOperation(f, value, result)).notes).toEqual([]);
});

test('NDJSON notes a mix of operations with and without keys, except for transactions', async () => {
  const keyed = operation({ key: 'x' });
  const bare = operation({ index: 1, process: 1 });
  const notes = async (...operations: Operation[]) => (await readText([...writeNdjson(operations)].join(''))).notes;
  expect(await notes(keyed, bare)).toEqual([
    'operations with no key, unlike others, taken to act on one separate object: 1, the first on line 2',
  ]);
  expect(await notes(bare, operation({ index: 2, process: 2 }))).toEqual([]);
  expect(await notes(keyed, { ...bare, f: 'txn', value: [], result: [] })).toEqual([]);
});

test.each(['fail', 'info'])('a write that is %s may carry any value', async (type) => {
  for (const written of EVENT_FORMATS)
    expect((await readText(written('write', '1', '9', type))).operations).toHaveLength(1);
});

test('a put that returned a different value keeps both', async () => {
  for (const written of EVENT_FORMATS)
    expect((await readText(written('put', '1', '9'))).operations).toMatchObject([{ value: 1, result: 9 }]);
});

test('tuple values are compared without their keys, however late they are detected as tuples', async () => {
  const provesTuples = asEvents('read', '[7 nil]', '[7 nil]');
  const swapped = asEvents('cas', '[7 [1 2]]', '[7 2]');
  expect((await readText(swapped + provesTuples)).operations[0]).toMatchObject({ key: '7', value: [1, 2], result: 2 });
  await expect(readText(asEvents('cas', '[7 [1 2]]', '[7 3]') + provesTuples)).rejects.toThrow('line 2: :ok of :cas 3');
  await expect(readText(provesTuples + asEvents('write', '[7 1]', '[7 9]'))).rejects.toThrow('line 4: :ok of :write 9');
  await expect(readText(provesTuples + asEvents('write', '[7 1]', '[8 1]'))).rejects.toThrow(
    'line 4: :ok of :write [8,1]',
  );
  // Pairs of pairs are ambiguous; read as tuples, they agree.
  const ambiguous = asEvents('cas', '[[1 2] [3 4]]', '[[1 2] 4]');
  await expect(readText(ambiguous)).rejects.toThrow(/^line 2: .* unless values are \[key value\] tuples: --tuples$/);
  expect((await readText(ambiguous, { tuples: true })).operations[0]).toMatchObject({
    key: '[1,2]',
    value: [3, 4],
    result: 4,
  });
});

test('our own EDN follows the same rules: completions match invocations, and a process has one operation at a time', async () => {
  const written = [
    operation({ f: 'write', value: 1, key: 'x' }),
    operation({ index: 1, process: 1, f: 'cas', value: [1, 2], result: 7, key: 'x' }),
  ];
  const text = [...writeJepsenEdn(written)].join('');
  expect((await readText(text)).operations).toEqual(written);
  await expect(
    readText(
      text.replace(
        ':type :ok, :process 0, :f :write, :value ["x" 1]',
        ':type :ok, :process 0, :f :write, :value ["x" 2]',
      ),
    ),
  ).rejects.toThrow(
    'line 3: :ok of :write 2, whose invocation of process 0 has the value 1; expected that value again',
  );
  await expect(readText(text.replace(':ordeal/key "x"}', ':ordeal/key "x", :ordeal/process 1}'))).rejects.toThrow(
    'process 1 invokes "cas" at 0 while its "write" of line 1 is open until 5; expected one operation at a time',
  );
});

test('an ok read without a value in EDN gets a note', async () => {
  const text = '{:type :invoke, :f :read, :process 0}\n{:type :ok, :f :read, :process 0}';
  expect((await readText(text)).notes).toContain(
    'operations with no :value that says what was found, taken as nil: 1, the first on line 2',
  );
});

test.each(['-0', '-0N', '-0M', '-0.00M', '0e-400M'])(
  '%s is 0, as only a double has a signed zero in Clojure',
  async (zero) => {
    const { operations } = await readText(`{:type :invoke, :process 0, :f :write, :value ${zero}}`);
    expect(operations[0]?.value).toBe(0);
  },
);

test('every double survives a round trip through both export formats', async () => {
  const halfWay = fc.nat({ max: 2 ** 50 }).map((n) => 2 ** 47 + n / 8);
  const doubles = fc.array(fc.oneof(fc.double({ noNaN: true, noDefaultInfinity: true }), halfWay), { minLength: 1 });
  await fc.assert(
    fc.property(doubles, async (value) => {
      const written = [operation({ f: 'write', value })];
      for (const write of [writeNdjson, writeJepsenEdn])
        expect((await readText([...write(written)].join(''))).operations).toStrictEqual(written);
    }),
    { numRuns: 300 },
  );
});

test('-0 keeps its sign in both exports, and is equal to 0', async () => {
  const written = [
    operation({ f: 'write', value: -0 }),
    operation({ index: 1, process: 1, invokedAt: 6, completedAt: 7, result: 0 }),
    operation({ index: 2, process: 2, f: 'write', value: [{ a: -0 }, -0.5, 0], outcome: 'fail' }),
  ];
  expect((await judge(written)).outcome).toBe('pass');
  for (const write of [writeNdjson, writeJepsenEdn]) {
    const { operations } = await readText([...write(written)].join(''));
    expect(operations).toStrictEqual(written);
    expect(operations[0]?.value).toBe(-0);
  }
});

test('a key that occurs in two tables is refused, unless the table is said to mean nothing', async () => {
  const csv = (table: string) =>
    `table,process,f,key,value,start,end\nusers,0,write,x,1,0,1\n${table},0,write,x,2,2,3\n`;
  await expect(readText(csv('orders'))).rejects.toThrow('key "x" has the "table" "users", and also "orders"');
  expect((await readText(csv('orders'), { columns: 'ignore=table' })).operations).toHaveLength(2);
  expect((await readText(csv('users'))).operations).toHaveLength(2);
  const transactions = ['users', 'orders'].map((table, at) =>
    JSON.stringify({ meta: { table }, process: 0, f: 'txn', value: [['w', 'x', at]], start: at, end: at + 0.5 }),
  );
  await expect(readText(transactions.join('\n'))).rejects.toThrow('key "x" has the "meta.table"');
});
