import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readHistory } from '../../../../history/files/read-history.ts';
import { writeJepsenEdn } from '../../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../../history/formats/writers/ndjson.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import { seriesLength } from '../../../series-length.ts';
import { saneOperations } from '../../sane-operations.ts';

const stream = (text: string): Readable => Readable.from([Buffer.from(text)]);

/** Cuts text into pieces at arbitrary bytes, also within a character. */
function pieces(text: string, size: number): Readable {
  const bytes = Buffer.from(text);
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += size) parts.push(bytes.subarray(at, at + size));
  return Readable.from(parts);
}

const formats = [
  { name: 'ndjson', write: (operations: readonly Operation[]) => [...writeNdjson(operations)].join('') },
  { name: 'jepsen-edn', write: (operations: readonly Operation[]) => [...writeJepsenEdn(operations)].join('') },
];

for (const { name, write } of formats) {
  test(`${name} round-trips without loss`, async () => {
    await fc.assert(
      fc.property(saneOperations, async (operations) => {
        const read = await readHistory(stream(write(operations)), { format: name });
        expect(read.operations).toEqual(operations);
      }),
      { numRuns: seriesLength({ suite: 50, nightly: 300 }) },
    );
  });

  test(`${name} is recognised and read identically for any chunking, compressed or not`, async () => {
    await fc.assert(
      fc.property(saneOperations, fc.integer({ min: 1, max: 40 }), async (operations, size) => {
        fc.pre(operations.length > 0);
        const text = write(operations);
        const read = await readHistory(pieces(text, size));
        expect(read.format).toBe(name);
        expect(read.operations).toEqual(operations);
        const packed = await readHistory(Readable.from([gzipSync(text)]));
        expect(packed.operations).toEqual(operations);
      }),
      { numRuns: seriesLength({ suite: 15, nightly: 100 }) },
    );
  });
}

const micro = fc.oneof(
  fc.tuple(fc.constantFrom('r', ':r', 'read', ':read'), fc.constantFrom<Json>('x', 1, null), fc.constant(null)),
  fc.tuple(
    fc.constantFrom('w', ':w', ':write', 'put', ':append'),
    fc.constantFrom<Json>('x', 1),
    fc.constantFrom(1, -0),
  ),
  fc.tuple(fc.constant('get'), fc.constant('x')),
  fc.record({ f: fc.constantFrom('get', 'put', 'cas'), key: fc.constant('x'), value: fc.nat(2) }),
);
const answer = fc.constantFrom<Json>(null, true, false, 0, -0, 7, 'aborted', [], [1], [2, 1], [1, 1], [null], [-0]);

/** The operations that the models support, with all kinds of arguments and results. */
const known: fc.Arbitrary<Pick<Operation, 'f' | 'value' | 'result'>> = fc.oneof(
  fc
    .tuple(fc.array(micro, { maxLength: 2 }), fc.oneof(answer, fc.array(micro, { maxLength: 2 })), fc.nat(4))
    .map(([value, other, kind]) => {
      const found = value.map((step) => (Array.isArray(step) ? [step[0], step[1], step[2] ?? 5] : 5));
      const result: Json = kind === 0 ? found : kind === 1 ? value.map(() => 7) : other;
      return { f: 'txn', value: kind === 4 ? { steps: value } : value, result };
    }),
  fc.record({
    f: fc.constantFrom('dequeue', 'pop', 'peek', 'delete-min', 'cas', 'acquire', 'release', 'contains', 'add-and-get'),
    value: answer,
    result: answer,
  }),
  fc.record({
    f: fc.constantFrom('enqueue', 'add', 'remove', 'append', 'delete', 'inc'),
    value: answer,
    result: answer,
  }),
);
const ofSets = fc.oneof(
  fc.record({ f: fc.constantFrom('add', 'contains'), value: answer, result: answer }),
  fc.record({ f: fc.constant('read'), value: fc.constant(null), result: fc.array(answer, { maxLength: 4 }) }),
);

test('operations rewritten for other checkers survive a round trip', async () => {
  const callLists = fc.oneof(fc.array(known, { minLength: 25, maxLength: 25 }), fc.array(ofSets, { minLength: 25 }));
  await fc.assert(
    fc.property(saneOperations, callLists, async (sane, list) => {
      const operations = sane.map((o, at) => {
        const { f, value, result } = list[at % list.length] ?? o;
        return { ...o, f, value, result: o.completedAt === null ? null : result };
      });
      const text = [...writeJepsenEdn(operations)].join('');
      expect((await readHistory(stream(text), { format: 'jepsen-edn' })).operations).toEqual(operations);
    }),
    { numRuns: seriesLength({ suite: 80, nightly: 500 }) },
  );
});

/** An operation as other checkers see it: the invocation's value, and everything after the completion's type. */
const WRITTEN: readonly (readonly [string, Json, Json, string, string])[] = [
  [
    'txn',
    [
      [':r', 'x', null],
      [':w', 'y', 2],
    ],
    [
      [':r', 'x', 1],
      [':w', 'y', 2],
    ],
    '[[:r "x" nil] [:w "y" 2]]',
    ':ok [[:r "x" 1] [:w "y" 2]]',
  ],
  [
    'txn',
    [
      ['r', 'x', null],
      ['w', 'y', 2],
    ],
    [
      ['r', 'x', 1],
      ['w', 'y', 2],
    ],
    '[[:r "x" nil] [:w "y" 2]], :ordeal/value [["r" "x" nil] ["w" "y" 2]]',
    ':ok [[:r "x" 1] [:w "y" 2]], :ordeal/result [["r" "x" 1] ["w" "y" 2]]',
  ],
  [
    'txn',
    [
      [':append', 1, 2],
      [':r', 1, null],
    ],
    [
      [':append', 1, 2],
      [':r', 1, [2]],
    ],
    '[[:append 1 2] [:r 1 nil]]',
    ':ok [[:append 1 2] [:r 1 [2]]]',
  ],
  [
    'txn',
    [
      ['put', 'x', 1],
      ['get', 'y'],
    ],
    [null, 3],
    '[[:w "x" 1] [:r "y" nil]], :ordeal/value [["put" "x" 1] ["get" "y"]]',
    ':ok [[:w "x" 1] [:r "y" 3]], :ordeal/result [nil 3]',
  ],
  [
    'txn',
    [['cas', 'x', 1, 2]],
    'aborted',
    '[["cas" "x" 1 2]]',
    ':fail [["cas" "x" 1 2]], :ordeal/outcome :ok, :ordeal/result "aborted"',
  ],
  ['dequeue', null, 1, 'nil', ':ok 1'],
  ['pop', null, 1, 'nil', ':ok 1'],
  ['peek', null, 1, 'nil', ':ok 1'],
  ['top', null, 1, 'nil', ':ok 1'],
  ['delete-min', null, 1, 'nil', ':ok 1'],
  ['dequeue', null, null, 'nil', ':fail nil, :ordeal/outcome :ok'],
  ['cas', [1, 2], true, '[1 2]', ':ok [1 2], :ordeal/result true'],
  ['cas', [1, 2], false, '[1 2]', ':fail [1 2], :ordeal/outcome :ok, :ordeal/result false'],
  ['acquire', null, true, 'nil', ':ok nil, :ordeal/result true'],
  ['acquire', null, 12, 'nil', ':ok 12'],
  ['acquire', 'me', false, '"me"', ':fail "me", :ordeal/outcome :ok, :ordeal/result false'],
  ['release', null, false, 'nil', ':fail nil, :ordeal/outcome :ok, :ordeal/result false'],
  ['contains', 2, false, '2', ':ok false'],
  ['add', 2, false, '2', ':ok 2, :ordeal/result false'],
  ['remove', 2, true, '2', ':ok 2, :ordeal/result true'],
  ['add-and-get', 2, 5, '2', ':ok 5'],
  ['inc', null, null, 'nil', ':ok nil'],
  ['enqueue', 1, null, '1', ':ok 1'],
  ['get', null, 'ab', 'nil', ':ok "ab"'],
  ['append', 'b', 'ab', '"b"', ':ok "b", :ordeal/result "ab"'],
  ['delete', null, null, 'nil', ':ok nil'],
  ['read', null, null, 'nil', ':ok nil'],
];

function writeOperations(list: readonly Pick<Operation, 'f' | 'value' | 'result'>[]): string[] {
  const operations = list.map(
    (one, at): Operation => ({
      ...{ ...one, index: at, process: 1, key: null, outcome: 'ok', error: null, node: null },
      ...{ invokedAt: 20 * at, completedAt: 20 * at + 10 },
    }),
  );
  return [...writeJepsenEdn(operations)].join('').trim().split('\n');
}

test("a register's delete is exported as a write of nil, and read back as a delete", async () => {
  const list = [
    { f: 'write', value: 1, result: null },
    { f: 'delete', value: null, result: false },
  ];
  const lines = writeOperations(list);
  expect(lines.slice(2)).toEqual(Array(2).fill(expect.stringContaining(':f :write, :value nil')));
  expect((await readHistory(Readable.from([Buffer.from(lines.join('\n'))]))).operations).toMatchObject(list);
});

for (const [f, value, result, asked, answered] of WRITTEN)
  test(`for other checkers, :${f} ${JSON.stringify(value)} returning ${JSON.stringify(result)} is exported as ${answered}`, () => {
    const [question, ownQuestion = ''] = asked.split(/(?=, :ordeal)(.*)/);
    const [, type, answer, ownAnswer = ''] = /^(:\w+) (.*?)(, :ordeal.*)?$/.exec(answered) ?? [];
    expect(writeOperations([{ f, value, result }])).toEqual([
      `{:index 0, :type :invoke, :process 1, :f :${f}, :value ${question}, :time 0, :ordeal/key nil${ownQuestion}}`,
      `{:index 1, :type ${type}, :process 1, :f :${f}, :value ${answer}, :time 10${ownAnswer}}`,
    ]);
  });

test('set reads are exported to Knossos as sets, unless they contain a duplicate', () => {
  const add = { f: 'add', value: 1, result: null };
  const reads = [[1, 2], [2, 1], [1, 1], []].map((result) => ({ f: 'read', value: null, result }));
  const completions = writeOperations([add, ...reads]).filter((line) => line.includes(':ok, :process 1, :f :read'));
  expect(completions.map((line) => line.replace(/:time \d+/, '').split(':value ')[1])).toEqual([
    '#{1 2}, }',
    '#{1 2}, , :ordeal/result [2 1]}',
    '[1 1], }',
    '#{}, }',
  ]);
  expect(writeOperations(reads)[1]).toContain(':value [1 2],');
});

test('an exported history is what Jepsen would have written: events in order of time, tuples for keys', () => {
  const operation = { f: 'cas', key: 'x', result: true, error: null, node: 'n1', outcome: 'ok' as const };
  const text = [
    ...writeJepsenEdn([
      { ...operation, index: 0, process: 3, value: [1, 2], invokedAt: 10, completedAt: 30 },
      { ...operation, index: 1, process: 4, f: 'read', value: null, result: 2, invokedAt: 20, completedAt: 30 },
    ]),
  ].join('');
  expect(text.split('\n').slice(0, 3)).toEqual([
    '{:index 0, :type :invoke, :process 3, :f :cas, :value ["x" [1 2]], :time 10, :ordeal/key "x", :node "n1"}',
    '{:index 1, :type :invoke, :process 4, :f :read, :value ["x" nil], :time 20, :ordeal/key "x", :node "n1"}',
    '{:index 2, :type :ok, :process 3, :f :cas, :value ["x" [1 2]], :time 30, :ordeal/result true}',
  ]);
});
