import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judge } from '../../../../checker/judge.ts';
import { translateOperations } from '../../../../checker/linearizability.ts';
import type { HistoryModel } from '../../../../checker/models/history-model.ts';
import { resolveModel } from '../../../../checker/models/registry.ts';
import type { Judge, Model } from '../../../../checker/models/user/user-model.ts';
import { check } from '../../../../checker/porcupine-ts/src/index.ts';
import type { Operation } from '../../../../history/operation.ts';

const historyOf = (calls: readonly (readonly [writes: boolean, value: number, from: number, takes: number])[]) =>
  calls.map(
    ([writes, value, invokedAt, takes], index): Operation => ({
      ...{ index, process: index, key: null, outcome: 'ok', error: null, node: null },
      ...(writes ? { f: 'write', value, result: null } : { f: 'read', value: null, result: value }),
      ...{ invokedAt, completedAt: invokedAt + takes },
    }),
  );
const histories = fc.array(fc.tuple(fc.boolean(), fc.nat(2), fc.nat(9), fc.nat(9)), { maxLength: 6 }).map(historyOf);
const TWO_WRITES = historyOf([
  [true, 1, 0, 5],
  [true, 2, 1, 5],
  [false, 1, 8, 1],
]);

const register = <S>(box: (value: number) => S, open: (state: S) => unknown): Model<S> => ({
  init: () => box(0),
  step: (state, { f, value }, result) =>
    f === 'write' ? box(value as number) : result === undefined || result === open(state) ? state : undefined,
});
const among = (...all: unknown[]) =>
  register(
    (at) => [all[at]],
    ([held]) => all.findIndex((one) => Object.is(one, held)),
  );

class Open {
  value: number;
  constructor(value: number) {
    this.value = value;
  }
}
class Closed {
  readonly label = 'closed';
  readonly #value: number;
  constructor(value: number) {
    this.#value = value;
  }
  read(): number {
    return this.#value;
  }
}
class Told extends Closed {
  toJSON(): number {
    return this.read();
  }
}

const READABLE: Record<string, Model> = {
  'a Map': register(
    (value) => new Map([['v', value]]),
    (state) => state.get('v'),
  ),
  'the order of a Set': register(
    (value) => ({ set: new Set([value, 0, 1, 2]) }),
    ({ set }) => [...set][0],
  ),
  'an instance': register(
    (value) => new Open(value),
    ({ value }) => value,
  ),
  'private fields with toJSON': register(
    (value) => new Told(value),
    (state) => state.read(),
  ),
  'a Date': register((value) => new Date(value), Number),
  bytes: register(
    (value) => new DataView(Uint8Array.of(value).buffer),
    (view) => view.getUint8(0),
  ),
  'undefined or NaN': among(null, undefined, Number.NaN),
  symbols: among(Symbol(), Symbol(), Symbol()),
  'a constant function': register(
    (value) => ({ value, read: Number }),
    ({ value, read }) => read(value),
  ),
};
const HIDDEN: Record<string, Model> = {
  'private fields': register(
    (value) => new Closed(value),
    (state) => state.read(),
  ),
  'a closure': register(
    (value) => ({ read: () => value }),
    (state) => state.read(),
  ),
  'a WeakMap': register(
    (value) => new WeakMap([[Open, value]]),
    (state) => state.get(Open),
  ),
};
const PLAIN = register(Number, Number);

const judgeWith = (operations: Operation[], own: Model | Judge) => judge(operations, { model: { name: 'mine', own } });
const inPackage = (operations: Operation[], model: object) =>
  check(
    { name: 'mine', ...model } as never,
    translateOperations(operations, resolveModel({ name: 'mine', own: PLAIN }, operations) as HistoryModel),
  );
const agrees = (outcomeOf: (operations: Operation[]) => Promise<{ outcome: string }>) =>
  fc.assert(
    fc.property(histories, async (operations) => {
      // The package has no outcome for a history that tests nothing.
      expect((await outcomeOf(operations)).outcome.replace('vacuous', 'pass')).toBe(
        inPackage(operations, { ...PLAIN, key: Number }).outcome,
      );
    }),
    { numRuns: 30, examples: [[TWO_WRITES]] },
  );

describe("a user's model whose state holds", () => {
  it.each(Object.entries({ ...READABLE, 'a BigInt': register(BigInt, Number) }))(
    '%s judges as one with numbers',
    (_, model) => agrees((operations) => judgeWith(operations, model)),
  );

  it.each(Object.entries(HIDDEN))('%s is asked for a key', async (_, model) =>
    expect(await judgeWith(TWO_WRITES, model)).toMatchObject({
      outcome: 'broken',
      reasons: [expect.stringContaining('add key(state)')],
    }),
  );

  it.each(Object.entries({ ...READABLE, ...HIDDEN }))('%s may use JSON as its key in the package', (_, model) =>
    agrees(async (operations) => inPackage(operations, { ...model, key: JSON.stringify })),
  );
});

describe('a step that changes its state', () => {
  const changing: Model<{ held: Open }> = {
    init: () => ({ held: new Open(0) }),
    step(state, { f, value }, result) {
      if (f === 'write') state.held.value = value as number;
      return f === 'write' || result === state.held.value ? { ...state } : undefined;
    },
  };

  it.each([{ key: JSON.stringify }, { key: String }, { equal: Object.is }])('is refused, with %o', (compared) =>
    expect(() => inPackage(TWO_WRITES, { ...changing, ...compared })).toThrow(
      'step of the model mine changed its state',
    ),
  );
});

it.each<[string, unknown]>([
  [
    'step of the model mine changed its state to [ 1 ]',
    { init: () => [], step: (all: number[]) => all.push(1) && all },
  ],
  ['step of the model mine answers the error "no"', { init: () => 0, step: () => new Error('no') }],
  ['step of the model mine answers true', { init: () => [], step: () => true }],
  [
    'step of the model mine answers a promise',
    { init: () => 0, step: (at: number) => (at === 0 ? 1 : Promise.reject()) },
  ],
  ['init of the model mine answers undefined', { ...PLAIN, init() {} }],
  ['"mine" returned false', () => false],
  ["returned the finding 'lost'", () => ['lost']],
  ["returned the finding { text: 'lost', operations: [ 1 ] }", () => [{ text: 'lost', operations: [1] }]],
])('a mistake in a model or a judge is broken: %s', async (reason, own) =>
  expect(await judgeWith(TWO_WRITES, own as Model)).toMatchObject({
    outcome: 'broken',
    reasons: [expect.stringContaining(reason)],
  }),
);
