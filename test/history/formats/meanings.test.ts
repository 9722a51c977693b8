/** One run says the same, whichever habits its logger has. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkHistory } from '../../../checker/files/check-history.ts';
import { meansAbsent } from '../../../history/formats/dialect/absence.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { reasonSchema } from '../../../history/schemas/reason.ts';
import { seriesLength } from '../../series-length.ts';
import { table } from './dialects.ts';
import { readText } from './text.ts';

const RUNS = { numRuns: seriesLength({ suite: 40, nightly: 250 }), seed: 1 };
const STEPS = [
  'put',
  'append',
  'delete',
  'hit',
  'miss',
  'swap',
  'refusal',
  'lost put',
  'lost get',
  'lost cas',
] as const;
type Step = (typeof STEPS)[number];
type Row = { [name: string]: Json | undefined };

const FUNCTIONS: { [step in Step]?: string } = { hit: 'get', miss: 'get', swap: 'cas', refusal: 'cas' };
const functionOf = (step: Step): string => FUNCTIONS[step] ?? step.replace('lost ', '');
const isLost = (step: Step): boolean => step.startsWith('lost');

/** Each run has the steps that show what its fields mean, at any position. */
const runs = fc.array(fc.constantFrom(...STEPS), { maxLength: 8 }).chain((more) => {
  const all: Step[] = [...more, 'put', 'hit', 'swap'];
  return fc.shuffledSubarray(all, { minLength: all.length });
});

const swapped = (step: Step): Row => ({ swapped: step === 'swap' });
const ANSWERS: { readonly [habit: string]: (step: Step) => Row } = {
  'a missing key as an error': (step) => ({
    ...swapped(step),
    error: isLost(step) ? 'host not found' : step === 'miss' ? 'key not found' : undefined,
  }),
  'a missing key as a status': (step) => ({
    ...swapped(step),
    status: isLost(step) ? 'ErrMaybe' : step === 'miss' ? 'ErrNoKey' : 'OK',
  }),
  'a flag for swaps beside a status': (step) => ({
    outcome: isLost(step) ? 'timeout' : 'ok',
    ok: step === 'swap',
    found: step === 'hit',
  }),
  'one flag for swaps and reads': (step) => ({
    status: isLost(step) ? 503 : 200,
    success: step === 'swap' || step === 'hit',
  }),
  'a flag for success': (step) => ({ ...swapped(step), ok: !isLost(step), not_found: step === 'miss' }),
  'only flags': (step) => ({ ok: step === 'swap', exists: step === 'hit', unknown: isLost(step) }),
  'the status as the result': (step) => ({
    ...swapped(step),
    result: isLost(step) ? 'unknown' : step === 'miss' ? 'not_found' : 'ok',
  }),
};

const styles = fc.record({
  blank: fc.constantFrom(undefined, null, ''),
  omitsFalse: fc.boolean(),
  form: fc.constantFrom('flat', 'one column', 'nested', 'table', 'events'),
});
type Style = typeof styles extends fc.Arbitrary<infer T> ? T : never;

const jsonLines = (rows: readonly object[]): string => rows.map((row) => JSON.stringify(row)).join('\n');

function formatSteps(steps: readonly Step[], answer: (step: Step) => Row, { blank, omitsFalse, form }: Style): string {
  const rows = steps.flatMap((step, client): object[] => {
    const op = functionOf(step);
    const value = op === 'get' || op === 'delete' ? blank : 'red';
    const input = { op, key: 'lamp', value, expected: op === 'cas' ? 'old' : blank };
    const found = step === 'hit' ? 'red' : blank;
    const reply = Object.fromEntries(
      Object.entries(answer(step)).map(([name, one]) => [
        name,
        omitsFalse && one === false ? undefined : (one ?? blank),
      ]),
    );
    const call = 10 * client + 1;
    const end = 10 * client + 5;
    if (form === 'events')
      return [
        { client, type: 'call', ...input, time: call },
        { client, type: 'return', op, key: blank, value: found, ...reply, time: end },
      ];
    if (form === 'one column' || 'result' in reply)
      return [{ client, call, end, ...input, value: op === 'get' ? found : value, result: blank, ...reply }];
    if (form === 'nested') return [{ client, call, end, input, output: { value: found, term: 3, ...reply } }];
    return [{ client, call, end, ...input, output: found, ...reply }];
  });
  return form === 'table' ? table(',')(rows.map(Object.entries)) : jsonLines(rows);
}

function stepOf({ f, value, result, outcome }: Operation): string {
  if (outcome !== 'ok') return `${outcome === 'info' ? 'lost' : 'failed'} ${f}`;
  expect(value).toEqual(f === 'cas' ? ['old', 'red'] : f === 'get' || f === 'delete' ? null : 'red');
  if (f === 'cas') return result === false ? 'refusal' : 'swap';
  if (f === 'get' && result === 'red') return 'hit';
  expect(result).toBeNull();
  return f === 'get' ? 'miss' : f;
}

test.each(Object.entries(ANSWERS))('a run with %s reads back the same in every style', async (_habit, answer) => {
  await fc.assert(
    fc.property(runs, styles, async (steps, style) => {
      expect((await readText(formatSteps(steps, answer, style))).operations.map(stepOf)).toEqual(steps);
    }),
    RUNS,
  );
});

const inTurn = (...rows: Row[]): string =>
  jsonLines(rows.map((row, at) => ({ client: at, key: 'k', start: 10 * at + 1, end: 10 * at + 5, ...row })));
const outcomeOf = async (text: string, columns?: string) =>
  (await checkHistory('h', await readText(text, columns ? { columns } : {}), {})).outcome;

test('stored values that look like statuses or replies stay values', async () => {
  const value = fc.constantFrom<Json>('ok', 'unknown', 'timeout', 'not found', 'red', '', 0, 200, {
    value: 1,
    error: 'x',
  });
  const field = fc.constantFrom('result', 'output');
  await fc.assert(
    fc.property(
      fc.array(value, { minLength: 1 }),
      field,
      fc.constantFrom(null, 'OK', 'echo'),
      async (values, name, ack) => {
        const rows = values.flatMap((one) => [
          { op: 'put', value: one, [name]: ack === 'echo' ? one : ack },
          { op: 'get', [name]: one },
        ]);
        const { operations } = await readText(inTurn(...rows));
        expect(operations.filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
        expect(operations.filter(({ f }) => f === 'get').map(({ result }) => result)).toEqual(values);
      },
    ),
    RUNS,
  );
});

test('an error means a missing key only if it is about the key', () => {
  const missing = `NOT_FOUND|ErrKeyNotFound|NoSuchKey|key "host" does not exist|redis: nil|leveldb: not found|ErrNotExist
    |rpc error: code = NotFound desc = not found|sql: no rows in result set|memcache: cache miss|get city: not found
    |[":key-does-not-exist","not found"]|no value for key city|etcdserver: key not found|key_missing|unknown key`;
  const others = `host not found|ENOTFOUND|no such host|leader for key k not found|session not found|node not found
    |API key not found|timeout: no value|no response for key k|command not found|unknown|no|:no-leader`;
  const all = (texts: string): string[] => texts.split(/\s*\|/);
  expect([...all(missing), ...all(others)].filter(meansAbsent)).toEqual(all(missing));
});

test.each([null, '', undefined])('a swap that expects %j expects a missing key', async (expected) => {
  const rows = [
    { op: 'get', found: false },
    { op: 'cas', expected, value: 1 },
    { op: 'cas', expected: 1, value: 2 },
  ];
  expect(await outcomeOf(inTurn(...rows))).toBe('pass');
});

test('a mark inside any object can be named by its path', async () => {
  const text = inTurn(
    { op: 'put', value: 1, output: { gave_up: true } },
    { op: 'put', value: 2, meta: { rpc: { late: true } } },
    { op: 'get', output: { text: 2, error: '' } },
  );
  const { operations, reading } = await readText(text, { columns: 'failed=meta.rpc.late,result=output.text' });
  expect(operations).toMatchObject([{ outcome: 'ok' }, { outcome: 'info' }, { result: 2 }]);
  expect(reading?.ignoredFields).toContain('output.gave_up');
});

describe('numbers in answers', () => {
  const own = (rows: Row[]): string =>
    jsonLines(
      rows.map((row, at) => ({ process: 0, invokedAt: 2 * at, completedAt: 2 * at + 1, outcome: 'ok', ...row })),
    );
  const amounts = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 6, maxLength: 12 });
  const sums = (list: number[]): number[] => list.map((_, at) => list.slice(0, at + 1).reduce((a, b) => a + b));
  const spellings = fc.constantFrom<(n: number) => Json>(Number, String);
  const FEWER = { ...RUNS, numRuns: seriesLength({ suite: 15, nightly: 60 }) };

  test('a total or a token that comes twice is a violation, quoted or not', async () => {
    await fc.assert(
      fc.property(amounts, spellings, fc.boolean(), fc.nat(4), async (list, spelled, isPrevious, spoiled) => {
        const numbers = sums(list).map((sum, at) => spelled(isPrevious ? sum - (list[at] as number) : sum));
        if (spoiled > 0) numbers[spoiled] = numbers[spoiled - 1] as Json;
        const counted = list.map((value, at) => ({ f: 'inc', value, result: numbers[at] }));
        const locked = numbers.flatMap((result) => [{ f: 'acquire', result }, { f: 'release' }]);
        const expected = spoiled > 0 ? 'violation' : 'pass';
        expect(await outcomeOf(own([...counted, { f: 'read', result: sums(list).at(-1) }]))).toBe(expected);
        if (!isPrevious) expect(await outcomeOf(own(locked))).toBe(expected);
      }),
      FEWER,
    );
  });

  test('a repeated total is blamed on the increment that repeats it', async () => {
    const rows = [...[1, 2, 2].map((result) => ({ f: 'inc', result })), { f: 'read', result: 3 }];
    const { verdict } = await checkHistory('h', await readText(own(rows)), {});
    expect(verdict?.anomalies[0]?.shape).toBe('lost-increment');
    expect(reasonSchema.parse(verdict?.codedReasons?.at(-1)).code).toBe('totals-assumed');
  });

  test('a correct counter with timeouts passes, whichever total it returns', async () => {
    const step = fc.record({ value: fc.constantFrom(0, 1, 1, 1, 2, -1), fate: fc.nat(5) });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 12 }), fc.boolean(), async (steps, isPrevious) => {
        let count = 0;
        const rows = steps.map(({ value, fate }, process): Row => {
          if (value === 0) return { process, f: 'read', result: count };
          if (fate !== 0) count += value;
          const answer = fate < 2 ? { outcome: 'info' } : { result: isPrevious ? count - value : count };
          return { process, f: 'inc', value, ...answer };
        });
        const last = [
          { process: 20, f: 'inc', value: 1 },
          { process: 20, f: 'read', result: count + 1 },
        ];
        expect(await outcomeOf(own([...rows, ...last]))).toBe('pass');
      }),
      RUNS,
    );
  });

  test('counts of rows, echoes and revisions accuse nobody, and the pass says that they were not judged', async () => {
    await fc.assert(
      fc.property(
        fc.oneof(
          amounts,
          amounts.map((list) => list.map(() => 1)),
        ),
        fc.nat(3),
        async (list, kind) => {
          const counted = list.map((value, at) => ({ f: 'inc', value, result: [1, value, 100 + at, 2 + at][kind] }));
          const history = await readText(own([...counted, { f: 'read', result: sums(list).at(-1) }]));
          const { verdict } = await checkHistory('h', history, {});
          expect(verdict).toMatchObject({ outcome: 'pass', reasons: [expect.stringContaining('add-and-get')] });
        },
      ),
      FEWER,
    );
  });
});

describe('times', () => {
  const spansIn = async (text: string, columns?: string) =>
    (await readText(text, columns ? { columns } : {})).operations.map((one) => [one.invokedAt, one.completedAt]);
  const event = (process: number, type: string, time: number, key = 'a') => ({
    process,
    type,
    f: 'put',
    value: 1,
    key,
    time,
  });

  test('logs that are put one after another keep their times, with or without open calls', async () => {
    const call = fc.record({ log: fc.nat(2), start: fc.nat(99), length: fc.option(fc.integer({ min: 1, max: 40 })) });
    await fc.assert(
      fc.property(fc.uniqueArray(call, { minLength: 2, selector: ({ start }) => start }), async (calls) => {
        const logs = [0, 1, 2].map((own) =>
          calls
            .filter(({ log }) => log === own)
            .flatMap(({ start, length }) => [
              event(start, 'invoke', start),
              ...(length ? [event(start, 'ok', start + length)] : []),
            ])
            .sort((a, b) => a.time - b.time),
        );
        const spans = calls
          .toSorted((a, b) => a.start - b.start)
          .map(({ start, length }) => [start, length && start + length]);
        expect(await spansIn(jsonLines(logs.flat()))).toEqual(spans);
      }),
      RUNS,
    );
  });

  test('times that contradict the order of the file are refused', async () => {
    const pair = (process: number, time: number) => [event(process, 'invoke', time), event(process, 'ok', time + 1)];
    const text = jsonLines([event(0, 'invoke', 1), ...pair(1, 50), ...pair(2, 10), event(0, 'ok', 60)]);
    await expect(readText(text)).rejects.toThrow(/line 4.*--columns time=none/);
    expect(await spansIn(text, 'time=none')).toHaveLength(3);
  });

  test('a completion with another key is refused', async () => {
    await expect(readText(jsonLines([event(0, 'invoke', 1), event(0, 'ok', 2, 'b')]))).rejects.toThrow(
      /line 2.*line 1/,
    );
  });

  test('a unit counts wherever it is given', async () => {
    const unit = fc.constantFrom(['ns', 1], ['us', 1e3], ['micros', 1e3], ['ms', 1e6], ['s', 1e9]);
    const suffix = fc.constantFrom<(unit: string) => string>(
      (name) => `_${name}`,
      (name) => ` (${name})`,
      (name) => name.replace(/^./, (first) => first.toUpperCase()),
      (name) => `:${name}`,
    );
    await fc.assert(
      fc.property(unit, unit, suffix, async ([one, oneNs], [other, otherNs], spelled) => {
        const start = `sent${spelled(one)}`;
        const duration = `rtt${spelled(other)}`;
        const text = `op,${start},${duration}\nread,3,7`.replace(/:\w+/g, '');
        expect(await spansIn(text, `start=${start},duration=${duration}`)).toEqual([
          [3 * oneNs, 3 * oneNs + 7 * otherNs],
        ]);
      }),
      RUNS,
    );
  });

  test.each(['2026-03-04T10:00:00Z', '1772618400.25', '1.5s'])('beside %s, a duration needs a unit', async (start) => {
    const text = `op,start,latency\nread,${start},40`;
    await expect(readText(text)).rejects.toThrow('--columns duration=latency:ms');
    const [[from, to] = []] = await spansIn(text, 'duration=latency:ms');
    expect(Number(to) - Number(from)).toBe(40e6);
  });
});
