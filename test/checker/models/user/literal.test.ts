/** A user's model gets a history as it was recorded, whichever way it comes in. */

import { Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkRun } from '../../../../checker/files/check-run.ts';
import { translateOperations } from '../../../../checker/linearizability.ts';
import type { HistoryModel } from '../../../../checker/models/history-model.ts';
import { createUserModel, resolveModel } from '../../../../checker/models/registry.ts';
import type { Judge, Model } from '../../../../checker/models/user/user-model.ts';
import { readRawHistory } from '../../../../history/files/read-history.ts';
import { FIELDS } from '../../../../history/formats/dialect/field-names.ts';
import { FUNCTIONS, STATUSES, TYPES } from '../../../../history/formats/dialect/vocabulary.ts';
import type { ParserOptions } from '../../../../history/formats/format.ts';
import { formatEdn } from '../../../../history/formats/writers/edn-text.ts';
import { writeJepsenEdn } from '../../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../../history/formats/writers/ndjson.ts';
import { encodeBigInt, stringifyExactly } from '../../../../history/large-integers.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import { parseListedOperations } from '../../../../library/listed-operations.ts';
import { collectRecordedOperations, record } from '../../../../library/record.ts';
import { renderReport } from '../../../../reports/trial/report.ts';
import { trialOfHistory } from '../../../../reports/trial/trial-data.ts';
import { operation, readText } from '../../../history/formats/text.ts';
import { seriesLength } from '../../../series-length.ts';

const RUNS = seriesLength({ suite: 40, nightly: 600 });

/** A call without a result timed out. */
type Call = readonly [f: string, value: unknown, result?: unknown];

const toJson = (value: unknown): string => stringifyExactly(value as Json, encodeBigInt);
const toLines = (records: readonly object[]): string => records.map(toJson).join('\n');
const toList = (calls: readonly Call[]): Operation[] =>
  calls.map(([f, value, result], index) =>
    operation({
      index,
      process: index,
      f,
      key: 'x',
      value: value as Json,
      result: (result ?? null) as Json,
      outcome: result === undefined ? 'info' : 'ok',
      invokedAt: 20 * index,
      completedAt: 20 * index + 10,
    }),
  );
const toRecorded = (calls: readonly Call[]): Operation[] => JSON.parse(JSON.stringify(toList(calls), encodeBigInt));
const toRows = (calls: readonly Call[]) =>
  toRecorded(calls).map(({ process, f, key, value, result, outcome, invokedAt: start, completedAt: end }) => ({
    process,
    f,
    key,
    value,
    result,
    outcome,
    start,
    end,
  }));
const toEvents = (calls: readonly Call[], answerField: string) =>
  toRows(calls).flatMap(({ process, f, key, value, result, outcome }) => [
    { process, type: 'invoke', f, key, value },
    { process, type: outcome, [answerField]: result },
  ]);
const toCell = (value: unknown): string => `"${toJson(value).replaceAll('"', '""')}"`;

const FILES: { readonly [way: string]: (calls: readonly Call[]) => readonly [text: string, options?: ParserOptions] } =
  {
    'whole operations': (calls) => [toLines(toRows(calls))],
    'an output field': (calls) => [toLines(toRows(calls).map(({ result, ...row }) => ({ ...row, output: result })))],
    'events with results': (calls) => [toLines(toEvents(calls, 'result'))],
    "Jepsen's EDN": (calls) => [
      toEvents(calls, 'value')
        .map(
          (event) =>
            `{${Object.entries(event)
              .map(([name, part]) => `:${name} ${formatEdn(part)}`)
              .join(' ')}}`,
        )
        .join('\n'),
    ],
    'a table': (calls) => [
      [
        'value,result,process,f,key,outcome,start,end',
        ...toRows(calls).map(({ value, result, ...row }) => [toCell(value), toCell(result), ...Object.values(row)]),
      ].join('\n'),
    ],
    'a map': (calls) => [
      toLines(toRows(calls)),
      { map: (row) => ({ ...row, result: calls[row.process]?.[2] ?? null }) },
    ],
    'an export': (calls) => [[...writeNdjson(toRecorded(calls))].join('')],
    'an export as EDN': (calls) => [[...writeJepsenEdn(toRecorded(calls))].join('')],
  };

const checkText = (own: Model | Judge, text: string, options: ParserOptions = {}) =>
  checkRun('file', (flags) => readRawHistory(Readable.from([text]), flags), {
    ...options,
    model: createUserModel('mine', own),
  });
const checkCalls = (own: Model | Judge, ...calls: Call[]) => checkText(own, toLines(toRows(calls)));

const names = fc.constantFrom(...FUNCTIONS.keys(), 'Get', 'SET', 'txn', 'drain', 'send', 'peek', 'generate');
const scalars = fc.oneof(
  fc.constantFrom(...TYPES.keys(), ...STATUSES.keys()),
  fc.constantFrom<unknown>(
    'OK',
    'ErrNoKey',
    'empty',
    'not found',
    '',
    null,
    true,
    false,
    0,
    1,
    200,
    404,
    2n ** 60n,
    2n ** 60n + 1n,
  ),
);
/** A double holds a multiple of 256 exactly at this size, but prints other digits. */
const largeIntegers = fc.integer({ min: 0, max: 99 }).map((n) => 1767225600000000000n + 128n * BigInt(n));
const values = fc.oneof(
  largeIntegers,
  scalars,
  scalars,
  fc.array(scalars, { maxLength: 2 }),
  fc.constant([['r', 1, null]]),
  fc.dictionary(fc.constantFrom(...FIELDS, 'ok', 'version'), scalars, {
    minKeys: 1,
    maxKeys: 2,
    noNullPrototype: true,
  }),
);
const ANYTHING = createUserModel('mine', { init: () => 0, step: () => 0 });

it('every way in gives step the same arguments', async () => {
  const listArguments = (operations: readonly Operation[]) =>
    translateOperations(operations, resolveModel(ANYTHING, operations) as HistoryModel).map(({ input, output }) => [
      Object.fromEntries(Object.entries(input as object)),
      output,
    ]);
  const histories = fc.array(fc.tuple(names, values, fc.option(values, { nil: undefined })), {
    minLength: 1,
    maxLength: 6,
  });
  await fc.assert(
    fc.property(histories, async (calls) => {
      const expected = calls.map(([f, value, result]) => [{ f, key: 'x', value }, result]);
      expect(listArguments(await parseListedOperations(toList(calls), ANYTHING)), 'a list').toEqual(expected);
      for (const [way, write] of Object.entries(FILES)) {
        const [text, options] = write(calls);
        const { operations } = await readText(text, { ...options, model: ANYTHING });
        expect(listArguments(operations), way).toEqual(expected);
        const printed = await readText(operations.map((one) => JSON.stringify(one)).join('\n'), { model: ANYTHING });
        expect(listArguments(printed.operations), `${way}, printed`).toEqual(expected);
      }
      // A client's cas must return a boolean.
      if (calls.some(([f]) => f === 'cas')) return;
      const results = calls.map(([, , result]) => result);
      const answer = async (..._: unknown[]) => {
        const result = results.shift();
        if (result === undefined) throw new Error('timeout');
        return result;
      };
      const client = record(Object.fromEntries(calls.map(([f]) => [f, answer])));
      for (const [f, value] of calls) await client[f]?.('x', value).catch(() => {});
      expect(listArguments(await collectRecordedOperations([client], true)), 'a client').toEqual(expected);
    }),
    { numRuns: RUNS },
  );
});

it('large integers stay exact as times, clients, keys and values, for built-in models too', () =>
  fc.assert(
    fc.property(largeIntegers, fc.constantFrom<string | object>('kv', ANYTHING), async (n, model) => {
      const rows = [n, n + 44n].map((m) => ({ process: m, f: 'put', key: m, value: m, start: m, end: m + 1n }));
      const table = [Object.keys(rows[0] ?? {}), ...rows.map(Object.values)].join('\n');
      const edn = toLines(rows).replace(/"(\w+)":/g, ':$1 ');
      for (const text of [toLines(rows), table, edn]) {
        const { operations } = await readText(text, { model });
        expect(operations, text).toMatchObject(
          rows.map(({ key }, at) => ({
            key: expect.stringContaining(`${key}`),
            value: `${key}N`,
            invokedAt: 44 * at,
            completedAt: 44 * at + 1,
          })),
        );
        expect(operations[0]?.process).not.toBe(operations[1]?.process);
      }
    }),
    { numRuns: RUNS },
  ));

it.each([
  [0n, 'pass'],
  [1n, 'violation'],
])('the float 1e18, read as that integer plus %s, is a %s', async (offset, outcome) => {
  const text = toLines(
    toRows([
      ['put', 'FLOAT', null],
      ['get', null, 10n ** 18n + offset],
    ]),
  ).replace('"FLOAT"', '1e18');
  expect(await checkRun('file', (flags) => readRawHistory(Readable.from([text]), flags), {})).toMatchObject({
    outcome,
  });
});

it('renaming the functions in both a model and its history changes no verdict', async () => {
  const createQueue = ([add, look]: readonly string[], acknowledgement: unknown): Model<unknown[]> => ({
    init: () => [],
    step(queue, { f, value }, result) {
      if (result !== undefined && !isDeepStrictEqual(result, f === add ? acknowledgement : (queue[0] ?? null)))
        return undefined;
      return f === add ? [...queue, value] : f === look ? queue : queue.slice(1);
    },
  });
  const steps = fc.array(
    fc.record({ role: fc.nat(2), value: values, fate: fc.constantFrom('right', 'right', 'right', 'timeout', 'wrong') }),
    { minLength: 1, maxLength: 6 },
  );
  const outcomes = new Set<string>();
  await fc.assert(
    fc.property(
      fc.uniqueArray(names, { minLength: 3, maxLength: 3 }),
      steps,
      scalars,
      fc.constantFrom(...Object.values(FILES)),
      async (drawn, plan, acknowledgement, write) => {
        const judgeAs = async (functions: readonly string[]) => {
          const queue: unknown[] = [];
          const calls = plan.map(({ role, value, fate }): Call => {
            if (role === 0) queue.push(value);
            const right = role === 0 ? acknowledgement : ((role === 1 ? queue[0] : queue.shift()) ?? null);
            return [
              `${functions[role]}`,
              role === 0 ? value : null,
              fate === 'right' ? right : fate === 'wrong' ? value : undefined,
            ];
          });
          return (await checkText(createQueue(functions, acknowledgement), ...write(calls))).outcome;
        };
        const outcome = await judgeAs(['shelve', 'inspect', 'ship']);
        outcomes.add(outcome);
        expect(await judgeAs(drawn)).toBe(outcome);
      },
    ),
    { numRuns: RUNS },
  );
  expect([...outcomes]).toEqual(expect.arrayContaining(['pass', 'violation']));
});

it.each([{}, { key: (last: never) => last, describeState: (last: never) => last }, { equal: Object.is }])(
  'explains a violation among BigInts with the hints %o',
  async (hints) => {
    const step = (last: bigint, _: unknown, stamp: unknown) =>
      stamp === undefined ? last : (stamp as bigint) - last > 0n ? stamp : undefined;
    const calls = [0n, 2n, 1n].map((offset): Call => ['stamp', null, 2n ** 60n + offset]);
    const { outcome, verdict, operations } = await checkCalls({ init: () => 0n, step, ...hints }, ...calls);
    expect(outcome).toBe('violation');
    expect(JSON.stringify(verdict)).toContain('1152921504606846978');
    expect(verdict && renderReport(trialOfHistory('file', operations, verdict, {}, []))).toContain(
      '1152921504606846977',
    );
  },
);

describe('the literal reader', () => {
  const readRows = async (rows: readonly object[], options: ParserOptions = {}) =>
    (
      await readText(toLines(rows.map((row, at) => ({ process: 0, start: 2 * at, end: 2 * at + 1, ...row }))), {
        ...options,
        model: ANYTHING,
      })
    ).operations;

  it('finds the function and the key in a request, and keeps it whole', async () => {
    const input = { Op: 'Put', Key: 'x', Value: 1, Version: 2 };
    const output = { Err: 'ErrVersion' };
    expect(await readRows([{ input, output }])).toMatchObject([
      { f: 'Put', key: 'x', value: input, result: output, outcome: 'ok' },
    ]);
    expect(await readRows([{ input, output }], { columns: 'value=input.Value,result=output.Err' })).toMatchObject([
      { f: 'Put', key: 'x', value: 1, result: 'ErrVersion' },
    ]);
  });

  it('takes an expected value and a flag from their own fields', async () => {
    const rows = [
      { f: 'swap', value: 1, swapped: true },
      { f: 'swap', expected: 5, value: 2, swapped: false },
    ];
    expect(await readRows(rows)).toMatchObject([
      { value: [null, 1], result: true },
      { value: [5, 2], result: false },
    ]);
  });

  it('refuses to drop a flag that says no, unless only other functions use it', async () => {
    const rows = [{ f: 'look', result: 0, found: false }];
    await expect(readRows(rows)).rejects.toThrow('absent=found:false@look');
    expect(await readRows(rows, { columns: 'absent=found:false@look' })).toMatchObject([{ result: null }]);
    expect(await readRows([...rows, { f: 'has', found: true }])).toMatchObject([{ result: 0 }, { result: true }]);
    await expect(readRows([{ f: 'swap', result: 3, swapped: false }])).rejects.toThrow('--map');
  });

  it('refuses a file whose answers stand where the model does not look', async () => {
    const text = 'client,op,value,start,end\na,look,9,0,1\na,store,1,2,3';
    const createModel = (readsValue: boolean): Model => ({
      init: () => null,
      step: (state, { f, value }, result) =>
        f === 'store' ? value : result === undefined || (readsValue ? value : result) === state ? state : undefined,
    });
    expect((await checkText(createModel(false), text)).error).toContain('expects an answer from look');
    expect((await checkText(createModel(true), text)).outcome).toBe('violation');
  });

  it('points out answers that have lost their fields', async () => {
    expect((await checkCalls(ANYTHING.own, ['add', 1, {}])).notes.join()).toContain('every answer is {}');
  });

  it('refuses times on both sides of 2^53, which it cannot order', async () => {
    const rows = [-9n, 9n].map((offset, process) => ({
      process,
      f: 'a',
      start: 2n ** 53n + offset,
      end: 2n ** 53n + offset,
    }));
    await expect(readRows(rows)).rejects.toThrow('below 2^53');
  });

  it('asks what a missing key means', async () => {
    const rows = [{ f: 'look', status: 404 }];
    await expect(readRows(rows)).rejects.toThrow('absent=status:404@look');
    expect(await readRows(rows, { columns: 'absent=status:404@look' })).toMatchObject([
      { outcome: 'ok', result: null },
    ]);
  });

  it("tells Jepsen's tuples from pairs", async () => {
    const move = '0 :invoke :move [1 2]\n0 :ok :move [1 2]\n';
    const readFirst = async (text: string) => (await readText(text, { model: ANYTHING })).operations[0];
    expect(await readFirst(move)).toMatchObject({ key: null, value: [1, 2] });
    expect(await readFirst(`${move}0 :invoke :look [1 nil]\n0 :ok :look [1 2]\n`)).toMatchObject({
      key: '1',
      value: 2,
    });
  });
});

it('a completion without its function is read like one with it, by built-in models too', async () => {
  const calls: Call[] = [
    ['set', 1, { ok: true }],
    ['get', null, { value: 1, term: 3 }],
    ['cas', [2, 3], 'busy'],
  ];
  const events = toEvents(calls, 'result');
  const read = async (records: object[]) =>
    (await readText(toLines(records), { columns: 'fail=result:busy@cas' })).operations;
  expect(await read(events)).toEqual(await read(events.map((event) => ({ ...event, f: calls[event.process]?.[0] }))));
});
