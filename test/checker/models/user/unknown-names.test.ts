/** A file is refused if the model knows one of its functions only by a synonym. */

import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { checkRun } from '../../../../checker/files/check-run.ts';
import { createUserModel } from '../../../../checker/models/registry.ts';
import type { Finding, Judge, Model } from '../../../../checker/models/user/user-model.ts';
import { readRawHistory } from '../../../../history/files/read-history.ts';
import type { Operation } from '../../../../history/operation.ts';

type Call = readonly [f: string, value: number | null, result?: number];
type NameTest = (f: string) => boolean;

function check(own: Judge | Model, calls: readonly Call[]) {
  const rows = calls.map(([f, value, result = null], at) =>
    JSON.stringify({ process: 0, f, key: 'k', value, result, start: 2 * at, end: 2 * at + 1 }),
  );
  return checkRun('file', (flags) => readRawHistory(Readable.from([rows.join('\n')]), flags), {
    model: createUserModel('mine', own),
  });
}

/** A correct history, and one whose last read is stale. */
async function judgeBoth(own: Judge | Model, write: string, read: string): Promise<string[]> {
  const results = [8, 7].map((found) =>
    check(own, [
      [write, 7],
      [write, 8],
      [read, null, found],
    ]),
  );
  return (await Promise.all(results)).map(({ outcome, error }) => error ?? outcome);
}

const REFUSAL = expect.stringMatching(/the model knows "\w+", but not "\w+".*rename it.*--map/);

/** `lenient` skips a read before the first write, so an unknown write gives a pass. Otherwise it gives a violation. */
const createJudge =
  (isWrite: NameTest, isRead: NameTest, lenient: boolean, onOther = (_: Operation): Finding[] => []): Judge =>
  (history) => {
    let latest: unknown;
    return history.flatMap((call) => {
      const { f, value, result } = call;
      if (isWrite(f)) latest = value;
      else if (!isRead(f)) return onOther(call);
      else if (result !== latest && !(lenient && latest === undefined))
        return [{ text: `the 'write' or 'put' before this ${f} was missed`, operations: [call] }];
      return [];
    });
  };
const is =
  (name: string): NameTest =>
  (f) =>
    f === name;
const fail = (): never => {
  throw new Error('unknown function');
};

const listJudges = (write: string, read: string) =>
  [true, false].flatMap((lenient): [string, Judge][] => [
    [`ignores other names (lenient: ${lenient})`, createJudge(is(write), is(read), lenient)],
    [`throws on other names (lenient: ${lenient})`, createJudge(is(write), is(read), lenient, fail)],
    [
      `reports other names (lenient: ${lenient})`,
      createJudge(is(write), is(read), lenient, (call) => [{ text: '?', operations: [call] }]),
    ],
    [`takes other names for reads (lenient: ${lenient})`, createJudge(is(write), () => true, lenient)],
    [`takes other names for writes (lenient: ${lenient})`, createJudge((f) => f !== read, is(read), lenient)],
  ]);

const look = (state: unknown, result: unknown) => (result === undefined || result === state ? state : undefined);
const createModel = (write: string | null, read: string | null, onOther: Model['step']): Model => ({
  init: () => 0,
  step: (state, call, result) =>
    call.f === write ? call.value : call.f === read ? look(state, result) : onOther(state, call, result),
});

const listModels = (write: string, read: string): [string, Model][] => [
  ['ignores other names', createModel(write, read, (state) => state)],
  ['throws on other names', createModel(write, read, fail)],
  ['rejects other names', createModel(write, read, () => undefined)],
  ['takes other names for reads', createModel(write, null, (state, _, result) => look(state, result))],
  ['takes other names for writes', createModel(null, read, (_, { value }) => value)],
];

describe.each([
  ['write', 'read', 'put', 'get'],
  ['put', 'get', 'write', 'read'],
  ['write', 'get', 'set', 'load'],
  ['set', 'read', 'Put', 'Get'],
])('with the names %s and %s, or a file with %s and %s,', (write, read, otherWrite, otherRead) => {
  describe.each([
    ['a model', listModels(write, read)],
    ['a judge', listJudges(write, read)],
  ])('%s', (_, owns) => {
    it.each<[string, Model | Judge]>(owns)('that %s judges only its own names', async (_, own) => {
      expect(await judgeBoth(own, write, read)).toEqual(['pass', 'violation']);
      expect(await judgeBoth(own, otherWrite, otherRead)).toEqual([REFUSAL, REFUSAL]);
    });
  });
});

it('one unknown name is enough, even if it comes late', async () => {
  const start = Array.from({ length: 2100 }, (): Call => ['put', 1]);
  for (const own of [createModel('put', 'get', (state) => state), createJudge(is('put'), is('get'), true)])
    expect((await check(own, [...start, ['set', 7], ['get', null, 7]])).error).toEqual(REFUSAL);
});

it('a judge may know several spellings of one function, and only one of another', async () => {
  const judge = createJudge(is('write'), (f) => f === 'read' || f === 'get', false);
  expect(await judgeBoth(judge, 'write', 'read')).toEqual(['pass', 'violation']);
});

it('a judge that reports each finding only once keeps its violation', async () => {
  const reported = new Set<string>();
  const judge: Judge = (history) =>
    (createJudge(is('set'), is('get'), true)(history) as Finding[]).filter(
      ({ text }) => !reported.has(text) && reported.add(text),
    );
  const calls: Call[] = [
    ['set', 7],
    ['get', null, 6],
  ];
  expect((await check(judge, calls)).outcome).toBe('violation');
});

it('a judge that shows on a few calls that it knows the names sees a long history only once', async () => {
  const lengths: number[] = [];
  const judge: Judge = (history) => {
    lengths.push(history.length);
    return createJudge(is('set'), is('get'), false)(history);
  };
  await check(
    judge,
    Array.from({ length: 200 }, (_, at): Call => (at % 2 === 0 ? ['set', at] : ['get', null, at - 1])),
  );
  expect(lengths.filter((length) => length === 200)).toHaveLength(1);
});

it('a model knows a name that it handles only for a late argument', async () => {
  const step: Model['step'] = (state, { f, value }) =>
    f === 'put' ? value : f === 'set' && value === 20 ? undefined : state;
  const calls = Array.from({ length: 21 }, (_, at): Call => ['set', at]);
  expect((await check({ init: () => 0, step }, calls)).outcome).toBe('violation');
});
