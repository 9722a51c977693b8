import { describe, expect, it } from 'vitest';
import { judge } from '../../../../checker/judge.ts';
import { collectHints } from '../../../../checker/models/user/hints.ts';
import { type BasicModel, type Model, OPTIONAL_FUNCTIONS } from '../../../../checker/models/user/user-model.ts';
import { partitionBy } from '../../../../checker/porcupine-ts/src/index.ts';
import type { Invocation, Json, Operation } from '../../../../history/operation.ts';
import { check } from '../../../../library/check.ts';
import { whyInvalidExport } from '../../../../trial/spec/file-checks.ts';

/** Two concurrent calls push the digits 1 and 2, and a later one looks at the number. */
const historyOf = (seen: number, push = 'push'): Operation[] =>
  [
    { f: push, value: 1, result: null, invokedAt: 0, completedAt: 5 },
    { f: push, value: 2, result: null, invokedAt: 1, completedAt: 6 },
    { f: 'look', value: null, result: seen, invokedAt: 7, completedAt: 8 },
  ].map((call, index) => ({ ...call, index, process: index, key: null, outcome: 'ok', error: null, node: null }));

const init = () => 0;
function step(state: number, { f, value }: Invocation, result: Json | undefined): number | undefined {
  if (f !== 'look') return 10 * state + Number(value);
  return result === undefined || result === state ? state : undefined;
}
const compile = (source: string): BasicModel => new Function('init', 'next', `return ${source}`)(init, step);

async function expectRightVerdicts(own: BasicModel, push?: string): Promise<void> {
  expect(whyInvalidExport('model', own)).toBeNull();
  expect(whyInvalidExport('workload', { name: 'mine', next: init, model: own })).toBeNull();
  const verdicts = [12, 21, 3].map((seen) => judge(historyOf(seen, push), { model: { name: 'mine', own } }));
  expect(await Promise.all(verdicts)).toMatchObject(['pass', 'pass', 'violation'].map((outcome) => ({ outcome })));
}

describe.each(OPTIONAL_FUNCTIONS)('a model may use the name %s', (name) => {
  it('for data', () => expectRightVerdicts({ init, step, [name]: 3 }));

  it('for a helper', () =>
    expectRightVerdicts(
      compile(`{ init, ${name}: () => true, step(...args) { return this.${name}() && next(...args) } }`),
    ));

  it('for a helper of a private method', () =>
    expectRightVerdicts(
      compile(`new (class {
        init = init;
        step(...args) { return this.#apply(args) }
        #apply(args) { return this.${name}(args) }
        ${name}(args) { return next(...args) }
      })()`),
    ));

  it('for the handler of an operation', () =>
    expectRightVerdicts(
      compile(
        `{ init, look: next, ${name}: (...args) => next(...args), step(...args) { return this[args[1].f](...args) } }`,
      ),
      name,
    ));
});

it.each(['partition', 'replay', 'misfit', 'specialised'])('an error says to rename a stray %s', async (name) => {
  const own = { init, step, [name]: () => 7 };
  expect(await judge(historyOf(12), { model: { name: 'mine', own } })).toMatchObject({
    outcome: 'broken',
    reasons: [expect.stringMatching(`calls "${name}" as a hint.*rename it`)],
  });
});

it('a hint that decides the verdict or its text stays one although the model calls it', () => {
  const model = {
    ...compile('{ init, step() { lodash.partition(this.misfit(), this.describe()) } }'),
    partition: partitionBy(({ f }: Invocation) => f),
    misfit: () => undefined,
    describe: ({ f }: Invocation) => f,
  };
  expect(Object.keys(collectHints('mine', model, historyOf(12)))).toEqual(['describe', 'misfit', 'partition']);
});

it('the types admit own members, and still describe hints', async () => {
  class Digits implements Model<number> {
    init = init;
    step = step;
    effect(state: number, digit: number, base: number): number {
      return base * state + digit;
    }
  }
  const withData = { init, step, partition: 3 };
  const hinted: Model<number> = { init, step, describeState: (state) => state.toFixed(1) };
  const text: string | undefined = hinted.describeState?.(1);
  expect(text).toBe('1.0');
  for (const model of [new Digits(), withData, hinted]) await check(historyOf(21), model);
});

it('the types let a hint be passed on as a callback, beside a helper with the name of another', () => {
  const model: Model<number> = {
    init: () => 0,
    step: (state) => state,
    describeState: (state) => state.toFixed(1),
    partition: (text: string, at: number) => text.slice(at),
  };
  const described: string[] = [1].map(model.describeState ?? String);
  expect(described).toEqual(['1.0']);
});

it('a hint stays one if the model only mentions it, and a helper is found however it is called', () => {
  const listHints = (body: string): string[] => {
    const model = compile(`{ init, observes: () => false, step(...args) { ${body}; return next(...args) } }`);
    const { observes } = model as Model;
    const names = Object.keys(collectHints('mine', model, historyOf(12)));
    expect((model as Model).observes).toBe(observes);
    return names;
  };
  expect(listHints("const text = 'observes'; [text].map(String)")).toEqual(['observes']);
  expect(listHints('const { observes } = this; if (args.length > 3) observes()')).toEqual([]);
  expect(listHints("this['obs' + 'erves']()")).toEqual([]);
  expect(listHints('if (next(...args) === undefined) this.observes()')).toEqual([]);
});
