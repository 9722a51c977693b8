/** Which name a judge gets depends on what it does, and not on how it is written. */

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

/** A correct history, and one whose last read is stale. `padding` makes it long. */
async function judgeBoth(own: Judge, read = 'get', padding = 0): Promise<string[]> {
  const start = Array.from({ length: padding }, (): Call => ['ping', null]);
  const results = [8, 7].map((found) => check(own, [...start, ['set', 7], ['set', 8], [read, null, found]]));
  return (await Promise.all(results)).map(({ outcome }) => outcome);
}

/** `lenient` skips a read before the first write, so an unknown write gives a pass. Otherwise it gives a violation. */
const createJudge =
  (isWrite: NameTest, isRead: NameTest, lenient: boolean, onOther = (_: Operation): Finding[] => []): Judge =>
  (history) => {
    let latest: unknown;
    return history.flatMap((call) => {
      // Reading every field at once hides which of them matter.
      const { f, value, result } = { ...call };
      if (isWrite(f)) latest = value;
      else if (!isRead(f)) return f === 'ping' ? [] : onOther(call);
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

describe.each([true, false])('a judge that is lenient: %s', (lenient) => {
  describe.each([
    ['set', 'get', 'get'],
    ['put', 'get', 'get'],
    ['write', 'read', 'get'],
    ['write', 'get', 'load'],
    ['set', 'read', 'load'],
  ])('and knows %s and %s, for a file with set and %s,', (write, read, recorded) => {
    it.each<[string, Judge]>([
      ['ignores other names', createJudge(is(write), is(read), lenient)],
      ['throws on other names', createJudge(is(write), is(read), lenient, fail)],
      ['reports other names', createJudge(is(write), is(read), lenient, (call) => [{ text: '?', operations: [call] }])],
      ['takes other names for reads', createJudge(is(write), (f) => f !== 'ping', lenient)],
      ['takes other names for writes', createJudge((f) => f !== read && f !== 'ping', is(read), lenient)],
    ])('keeps its verdicts if it %s', async (_, judge) => {
      expect(await judgeBoth(judge, recorded)).toEqual(['pass', 'violation']);
    });
  });
});

it('a judge that knows only synonyms keeps its verdicts on a history that is longer than the samples', async () => {
  expect(await judgeBoth(createJudge(is('write'), is('get'), true), 'load', 50)).toEqual(['pass', 'violation']);
});

it('a judge that knows both names gets the recorded one, although the other would pass', async () => {
  const judge: Judge = (history) =>
    history.some(({ f }) => f === 'put') ? [] : createJudge(is('set'), is('get'), true)(history);
  expect(await judgeBoth(judge)).toEqual(['pass', 'violation']);
});

it("a file is refused if the judge's last else may be meant for its name, and the verdict depends on that", async () => {
  // A put overwrites, and any other update only fills an empty key.
  const judge: Judge = (history) => {
    let held: unknown;
    return history.flatMap((call) => {
      if (call.f === 'get') return call.result === held ? [] : [{ text: 'wrong', operations: [call] }];
      held = call.f === 'put' ? call.value : (held ?? call.value);
      return [];
    });
  };
  const readAfter = (found: number) =>
    check(judge, [
      ['set', 7],
      ['set', 8],
      ['get', null, found],
    ]);
  expect((await readAfter(8)).error).toMatch(/knows put.* set .*--map/);
  expect((await readAfter(9)).outcome).toBe('violation');
});

it('a judge that reports each finding only once keeps its violation', async () => {
  const reported = new Set<string>();
  const judge: Judge = (history) =>
    (createJudge(is('set'), is('get'), true)(history) as Finding[]).filter(
      ({ text }) => !reported.has(text) && reported.add(text),
    );
  expect(
    (
      await check(judge, [
        ['set', 7],
        ['get', null, 6],
      ])
    ).outcome,
  ).toBe('violation');
});

describe('a judge that keeps state between its calls', () => {
  const createRemembering = (write: string): Judge => {
    let latest: unknown;
    return (history) =>
      history.flatMap((call) => {
        if (call.f === write) latest = call.value;
        const isStale = call.f === 'get' && latest !== undefined && call.result !== latest;
        return isStale ? [{ text: 'stale', operations: [call] }] : [];
      });
  };
  const readAfterTwoSets = (found: number): Call[] => [
    ['set', 7],
    ['set', 8],
    ['get', null, found],
  ];

  it('keeps its verdicts if it knows the recorded names', async () => {
    expect((await check(createRemembering('set'), readAfterTwoSets(8))).outcome).toBe('pass');
    expect((await check(createRemembering('set'), readAfterTwoSets(7))).outcome).toBe('violation');
  });

  it('does not pass a stale read if it knows only a synonym', async () => {
    expect(['violation', 'broken']).toContain((await check(createRemembering('put'), readAfterTwoSets(7))).outcome);
  });

  it('does not accuse the store of what it saw while its names were tried', async () => {
    const written = new Set<unknown>();
    const judge: Judge = (history) =>
      history.flatMap((call) => {
        if (call.f !== 'put') return [];
        const isRepeated = written.has(call.value);
        written.add(call.value);
        return isRepeated ? [{ text: 'written twice', operations: [call] }] : [];
      });
    expect((await check(judge, readAfterTwoSets(8))).error).toMatch(/keep its state inside/);
  });
});

it('a judge that knows the recorded names sees a long history only once', async () => {
  const lengths: number[] = [];
  const judge: Judge = (history) => {
    lengths.push(history.length);
    return createJudge(is('set'), is('get'), true)(history);
  };
  await check(
    judge,
    Array.from({ length: 200 }, (_, at): Call => (at % 2 === 0 ? ['set', at] : ['get', null, at - 1])),
  );
  expect(lengths.filter((length) => length === 200)).toHaveLength(1);
});

it('a state machine keeps a name that it handles only for a late argument', async () => {
  const step: Model['step'] = (state, { f, value }) =>
    f === 'put' ? value : f === 'set' && value === 20 ? undefined : state;
  const calls = Array.from({ length: 21 }, (_, at): Call => ['set', at]);
  expect((await check({ init: () => 0, step }, calls)).notes.join()).not.toContain('other names');
});
