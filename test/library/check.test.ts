import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  check,
  checkFiles,
  type Json,
  type Judge,
  type ListedOperation,
  type Model,
  OrdealError,
} from '../../index.ts';
import { scratchDirectory } from '../history/scratch.ts';

/** One call after another, by two clients in turn. */
const inTurn = (...calls: [f: string, value: Json, result?: Json][]): ListedOperation[] =>
  calls.map(([f, value, result = null], at) => ({
    process: at % 2,
    f,
    key: 'x',
    value,
    result,
    outcome: 'ok',
    invokedAt: 100 * at,
    completedAt: 100 * at + 50,
  }));

const FINE = inTurn(['write', 1], ['write', 2], ['read', null, 2]);
const STALE = inTurn(['write', 1], ['write', 2], ['read', null, 1]);
const LOST = inTurn(['add', 1], ['add', 2], ['read', null, [1]]);

async function failureOf(...[history, model, options]: Parameters<typeof check>): Promise<OrdealError> {
  const error = await check(history, model, { reports: scratchDirectory(), ...options }).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(OrdealError);
  return error;
}

it('a correct history resolves to its verdict, and gets no report', async () => {
  const reports = scratchDirectory();
  expect(await check(FINE, 'auto', { reports })).toMatchObject({
    outcome: 'pass',
    model: 'cas-register',
    anomalies: [],
    statistics: { operations: 3 },
  });
  expect(readdirSync(reports)).toEqual([]);
});

it('a violation rejects with a sentence, the verdict and the path of a report', async () => {
  const { name, message, outcome, verdict, report } = await failureOf(STALE);
  expect(name).toBe('OrdealError');
  expect(outcome).toBe('violation');
  expect(verdict.anomalies.length).toBe(1);
  expect(message.split('\n')).toEqual([expect.stringMatching(/^Stale read: .* returned 1/), `Report: ${report}`]);
  expect(readFileSync(String(report), 'utf8')).toContain('Stale read');
});

it('a violation is still told if its report cannot be written', async () => {
  const reports = join(scratchDirectory(), 'a-file');
  writeFileSync(reports, '');
  expect(await failureOf(STALE, 'auto', { reports })).toMatchObject({
    outcome: 'violation',
    report: null,
    message: expect.stringMatching(/^Stale read.*\nNo report: .*a-file/),
  });
});

it.each<[string, string, RegExp, ...Parameters<typeof check>]>([
  ['an empty history', 'vacuous', /no operation/, []],
  ['a check without time', 'unknown', /out of time/, FINE, 'auto', { timeMs: 0 }],
  ['a lost element', 'violation', /^Lost element/, LOST, 'g-set'],
  ['the same in a history that was cut short', 'unknown', /may only be late/, LOST, 'g-set', { cutShort: true }],
  ['a misspelt model', 'broken', /unknown model "regster"; available: /, FINE, 'regster'],
])('%s rejects as %s', async (_, outcome, message, ...given) => {
  expect(await failureOf(...given)).toMatchObject({ outcome, message: expect.stringMatching(message) });
});

it('a weaker promise accepts what only linearizability forbids', async () => {
  expect((await check(STALE, 'auto', { expect: 'read-your-writes' })).outcome).toBe('pass');
});

describe('a list of operations', () => {
  it('is judged or refused as the same lines in a file are', () => {
    const reports = scratchDirectory();
    const file = join(reports, 'history.ndjson');
    const changes = fc.constantFrom<object>(
      ...['success', 'OK', 'done?', true, null, undefined].map((outcome) => ({ outcome })),
      ...[null, 0, 999, 'late'].map((completedAt) => ({ completedAt })),
      ...[{ process: undefined }, { process: 'a' }, { index: 0 }, { key: 1 }, { result: false }, { reslt: 1 }],
    );
    return fc.assert(
      fc.property(fc.constantFrom(FINE, STALE), fc.nat(2), changes, async (history, position, change) => {
        const list = history.map((one, at) => (at === position ? { ...one, ...change } : one));
        writeFileSync(file, list.map((one) => `${JSON.stringify(one)}\n`).join(''));
        const { outcome = 'broken' } = await check(list, 'auto', { reports }).catch((error) => error);
        expect(outcome).toBe((await checkFiles(file).next()).value.outcome);
      }),
      {
        numRuns: 50,
        examples: [
          [STALE, 2, { outcome: 'success' }],
          [STALE, 2, { outcome: undefined }],
        ],
      },
    );
  });

  it("reaches a user's judge with its own names, values and times", async () => {
    const list = inTurn(['set', ':a', 7], ['poll', null, 2 ** 60]).map((one) => ({
      ...one,
      invokedAt: one.invokedAt + 0.5,
    }));
    await check(list, (history) => {
      expect(history).toMatchObject([list[0], { ...list[1], result: 2n ** 60n }]);
      return [];
    });
  });

  it("may have a driver's OK as the result of a write", async () =>
    expect((await check(inTurn(['write', 1, 'OK'], ['read', null, 1]))).outcome).toBe('pass'));

  it('may be in any order', async () => {
    expect((await check([...FINE].reverse())).outcome).toBe('pass');
    expect((await failureOf([...STALE].reverse())).outcome).toBe('violation');
  });

  it.each([{}, { outcome: undefined, completedAt: undefined }])(
    'may hold a call without an answer: %o',
    async (end) => {
      const open = { process: 2, f: 'write', key: 'x', value: 3, invokedAt: 60, ...end };
      const { statistics } = await check([...inTurn(['write', 1], ['read', null, 3]), open]);
      expect(statistics).toMatchObject({ ok: 2, info: 1 });
    },
  );
});

describe("a user's own", () => {
  const largest: Model<number> = {
    init: () => 0,
    step: (held, { f, value }, result) =>
      f === 'write' ? Math.max(held, Number(value)) : result === undefined || result === held ? held : undefined,
  };

  it('model decides in place of the built-in one', async () => {
    const writes: [string, Json][] = [
      ['write', 2],
      ['write', 1],
    ];
    expect((await check(inTurn(...writes, ['read', null, 2]), largest)).outcome).toBe('pass');
    expect((await failureOf(inTurn(...writes, ['read', null, 1]), largest)).outcome).toBe('violation');
  });

  it('model that throws is broken, and names the function', async () => {
    const step = (): never => {
      throw new Error('a typo');
    };
    expect((await failureOf(FINE, { ...largest, step })).verdict).toMatchObject({
      outcome: 'broken',
      reasons: [expect.stringContaining('step of the model your model threw: a typo; it got the state')],
    });
  });

  it('judge passes, accuses in its own words, or says why it cannot decide', async () => {
    expect(await check(STALE, () => [])).toMatchObject({ outcome: 'pass', model: 'your model' });
    const accusing: Judge = (history) => [{ text: 'x was read', operations: history.slice(-1) }];
    expect([await failureOf(FINE, accusing), await failureOf(FINE, () => 'too short')]).toMatchObject([
      { outcome: 'violation', message: expect.stringContaining('x was read') },
      { outcome: 'unknown', message: expect.stringContaining('too short') },
    ]);
  });
});

it.each<[string, unknown[]]>([
  ['expects the result of record()', [null]],
  ['expects the result of record()', [{ operations: FINE }]],
  ['the operation at position 3 has no "f"', [[...FINE, null]]],
  ['the operation at position 0 has no "invokedAt"', [[{ process: 0, f: 'read' }]]],
  ['options come third', [FINE, { timeMs: 5 }]],
  ['options come third', [FINE, null]],
  ['position 0 holds NaN', [inTurn(['read', null, Number.NaN])]],
  ['did you mean "sequential"', [FINE, 'auto', { expect: 'sequental' }]],
])('wrong use is no verdict, and says: %s', async (message, given) => {
  const error = await check(...(given as Parameters<typeof check>)).catch((thrown) => thrown);
  expect(error).not.toBeInstanceOf(OrdealError);
  expect(error.message).toContain(message);
});

it('warns of an option that it does not know', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  await check(FINE, 'auto', { expects: 'sequential' } as object);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('"expects" (did you mean "expect"?)'));
});
