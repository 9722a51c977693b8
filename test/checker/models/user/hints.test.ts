import { describe, expect, it } from 'vitest';
import { judge } from '../../../../checker/judge.ts';
import { collectHints } from '../../../../checker/models/user/hints.ts';
import { type Model, OPTIONAL_FUNCTIONS } from '../../../../checker/models/user/user-model.ts';
import { partitionBy } from '../../../../checker/porcupine-ts/src/index.ts';
import type { Invocation, Json, Operation } from '../../../../history/operation.ts';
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
const compile = (source: string): Model => new Function('init', 'next', `return ${source}`)(init, step);

const judgeBy = (own: Model, seen: number, push?: string) =>
  judge(historyOf(seen, push), { model: { name: 'mine', own } });

async function expectRightVerdicts(own: Model): Promise<void> {
  expect(whyInvalidExport('model', own)).toBeNull();
  expect(whyInvalidExport('workload', { name: 'mine', next: init, model: own })).toBeNull();
  const verdicts = [12, 21, 3].map((seen) => judgeBy(own, seen));
  expect(await Promise.all(verdicts)).toMatchObject(['pass', 'pass', 'violation'].map((outcome) => ({ outcome })));
}

it.each(OPTIONAL_FUNCTIONS)('a member %s that is no function is no hint', (name) =>
  expectRightVerdicts({ init, step, [name]: 3 }),
);

describe.each(['equal', 'hash', 'observes', 'effect', 'stateAfter', 'cutStates', 'provides'])(
  'a model is refused if its %s',
  (name) => {
    it.each([
      ['is a helper', `{ init, ${name}: () => true, step(...args) { return this.${name}() && next(...args) } }`],
      [
        'is a helper that it calls without this',
        `((${name}) => ({ init, ${name}, step: (...args) => ${name}() && next(...args) }))(() => true)`,
      ],
      [
        'is a callback',
        `{ init, ${name}: () => true, step(...args) { return args.every(this.${name}) && next(...args) } }`,
      ],
      [
        'is a helper of a private method',
        `new (class {
        init = init;
        step(...args) { return this.#apply(args) }
        #apply(args) { return this.${name}(args) }
        ${name}(args) { return next(...args) }
      })()`,
      ],
      ['takes too many arguments', `{ init, step: next, ${name}: (a, b, c) => true }`],
      [
        'handles an operation',
        `{ init, look: next, ${name}: (...args) => next(...args), step(...args) { return this[args[1].f](...args) } }`,
        name,
      ],
    ])('%s', async (_, source, push?: string) => {
      expect(await judgeBy(compile(source), 21, push)).toMatchObject({
        outcome: 'broken',
        reasons: [expect.stringMatching(`calls "${name}" as a hint.*rename it`)],
      });
    });
  },
);

it('a class may define hints, bind them, mention them, and call one from another', () =>
  expectRightVerdicts(
    compile(`new (class {
      constructor() { this.observes = this.observes.bind(this) }
      init = init;
      // A look observes the state, and has no effect.
      step(...args) { return next(...args) }
      observes({ f }) { return f === 'look' }
      stateAfter(call, result) { return this.observes(call) ? result : undefined }
    })()`),
  ));

it.each(['partition', 'replay', 'misfit', 'specialised'])('an error says to rename a stray %s', async (name) => {
  const own: Model = { init, step, [name]: () => 7 };
  expect(await judge(historyOf(12), { model: { name: 'mine', own } })).toMatchObject({
    outcome: 'broken',
    reasons: [expect.stringMatching(`calls "${name}" as a hint.*rename it`)],
  });
});

it('a model may call the hints that cannot change a verdict in silence', () => {
  const model: Model = {
    ...compile('{ init, step() { lodash.partition(this.misfit(), this.describe()) } }'),
    partition: partitionBy(({ f }: Invocation) => f),
    misfit: () => undefined,
    describe: ({ f }: Invocation) => f,
  };
  expect(Object.keys(collectHints('mine', model, historyOf(12)))).toEqual(['describe', 'misfit', 'partition']);
});
