/** Models whose states are maps, on histories with too many overlapping inserts to try each order of the fields. */

import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it, vi } from 'vitest';
import { judge } from '../../../../checker/judge.ts';
import type { Model } from '../../../../checker/models/user/user-model.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import { describeVerdict } from '../../check-as-file.ts';

type Call = readonly [f: string, value: Json, result: Json, invokedAt: number, completedAt: number];

const buildHistory = (calls: readonly Call[]): Operation[] =>
  calls.map(([f, value, result, invokedAt, completedAt], index) => ({
    ...{ index, process: index, key: null, outcome: 'ok', error: null, node: null },
    ...{ f, value, result, invokedAt, completedAt },
  }));

/** Two overlapping adds at a time. `order` is the true one, in which the pairs listed in `swapped` are swapped. */
function addInPairs(pairs: number, swapped: readonly number[] = []) {
  const calls: Call[] = [];
  const order: string[] = [];
  for (let pair = 0; pair < pairs; pair++) {
    const names = [`a${pair}`, `b${pair}`];
    calls.push(...names.map((name, at): Call => ['add', name, true, 10 * pair + at, 10 * pair + 5 + at]));
    order.push(...(swapped.includes(pair) ? names.reverse() : names));
  }
  const andThen = (f: string, value: Json, result: Json): Operation[] =>
    buildHistory([...calls, [f, value, result, 10 * pairs, 10 * pairs + 1]]);
  return { order, andThen };
}

interface Container<State> {
  readonly empty: () => State;
  readonly add: (state: State, name: string) => State;
  readonly has: (state: State, name: string) => boolean;
  readonly list: (state: State) => string[];
}

class Registry {
  names: Record<string, true>;
  constructor(names: Record<string, true>) {
    this.names = names;
  }
}

const OBJECT = {
  empty: (): object => ({}),
  add: (state: object, name: string) => ({ ...state, [name]: 1 }),
  has: (state: object, name: string) => name in state,
};
const container = <State>(parts: Container<State>) => parts as Container<unknown>;
const CONTAINERS: Record<string, Container<unknown>> = {
  'an object': container({ ...OBJECT, list: (state) => Object.keys(state) }),
  'a Map whose copy is listed': container({
    empty: () => new Map<string, number>(),
    add: (map, name) => new Map(map).set(name, 1),
    has: (map, name) => map.has(name),
    list: (map) => Array.from(new Map(map), ([name]) => name),
  }),
  'a Map inside a list': container<[Map<string, object>]>({
    empty: () => [new Map()],
    add: ([map], name) => [structuredClone(map).set(name, { name })],
    has: ([map], name) => map.has(name),
    list: ([map]) => [...map.keys()],
  }),
  'a Set': container({
    empty: () => new Set<string>(),
    add: (set, name) => new Set(set).add(name),
    has: (set, name) => set.has(name),
    list: (set) => [...set],
  }),
  'an instance': container({
    empty: () => new Registry({}),
    add: ({ names }, name) => new Registry({ ...names, [name]: true }),
    has: ({ names }, name) => name in names,
    list: ({ names }) => Object.keys(names),
  }),
};

type Question = (names: readonly string[], value: Json) => Json;

const buildModel = ({ empty, add, has, list }: Container<unknown>, ask: Question): Model => ({
  init: empty,
  step(state, { f, value }, result) {
    const answer = f === 'add' ? !has(state, value as string) : ask(list(state), value);
    if (result !== undefined && JSON.stringify(result) !== JSON.stringify(answer)) return undefined;
    return f === 'add' && answer ? add(state, value as string) : state;
  },
});

const FEW_STEPS = 600;
const judgeWith = (operations: Operation[], own: Model, stepsMax = 20_000) =>
  judge(operations, { model: { name: 'mine', own }, stepsMax });

const equal = (a: unknown, b: unknown): boolean => isDeepStrictEqual(a, b);
const sorted: Question = (names) => names.toSorted();
const ORDERED_QUESTIONS: Record<string, Question> = {
  'a list': (names) => [...names],
  'a joined text': (names) => names.join(),
  'a checksum': (names) => [...names.join()].reduce((sum, letter) => (31 * sum + letter.charCodeAt(0)) % 1000003, 0),
  'the next name': (names, name) => names[names.indexOf(name as string) + 1] ?? null,
  'a position': (names, name) => names.indexOf(name as string),
  'whether it is the newest': (names, name) => names.at(-1) === name,
};

describe.each(Object.entries(CONTAINERS))('a state that is %s', (_, parts) => {
  it('passes in few steps, and is rejected in few if the model has equal', async () => {
    const { order, andThen } = addInPairs(24);
    const model = buildModel(parts, sorted);
    expect(await judgeWith(andThen('ask', null, order.toSorted()), model, FEW_STEPS)).toMatchObject({
      outcome: 'pass',
    });
    expect(await judgeWith(andThen('add', 'a1', true), { ...model, equal }, FEW_STEPS)).toMatchObject({
      outcome: 'violation',
    });
  });

  it('is not accused if the model reads any one position among many', async () => {
    const model = buildModel(parts, (names, position) => names[position as number] ?? null);
    for (let swapped = 0; swapped < 99; swapped += 7) {
      const adds = Array.from(
        { length: 100 },
        (_, at): Call => ['add', `u${at}`, true, 10 * at, 10 * at + (at === swapped ? 18 : 8)],
      );
      const history = buildHistory([...adds, ['ask', swapped, `u${swapped + 1}`, 1000, 1005]]);
      expect({ swapped, outcome: (await judgeWith(history, model)).outcome }).toEqual({ swapped, outcome: 'pass' });
    }
  });

  it.each(Object.entries(ORDERED_QUESTIONS))('is not accused if its order shows in %s', async (_, ask) => {
    const model = buildModel(parts, ask);
    const late = addInPairs(24, [21, 23]);
    const passing = late.andThen('ask', 'a23', ask(late.order, 'a23'));
    expect(await judgeWith(passing, model)).toMatchObject({ outcome: 'pass' });
    // No search that keeps the order finds this one in time.
    const early = addInPairs(24, [0, 5, 23]);
    const { outcome } = await judgeWith(early.andThen('ask', 'a23', ask(early.order, 'a23')), model, FEW_STEPS);
    expect(['pass', 'unknown']).toContain(outcome);
  });

  it('is not passed by an answer that no order of its fields allows', async () => {
    const { order, andThen } = addInPairs(4);
    const history = andThen('ask', null, order.toReversed());
    const model = buildModel(parts, (names) => [...names]);
    expect(await judgeWith(history, model)).toMatchObject({ outcome: 'violation' });
  });
});

it.each(['/', ', ', '-'])(
  'keeps the order for names joined by "%s", although an earlier answer hid it',
  async (glue) => {
    const model = buildModel(CONTAINERS['an object'] as Container<unknown>, (names, prefix) =>
      names.filter((name) => name.startsWith(prefix as string)).join(glue),
    );
    const { order, andThen } = addInPairs(24, [0, 5]);
    const history = buildHistory([['ask', 'none', '', 96, 97]]).concat(andThen('ask', '', order.join(glue)));
    const numbered = history.sort((a, b) => a.invokedAt - b.invokedAt).map((call, index) => ({ ...call, index }));
    expect((await judgeWith(numbered, model, FEW_STEPS)).outcome).toBe('unknown');
  },
);

it('reports no violation if the limits end the search that keeps the order', async () => {
  const model = buildModel(CONTAINERS['a Set'] as Container<unknown>, (names) => [...names]);
  const { order, andThen } = addInPairs(24, [0, 5, 23]);
  const outcomes = new Set<string>();
  for (let stepsMax = 10; stepsMax < FEW_STEPS; stepsMax += 10)
    outcomes.add((await judgeWith(andThen('ask', null, order), model, stepsMax)).outcome);
  expect([...outcomes]).toEqual(['unknown']);
});

it('keeps the order for a step that loops over its own copy of the state', async () => {
  const cache: Model<Record<string, true>> = {
    init: () => ({}),
    step(names, { f, value }, result) {
      if (f === 'has') return result === undefined || result === (value as string) in names ? names : undefined;
      const next: Record<string, true> = { ...names, [value as string]: true };
      if (f === 'add') return next;
      for (const oldest in next) {
        delete next[oldest];
        break;
      }
      return next;
    },
  };
  for (const kept of ['a', 'b']) {
    const history = buildHistory([
      ['add', 'a', null, 0, 5],
      ['add', 'b', null, 1, 6],
      ['replace', 'c', null, 10, 11],
      ['has', kept, true, 20, 21],
    ]);
    expect({ kept, outcome: (await judgeWith(history, cache as Model)).outcome }).toEqual({ kept, outcome: 'pass' });
  }
});

it('advises equal if keeping the order leaves a history undecided', async () => {
  const parts = CONTAINERS['an object'] as Container<unknown>;
  const history = addInPairs(24).andThen('add', 'a1', true);
  const verdict = await judge(history, { model: { name: 'mine', own: buildModel(parts, sorted) }, memoryBytes: 2e6 });
  expect(verdict).toMatchObject({ outcome: 'unknown', reasons: [expect.stringContaining('add equal')] });
});

it.each(Object.keys(CONTAINERS))('shows where the possible states differ, if they are %s', async (name) => {
  const model = buildModel(CONTAINERS[name] as Container<unknown>, (names) => [...names]);
  const adds = Array.from({ length: 120 }, (_, at): Call => {
    const overlapsNext = at === 60 || at === 118;
    return ['add', `u${at}`, true, 10 * at, 10 * at + (overlapsNext ? 18 : 8)];
  });
  const history = buildHistory([...adds, ['ask', null, adds.map(([, value]) => value).toSpliced(90, 1), 1200, 1205]]);
  const verdict = await judgeWith(history, model);
  const [, shown = ''] = /states there include (.*)/.exec(describeVerdict(history, verdict)) ?? [];
  const states = shown.split(' and ');
  expect(states.length).toBeGreaterThan(1);
  for (const state of states) expect(state).toMatch(/u11[89]/);
  expect(new Set(states).size).toBe(states.length);
});

it('keeps the order for a cache that evicts long before an answer shows it', async () => {
  const cache: Model<Record<string, true>> = {
    init: () => ({}),
    step(names, { f, value }, result) {
      if (f === 'add') return { ...names, [value as string]: true };
      if (f === 'evict') return Object.fromEntries(Object.entries(names).slice(-1));
      return result === undefined || result === (value as string) in names ? names : undefined;
    },
  };
  const reads = Array.from({ length: 1500 }, (_, at): Call => ['has', 'e', false, 20 + 2 * at, 21 + 2 * at]);
  const history = (kept: string) =>
    buildHistory([
      ['add', 'a', null, 0, 5],
      ['add', 'b', null, 1, 6],
      ['add', 'c', null, 2, 7],
      ['add', 'd', null, 3, 8],
      ['evict', null, null, 10, 11],
      ...reads,
      ['has', kept, true, 4000, 4001],
    ]);
  for (const [kept, outcome] of Object.entries({ a: 'pass', b: 'pass', c: 'pass', d: 'pass', e: 'violation' }))
    expect({ kept, outcome: (await judgeWith(history(kept), cache as Model)).outcome }).toEqual({ kept, outcome });
});

it.each<[string, (waiting: string[], name: Json) => Json]>([
  ['the name that it is given, if that is the oldest', (waiting, name) => (waiting[0] === name ? name : null)],
  ['the name in the middle', (waiting) => waiting[1] ?? null],
])('keeps the order for a step without an answer that chooses %s', async (_, choose) => {
  const model: Model<{ waiting: Set<string>; owner: Json }> = {
    init: () => ({ waiting: new Set(), owner: null }),
    step(state, { f, value }, result) {
      if (f === 'wait') return { ...state, waiting: new Set(state.waiting).add(value as string) };
      if (f === 'grant') return { ...state, owner: choose([...state.waiting], value) };
      return result === undefined || result === state.owner ? state : undefined;
    },
  };
  const names = ['a', 'b', 'c'];
  for (const owner of names) {
    const history = buildHistory([
      ...names.map((name, at): Call => ['wait', name, null, at, 10 + at]),
      ...Array.from({ length: 600 }, (_, at): Call => ['owner', null, null, 20 + 2 * at, 21 + 2 * at]),
      ['grant', owner, null, 4000, 4001],
      ['owner', null, owner, 4002, 4003],
    ]);
    expect({ owner, outcome: (await judgeWith(history, model as Model)).outcome }).toEqual({ owner, outcome: 'pass' });
  }
});

it('takes a state whose class only imitates a Map', async () => {
  class ListMap {
    readonly [Symbol.toStringTag] = 'Map';
    readonly pairs: readonly [string, true][];
    constructor(pairs: readonly [string, true][]) {
      this.pairs = pairs;
    }
    [Symbol.iterator]() {
      return this.pairs.values();
    }
  }
  const parts = container({
    empty: () => new ListMap([]),
    add: (map, name) => new ListMap([...map, [name, true]]),
    has: (map, name) => map.pairs.some(([known]) => known === name),
    list: (map) => [...map].map(([name]) => name),
  });
  const { andThen } = addInPairs(2);
  expect(await judgeWith(andThen('add', 'a1', false), buildModel(parts, sorted))).toMatchObject({ outcome: 'pass' });
  expect(await judgeWith(andThen('add', 'a1', true), buildModel(parts, sorted))).toMatchObject({
    outcome: 'violation',
  });
});

it('does not pass an answer that only an earlier state with the same fields allows', async () => {
  const model: Model<object> = {
    init: () => ({}),
    step(names, { f, value }, result) {
      if (f === 'oldest') return result === undefined || result === Object.keys(names)[0] ? names : undefined;
      return f === 'add' ? { ...names, [value as string]: true } : {};
    },
  };
  const calls = ['add a', 'add b', 'clear', 'add b', 'add a', 'oldest'].map((text, at): Call => {
    const [f = '', name = null] = text.split(' ');
    return [f, name, f === 'oldest' ? 'a' : null, 10 * at, 10 * at + 1];
  });
  expect(await judgeWith(buildHistory(calls), model as Model)).toMatchObject({ outcome: 'violation' });
});

describe('a large state', () => {
  const RECORDS = 300;
  type Records = { count: number }[];
  /** The step for the record 7 may change it in place. */
  const buildCounters = (isInPlace: boolean, onRead = () => {}): Model<Records> => ({
    init: () =>
      Array.from({ length: RECORDS }, () => ({
        count: 0,
        get label() {
          onRead();
          return 'record';
        },
      })),
    step(records, { value }, result) {
      const record = records[value as number] as Records[number];
      if (result !== undefined && result !== record.count) return undefined;
      if (isInPlace && value === 7) record.count++;
      return isInPlace && value === 7 ? records : records.with(value as number, { count: record.count + 1 });
    },
  });
  const counts = (length: number): Call[] => Array.from({ length }, (_, at) => ['count', 0, at, 10 * at, 10 * at + 15]);

  it('is not read whole at each step', async () => {
    const onRead = vi.fn();
    const history = buildHistory([...counts(400), ['count', 1, 5, 5000, 5001]]);
    expect(await judgeWith(history, buildCounters(false, onRead) as Model)).toMatchObject({ outcome: 'violation' });
    expect(onRead.mock.calls.length / RECORDS).toBeLessThan(history.length / 2);
  });

  it('is refused, and not passed, if a rare step changes a constant that an earlier step put into it', async () => {
    const counters = buildCounters(true);
    const constant = { count: 0 };
    const model: Model<Records> = {
      init: counters.init,
      step: (records, call, result) =>
        call.f === 'reset' ? records.with(7, constant) : counters.step(records, call, result),
    };
    const history = buildHistory([['reset', null, null, -2, -1], ...counts(100), ['count', 7, 0, 5000, 5020]]);
    expect(await judgeWith(history, model as Model)).toMatchObject({ outcome: 'broken' });
  });

  it('is refused if a rare step changes a part that each call of init returns', async () => {
    const model = buildCounters(true);
    const records = model.init();
    const history = buildHistory([...counts(100), ['count', 7, 0, 5000, 5020]]);
    const verdict = await judgeWith(history, { ...model, init: () => records } as Model);
    expect(verdict).toMatchObject({ outcome: 'broken', reasons: [expect.stringContaining('changed its state')] });
  });

  it('is refused, and not accused, if a rare step changes it', async () => {
    const history = buildHistory([
      ...counts(100),
      ['count', 7, 0, 5000, 5020],
      ['count', 0, 100, 5001, 5010],
      ['count', 7, 5, 5030, 5031],
    ]);
    const verdict = await judgeWith(history, buildCounters(true) as Model);
    expect(verdict).toMatchObject({ outcome: 'broken', reasons: [expect.stringContaining('changed its state')] });
  });
});

it('confirms a violation even if that leaves no time to shrink it', async () => {
  const parts = CONTAINERS['an object'] as Container<unknown>;
  const model = buildModel(parts, sorted);
  const history = addInPairs(24).andThen('add', 'a1', true);
  // On this clock, each step takes a millisecond.
  let steps = 0;
  const own: Model = {
    init: model.init,
    equal,
    step(...args) {
      steps++;
      return model.step(...args);
    },
  };
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => steps);
  try {
    for (const timeMs of [1500, 3000]) {
      const { outcome } = await judge(history, { model: { name: 'mine', own }, timeMs });
      expect({ timeMs, outcome }).toEqual({ timeMs, outcome: 'violation' });
    }
  } finally {
    clock.mockRestore();
  }
});
