/** A user's model gets the same treatment from `judge` and from `ordeal/checker`. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judge } from '../../../../checker/judge.ts';
import type { Model } from '../../../../checker/models/user/user-model.ts';
import { check, partitionBy } from '../../../../checker/porcupine-ts/src/index.ts';
import { markVacuousIfUntested } from '../../../../checker/vacuous.ts';
import type { Invocation, Json, Operation } from '../../../../history/operation.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../../../reports/trial/trial-data.ts';

/** Without a result, the call timed out. Without times, it follows the one before. */
type Call = readonly [f: string, value: Json, result?: Json | undefined, from?: number, takes?: number];

const historyOf = (calls: readonly Call[]): Operation[] =>
  calls.map(([f, value, result, from, takes = 1], index) => ({
    ...{ index, process: index, f, key: null, value, result: result ?? null, error: null, node: null },
    outcome: result === undefined ? 'info' : 'ok',
    invokedAt: from ?? 2 * index,
    completedAt: result === undefined ? null : (from ?? 2 * index) + takes,
  }));

const judgeCalls = (own: Model, calls: readonly Call[]) => judge(historyOf(calls), { model: { name: 'mine', own } });

/** Expects an outcome, or a part of the refusal. */
async function expectBoth(model: Model, calls: readonly Call[], expected: string): Promise<void> {
  const verdict = await judgeCalls(model, calls);
  const operations = historyOf(calls).map(({ index, f, key, value, invokedAt, completedAt }) => ({
    ...{ id: index, process: index, call: invokedAt, return: completedAt },
    ...{ input: { f, key, value }, output: calls[index]![2] },
  }));
  const inPackage = () =>
    check({ name: 'mine', ...(!model.equal && { key: JSON.stringify }), ...model } as never, operations).outcome;
  if (['pass', 'violation', 'vacuous'].includes(expected)) {
    expect(verdict).toMatchObject({ outcome: expected });
    // The package has no outcome for a history that tests nothing.
    expect(inPackage()).toBe(expected === 'vacuous' ? 'pass' : expected);
  } else {
    expect(verdict).toMatchObject({ outcome: 'broken', reasons: [expect.stringContaining(expected)] });
    expect(inPackage).toThrow(expected);
  }
}

interface Sum {
  readonly sum: number;
}
const createSumModel = (reply = (ok: boolean, next: Sum): unknown => (ok ? next : undefined)): Model<Sum, unknown> => ({
  init: () => ({ sum: 0 }),
  key: ({ sum }) => `${sum}`,
  step: (state, { f, value }, result) =>
    f === 'bump'
      ? reply(true, { sum: state.sum + Number(value) })
      : reply(result === undefined || result === state.sum, state),
});
const bump = (value: number, result: Json = null): Call => ['bump', value, result];
const level = (result: Json): Call => ['level', null, result];

describe('a model that rejects no answer', () => {
  it.each<[string, (ok: boolean, next: Sum) => unknown]>([
    ['a list of states', (ok, next) => (ok ? [next] : [])],
    ['a pair', (ok, next) => [ok, next]],
    ['a record', (ok, state) => ({ ok, state })],
    ['a word', (ok, next) => (ok ? next : 'illegal')],
    ['the next state anyway', (_, next) => next],
  ])('gives no pass if it returns %s', async (_, reply) => {
    for (const calls of [[level(99)], [bump(1), level(99)], [...Array(200).fill(bump(1)), level(99)]])
      await expectBoth(createSumModel(reply), calls, 'rejects no answer');
  });

  it('is not suspected if the history is tiny, or reads late', async () => {
    await expectBoth(createSumModel(), [bump(0, 'OK')], 'vacuous');
    await expectBoth(createSumModel(), [...Array(200).fill(bump(1)), level(200)], 'pass');
    const unknownStart: Model = {
      init: () => '?',
      step: (at, _, result) => (at === '?' || at === result ? result : undefined),
    };
    await expectBoth(unknownStart, [['read', null, 3]], 'pass');
  });

  it.each<[string, Model, Json[]]>([
    ['ignores', createSumModel(), [11, 12]],
    ['stores', { init: () => [], step: (_, __, result) => [result ?? 0] }, [7, 8]],
    ['obeys', { init: () => 0, step: (at, { value }, result) => (result === false ? at : value) }, [false, true]],
  ])('is not refused if it %s the answers of writes', (_, model, answers) =>
    expectBoth(
      model,
      answers.map((answer) => bump(1, answer)),
      'vacuous',
    ),
  );
});

it.each<[Json, string[]]>([
  [5, ['not judged: one answer of bump, 5']],
  [0, ['not judged: one answer of bump, 0']],
  ['OK', []],
  [{ value: '' }, []],
])('a pass names the ignored answer %j, unless it only acknowledges', async (answer, reasons) => {
  const options = { model: { name: 'mine', own: createSumModel() }, everyAnswer: true };
  expect(await judge(historyOf([bump(1, answer), level(1)]), options)).toMatchObject({ outcome: 'pass', reasons });
});

it('a history is vacuous only if the model could have rejected none of it, whatever its functions are called', () => {
  const names = fc.shuffledSubarray(['read', 'get', 'put', 'acquire', 'release', 'txn', 'dequeue', 'enter', 'leave'], {
    minLength: 2,
  });
  const limits = fc.constantFrom(1, 4, Infinity);
  return fc.assert(
    fc.property(names, limits, fc.constantFrom(null, true, 'OK'), async ([up = '', down = ''], limit, answer) => {
      const own: Model<number> = {
        init: () => 0,
        step: (held, { f }) => (f === down ? held - 1 : held < limit ? held + 1 : undefined),
      };
      const calls = Array.from({ length: 10 }, (_, at): Call => [at % 2 === 0 ? up : down, null, answer]);
      const { outcome } = markVacuousIfUntested(await judgeCalls(own, calls), historyOf(calls), { name: 'mine', own });
      expect(outcome).toBe(limit === Infinity ? 'vacuous' : 'pass');
    }),
    { numRuns: 60 },
  );
});

it('an answer that fits the initial state could have been wrong', () =>
  expectBoth(createSumModel(), [level(0)], 'pass'));

describe('a model that merges states', () => {
  const { init, step } = createSumModel();
  const branching: Model<Sum, unknown> = {
    nondeterministic: true,
    init: () => [init()],
    step: (state, call, result) =>
      call.f === 'bump' ? [state, step(state, call, result)] : step(state, call, result) && [state],
  };
  it.each<[string, Model]>([
    ['equal', { init, step, equal: () => true }],
    ['key', { init, step, key: () => 0 }],
    ['key', { ...branching, key: () => 0 }],
  ])('accuses nobody if its %s merges too much', (name, model) =>
    expectBoth(
      model,
      [bump(1), ['bump', 2], level(model.nondeterministic ? 2 : 3)],
      `${name} of the model mine takes different states`,
    ),
  );

  it('still accuses if they answer alike', () =>
    expectBoth({ ...createSumModel(), init: () => ({ sum: 0, isNew: true }) }, [bump(0), level(1)], 'violation'));
});

describe('a model that forgets timeouts', () => {
  const queue = (wrap: (item: Json) => Json, ifUnknown: (items: Json[]) => Json[] | undefined): Model<Json[]> => ({
    init: () => [],
    step(items, { f, value }, result) {
      if (f === 'in') return [...items, value];
      if (result === undefined) return ifUnknown(items);
      return JSON.stringify(result) === JSON.stringify(wrap(items[0] ?? null)) ? items.slice(1) : undefined;
    },
  });

  it.each([(item: Json) => item, (item: Json) => ({ ok: true, item })])('accuses nobody: %s', async (wrap) => {
    const taking = (last: string): Call[] => [
      ['in', 'a', null],
      ['in', 'b', null],
      ['out', null],
      ['out', null, wrap(last)],
    ];
    const rejecting = queue(wrap, () => undefined);
    const skipping = queue(wrap, (items) => items);
    const correct = queue(wrap, (items) => items.slice(1));
    await expectBoth(rejecting, taking('b'), 'but rejects it with undefined');
    await expectBoth(skipping, taking('b'), 'but skips it with undefined');
    await expectBoth(rejecting, taking('a'), 'pass');
    await expectBoth(correct, taking('c'), 'violation');
  });

  it('still accuses if only reads timed out', () =>
    expectBoth(
      { init: () => 0, step: (at, _, result) => (at === result ? at : undefined) },
      [['level', null], level(1)],
      'violation',
    ));
});

describe('a nondeterministic model', () => {
  /** A bump counts once or twice, and the level is only told roughly. */
  const rough: Model<Sum, Sum[]> = {
    nondeterministic: true,
    init: () => [{ sum: 0 }, { sum: 3 }],
    step({ sum }, { f, value }, result) {
      if (f === 'bump') return [1, 2].map((times) => ({ sum: (sum + times * Number(value)) % 8 }));
      return result === undefined || result === sum >> 1 ? [{ sum }] : [];
    },
  };
  const hasOrder = (state: Sum, rest: readonly Operation[]): boolean =>
    rest.every(({ outcome }) => outcome === 'info') ||
    rest.some((one) => {
      if (rest.some(({ completedAt }) => completedAt !== null && completedAt < one.invokedAt)) return false;
      const others = rest.filter((other) => other !== one);
      return rough
        .step(state, one, one.outcome === 'ok' ? one.result : undefined)!
        .some((next) => hasOrder(next, others));
    });

  it('agrees with brute force over all orders and choices', async () => {
    const call = fc
      .tuple(fc.nat(2), fc.nat(3), fc.nat(5), fc.nat(12), fc.nat(5))
      .map(([kind, n, luck, from, takes]): Call => {
        const [f, value, result] = kind === 0 ? bump(n) : level(n);
        return [f, value, luck === 0 ? undefined : result, from, takes];
      });
    const hinted: typeof rough = { ...rough, equal: (a, b) => a.sum === b.sum, observes: ({ f }) => f === 'level' };
    const outcomes = new Set<string>();
    await fc.assert(
      fc.property(fc.array(call, { minLength: 1, maxLength: 7 }), async (calls) => {
        const outcome = rough.init().some((state) => hasOrder(state, historyOf(calls))) ? 'pass' : 'violation';
        outcomes.add(outcome);
        const answered = calls.filter(([, , result]) => result !== undefined);
        const onlyBumps = answered.length > 0 && answered.every(([f]) => f === 'bump');
        for (const model of [rough, hinted]) await expectBoth(model, calls, onlyBumps ? 'vacuous' : outcome);
      }),
      { numRuns: 100 },
    );
    expect(outcomes.size).toBe(2);
  });

  it('must return lists', () =>
    expectBoth({ ...createSumModel(), nondeterministic: true }, [bump(1)], 'a list of states'));
});

describe('a violation without a small core', () => {
  const amounts = Array.from({ length: 200 }, (_, at) => 1000 + at * at);
  const total = amounts.reduce((a, b) => a + b);
  const calls: Call[] = [
    ['bump', 1],
    ...amounts.map((amount) => bump(amount)),
    level(total),
    ['bump', 2],
    level(total - 1),
    bump(1),
  ];

  it("lists each of a nondeterministic model's states once", async () => {
    const model = createSumModel();
    const step: Model['step'] = (state, operation, result) => {
      const next = model.step(state as never, operation, result);
      return next === undefined ? [] : result === undefined ? [state, next] : [next];
    };
    const { anomalies } = await judgeCalls({ nondeterministic: true, init: () => [model.init()], step }, calls);
    const states = anomalies[0]?.facts.possibleStates as string[];
    expect(states.toSorted()).toEqual([0, 1, 2, 3].map((n) => `{"sum":${total + n}}`));
  });

  it('names the culprit and the possible states, with bounded effort', async () => {
    let steps = 0;
    const verdict = await judgeCalls(
      createSumModel((ok, next) => (++steps && ok ? next : undefined)),
      calls,
    );
    const { culprit, facts } = verdict.anomalies[0]!;
    expect(culprit).toBe(203);
    expect((facts.possibleStates as string[]).toSorted()).toEqual([0, 1, 2, 3].map((n) => `{"sum":${total + n}}`));
    expect(describeTrialVerdict(trialOfHistory('sums', historyOf(calls), verdict, {}, []))).toContain(
      `returned ${total - 1}, the first answer that no order explains; possible states there include {"sum":`,
    );
    expect(steps).toBeLessThan(100_000);
  });

  it('gets one from `stateAfter`', async () => {
    const model: Model = { ...createSumModel(), stateAfter: ({ f }, sum) => (f === 'level' ? { sum } : undefined) };
    expect((await judgeCalls(model, calls)).anomalies[0]?.core).toEqual([201, 203]);
  });
});

it('a model may partition a key, and refuse operations', async () => {
  await expectBoth(
    { ...createSumModel(), partition: partitionBy(({ f }: Invocation) => f) },
    [bump(1), level(0)],
    'pass',
  );
  await expectBoth({ ...createSumModel(), misfit: () => 'too much' }, [bump(1)], 'too much');
});
