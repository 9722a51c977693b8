/** What a file says decides how it is read. Its size, the order of its fields and what else it holds do not. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkHistory } from '../../../checker/files/check-history.ts';
import { runLoad } from '../../../checker/isolation/bench/list-append-load.ts';
import type { ReadHistory } from '../../../history/formats/file-history.ts';
import { HistoryError } from '../../../history/formats/format.ts';
import type { Json } from '../../../history/operation.ts';
import { seriesLength } from '../../series-length.ts';
import { type Call, calls, DIALECTS, type Fields, table } from './dialects.ts';
import { readText } from './text.ts';

const RUNS = { numRuns: seriesLength({ suite: 4, nightly: 20 }) };

/** Some dialects have no times, so only the order of events is compared. */
function inOrder(
  list: readonly (Omit<Call, 'f' | 'key' | 'outcome'> & { f: string; key: Json; outcome: string })[],
): object[] {
  const times = list.flatMap(({ start, end }) => [start, end]).sort((a, b) => a - b);
  return list.map((call) => ({ ...call, start: times.indexOf(call.start), end: times.indexOf(call.end) }));
}

const callsOf = ({ operations }: ReadHistory): object[] =>
  inOrder(
    operations.map(({ process, f, key, value, result, outcome, invokedAt, completedAt }) => ({
      client: process,
      f,
      key,
      value,
      result,
      outcome,
      start: invokedAt,
      end: Number(completedAt),
    })),
  );

const EXTRAS: Fields = [
  ['retries', [{ op: 'read', key: 'a', start: 1, end: 2 }]],
  ['events', [{ name: 'sent', time: 1 }]],
  ['trace', { op: 'span', hops: [{ host: 'east' }] }],
  ['zone', 'north "1"'],
  ['weight', 0.5],
];

describe.each(Object.entries(DIALECTS))('%s', (_name, { records, text, isNamed }) => {
  test('reads back the same, and every record is accounted for', async () => {
    await fc.assert(
      fc.property(calls, async (written) => {
        const history = await readText(text(records(written)));
        expect(callsOf(history)).toEqual(inOrder(written));
        expect(history.reading).toMatchObject({ used: records(written).length, ignored: [] });
      }),
      RUNS,
    );
  });

  if (isNamed)
    test('unknown fields and the order of fields change nothing', async () => {
      await fc.assert(
        fc.property(calls, fc.gen(), async (written, draw) => {
          const varied = records(written).map((fields) => {
            const all = [...fields, ...draw(fc.subarray<Fields[number]>, [...EXTRAS])];
            return draw(fc.shuffledSubarray<Fields[number]>, all, { minLength: all.length });
          });
          expect(callsOf(await readText(text(varied)))).toEqual(inOrder(written));
        }),
        RUNS,
      );
    });

  test('more operations before them do not change how the last ones are read', async () => {
    const [written = []] = await fc.sample(calls, { numRuns: 1, seed: 1 });
    const PADDING = 4000;
    const write = { client: 9, f: 'write', key: 'a', value: 0, result: null, outcome: 'ok' } as const;
    const padding = Array.from({ length: PADDING }, (_, at) => ({ ...write, start: 2 * at, end: 2 * at + 1 }));
    const later = written.map((call) => ({ ...call, start: call.start + 2 * PADDING, end: call.end + 2 * PADDING }));
    const history = await readText(text(records([...padding, ...later])));
    expect(callsOf({ ...history, operations: history.operations.slice(PADDING) })).toEqual(inOrder(written));
  });
});

test('a row that gains or loses a cell is refused or noted with its line', async () => {
  const { records } = DIALECTS['a table of operations'] as (typeof DIALECTS)[string];
  const change = fc.constantFrom<string[]>([], [''], ['5'], ['read']);
  await fc.assert(
    fc.property(calls, fc.nat(), fc.nat(7), change, async (written, some, column, added) => {
      const rows = table('\t')(records(written))
        .trimEnd()
        .split('\r\n')
        .map((row) => row.split('\t'));
      const at = 1 + (some % written.length);
      rows[at]?.splice(column, added.length === 0 ? 1 : 0, ...added);
      const said = await readText(rows.map((cells) => cells.join('\t')).join('\n')).then(
        ({ notes }) => notes.join('\n'),
        (error) => (error instanceof HistoryError ? error.message : ''),
      );
      expect(said).toMatch(new RegExp(`line ${at + 1}\\b`));
    }),
    { numRuns: seriesLength({ suite: 50, nightly: 200 }) },
  );
});

const pair = (process: number, f: string, asked: string, answered = asked, type = 'ok'): string =>
  `{:process ${process}, :type :invoke, :f :${f}, :value ${asked}}\n{:process ${process}, :type :${type}, :f :${f}, :value ${answered}}\n`;
const TUPLE_READ = pair(0, 'read', '[7 nil]', '[7 1]');

describe.each([0, 3000])('after %i further operations', (count) => {
  test.each([
    ['a value without its key', TUPLE_READ, pair(0, 'write', '[7 1]'), pair(1, 'write', '5'), /--no-tuples/],
    [
      'a successful read without its key',
      TUPLE_READ,
      pair(0, 'write', '[7 1]'),
      pair(1, 'read', 'nil', '1'),
      /--no-tuples/,
    ],
    ['a key among plain values', pair(0, 'write', '5'), pair(0, 'write', '[7 1]'), TUPLE_READ, /--no-tuples/],
    [
      'a value without its version',
      pair(0, 'write', '[nil 1]', '[1 1]'),
      pair(0, 'read', '[nil nil]', '[1 1]'),
      pair(1, 'write', '5'),
      /version/,
    ],
  ])('%s is refused with its line', async (_what, first, more, odd, cure) => {
    const refused = readText(first + more.repeat(count) + odd);
    await expect(refused).rejects.toMatchObject({ line: 2 * count + 3, message: expect.stringMatching(cure) });
  });

  test('a failed read may lack its key, before or after the first tuple', async () => {
    const bare = pair(1, 'read', 'nil', 'nil', 'fail');
    const { operations } = await readText(bare + pair(0, 'write', '[7 1]').repeat(count) + TUPLE_READ + bare);
    expect(operations.slice(-2)).toMatchObject([
      { key: '7', result: 1 },
      { key: null, outcome: 'fail' },
    ]);
  });

  test('a field that turns out to be the key is noticed', async () => {
    const rows = [...Array<string>(count + 2).fill('a'), 'b'].map(
      (shelf, at) => `write,${shelf},1,${2 * at},${2 * at + 1}`,
    );
    await expect(readText(`op,shelf,value,start,end\n${rows.join('\n')}`)).rejects.toThrow('--columns key=shelf');
  });
});

test('the packed steps of a large file of transactions are the steps in the file, and obey the same rules', async () => {
  const lines: string[] = [];
  const event = (type: string, client: number, steps: readonly string[]): void => {
    lines.push(`{:type :${type}, :f :txn, :value [${steps.join(' ')}], :process ${client}}`);
  };
  runLoad(
    { transactions: 3000, clients: 5, store: 'lossy', seed: 3 },
    {
      invoke: (client, steps) =>
        event(
          'invoke',
          client,
          steps.map(({ isRead, key, element }) => (isRead ? `[:r ${key} nil]` : `[:append ${key} ${element}]`)),
        ),
      complete: (client, steps) =>
        event(
          steps === null ? 'fail' : 'ok',
          client,
          (steps ?? []).map(({ isRead, key, element, list, length }) =>
            isRead ? `[:r ${key} [${list.slice(0, length).join(' ')}]]` : `[:append ${key} ${element}]`,
          ),
        ),
    },
  );
  const text = `${lines.join('\n')}\n${pair(9, 'txn', '[[:w 1 -2] [:r 2 nil] [:r 3 nil]]', '[[:w 1 -2] [:r 2 5] [:r 3 nil]]')}`;
  const plain = await readText(text);
  const packed = await readText(text, { onlyVerdict: true });
  expect(Object.getOwnPropertyDescriptor(packed.operations.at(-1), 'value')).toHaveProperty('get');
  expect(packed.operations.map((operation) => ({ ...operation }))).toEqual(plain.operations);
  const extraStep = pair(9, 'txn', '[[:append 1 2]]', '[[:append 1 2] [:append 1 3]]');
  await expect(readText(text + extraStep, { onlyVerdict: true })).rejects.toThrow('expected the same steps again');
});

test.each([
  ['another order', '[[:r 1 nil]]', '[[:r 1 [2 1]]]'],
  ['an element that nobody appended', '[[:r 1 nil]]', '[[:r 1 [1 9 3]]]'],
  ['a value beyond 32 bits', '[[:append 1 4294967297]]', '[[:append 1 4294967297]]'],
  ['a key that is no integer', '[[:r 1.5 nil]]', '[[:r 1.5 [1]]]'],
])('packing keeps a step with %s', async (_what, asked, answered) => {
  const text = pair(0, 'txn', '[[:r 1 nil]]', '[[:r 1 [1 2]]]').repeat(2100) + pair(1, 'txn', asked, answered);
  const plain = await readText(text);
  const packed = await readText(text, { onlyVerdict: true });
  expect(Object.getOwnPropertyDescriptor(packed.operations.at(-2), 'value')).toHaveProperty('get');
  expect({ ...packed.operations.at(-1) }).toEqual(plain.operations.at(-1));
});

describe('a promise about sessions', () => {
  const ROWS = ['mia,write,1,,1,2', 'mia,write,2,,3,4', 'tom,read,,1,5,6', 'tom,read,,2,7,8'];
  const checked = async (header: string, rows = ROWS, columns?: string) =>
    checkHistory(
      'h.csv',
      await readText([`${header},op,value,result,start,end`, ...rows].join('\n'), columns ? { columns } : {}),
      { expect: ['monotonic-reads'] },
    );

  test('cannot pass if the file names no clients, and the verdict names the likely field', async () => {
    const { outcome, verdict } = await checked('user');
    expect(outcome).toBe('unknown');
    expect(verdict?.reasons.join()).toContain('--columns process=user');
    expect((await checked('user', ROWS, 'process=user')).outcome).toBe('pass');
  });

  test('cannot pass if one operation has no client', async () => {
    const { outcome, notes } = await checked('client', [...ROWS, ',read,,1,9,10']);
    expect(outcome).toBe('unknown');
    expect(notes).toContain('operations with no client, taken as clients of their own: 1, the first on line 6');
  });
});

test('reads that list all writes are judged as a set', async () => {
  const outcome = async (found: string) =>
    (
      await checkHistory(
        'h',
        await readText(pair(0, 'write', '1') + pair(0, 'write', '2') + pair(1, 'read', 'nil', found)),
        {},
      )
    ).outcome;
  expect(await outcome('#{1 2}')).toBe('pass');
  expect(await outcome('#{2}')).toBe('violation');
});

test('every list of a wrapper is read or counted, and so is every wrapper', async () => {
  const call = (start: number) => ({ op: 'write', value: start, start, end: start + 1 });
  const wrapper = (start: number) =>
    JSON.stringify({ ops: [call(start)], nodes: [{ name: 'n1' }], final: [call(start + 2)] });
  const { operations, notes } = await readText(`${wrapper(0)}\n${wrapper(4)}`);
  expect(operations.map(({ value }) => value)).toEqual([0, 2, 4, 6]);
  expect(notes).toContain('objects outside the lists of operations were ignored: 2, the first on line 1');
});

test('a cell may hold JSON or EDN', async () => {
  const cells = ['{"a":1, "b":[null]}', '[null,2]', '{:a [nil]}'];
  const rows = cells.map((cell, at) => `put,k,"${cell.replaceAll('"', '""')}",${at},${at}`);
  const { operations } = await readText(`op,key,value,start,end\n${rows.join('\n')}`);
  expect(operations.map(({ value }) => value)).toEqual([{ a: 1, b: [null] }, [null, 2], { ':a': [null] }]);
});

test('unknown fields among the arguments and in the response change nothing', async () => {
  const call = {
    client: 1,
    op: 'get',
    args: { key: 'a', shard: 2 },
    response: { result: 1, shard: 2 },
    start: 1,
    end: 2,
  };
  expect((await readText(JSON.stringify(call))).operations).toMatchObject([{ key: 'a', value: null, result: 1 }]);
});

test('a result that an error sets aside is noted', async () => {
  const { notes } = await readText(JSON.stringify({ op: 'read', result: 99, error: {}, start: 1, end: 2 }));
  expect(notes).toContainEqual(expect.stringMatching(/both a result and an error.* line 1$/));
});
