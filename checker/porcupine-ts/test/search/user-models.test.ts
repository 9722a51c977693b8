/** The searches for users' models guess what hints would have said. A wrong guess may cost time, but no verdict. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { check } from '../../src/check.ts';
import { enumerate } from '../../src/enumerate.ts';
import { guardModel } from '../../src/guard-model.ts';
import type { GivenModel } from '../../src/model.ts';
import type { CheckOperation } from '../../src/operation.ts';
import type { Attempt, AttemptStatus } from '../../src/search/user-models/attempt.ts';
import { GreedySearch } from '../../src/search/user-models/greedy.ts';
import { Sweep } from '../../src/search/user-models/sweep.ts';
import { StateNumbers } from '../../src/states/state-numbers.ts';
import { textbookSearch } from '../../src/textbook-search.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { verify } from '../../src/verify.ts';
import { seriesLength } from '../series-length.ts';

const STATES = 4;
const INPUTS = 4;

type Operation = CheckOperation<number, number>;
/** By input and state: the answer, and the next state, or null if it stays. So most writes at first look like reads. */
type Machine = readonly (readonly { readonly answer: number; readonly next: number | null }[])[];

/** A way to hold a number in a state. `noise` must not matter. */
interface Shape<S> {
  wrap(value: number, noise: number): S;
  unwrap(state: S): number;
}

class Hidden {
  readonly #value: number;
  constructor(value: number) {
    this.#value = value;
  }
  get value(): number {
    return this.#value;
  }
}

const defineShape = <S>(wrap: Shape<S>['wrap'], unwrap: Shape<S>['unwrap']): Shape<unknown> => ({ wrap, unwrap });

const VISIBLE_SHAPES = {
  'a number': defineShape(
    (value) => value,
    (state) => state,
  ),
  'an ignored field': defineShape(
    (value, noise) => ({ value, noise }),
    ({ value }) => value,
  ),
  'a list in any order': defineShape(
    (value, noise) => (noise % 2 ? [value, -1] : [-1, value]),
    (list) => Math.max(...list),
  ),
  'a Map': defineShape(
    (value) => new Map([['value', value]]),
    (map) => map.get('value')!,
  ),
};
const SHAPES = [
  ...Object.values(VISIBLE_SHAPES),
  defineShape(
    (value) => new Hidden(value),
    ({ value }) => value,
  ),
  defineShape(
    (value, noise) => ({ sum: value + noise, noise }),
    ({ sum, noise }) => sum - noise,
  ),
];

function createModel(
  machine: Machine,
  { wrap, unwrap }: Shape<unknown>,
  hasKey: boolean,
  copies: boolean,
): GivenModel<unknown, number, number> {
  return {
    name: 'drawn',
    init: () => wrap(0, 0),
    step(state: unknown, input: number, output: number | undefined) {
      const { answer, next } = machine[input]![unwrap(state)]!;
      if (output !== undefined && output !== answer) return undefined;
      return next === null && !copies ? state : wrap(next ?? unwrap(state), input);
    },
    ...(hasKey ? { key: unwrap } : { equal: (a: unknown, b: unknown) => unwrap(a) === unwrap(b) }),
  };
}

const listOf = <T>(item: fc.Arbitrary<T>, length: number) => fc.array(item, { minLength: length, maxLength: length });
const machines = listOf(
  listOf(fc.record({ answer: fc.nat(2), next: fc.option(fc.nat(STATES - 1), { freq: 2 }) }), STATES),
  INPUTS,
);
const moves = fc.record({ input: fc.nat(INPUTS - 1), early: fc.nat(3), late: fc.nat(3), timeout: fc.nat(11) });
type Move = typeof moves extends fc.Arbitrary<infer Drawn> ? Drawn : never;

/** Timeouts 0 and 1 never return, and 0 has no effect. The move at `spoiled`, if any, gets another answer. */
function play(machine: Machine, drawn: readonly Move[], spoiled: number): Operation[] {
  let state = 0;
  return drawn.map(({ input, early, late, timeout }, id) => {
    const { answer, next } = machine[input]![state]!;
    if (timeout !== 0) state = next ?? state;
    const output = id === spoiled ? (answer + 1) % 3 : answer;
    const end = timeout < 2 ? { output: undefined, return: null } : { output, return: id + late };
    return { id, process: id, input, call: id - early, ...end };
  });
}

function runToEnd(attempt: Attempt, interrupted: () => boolean): AttemptStatus {
  let status: AttemptStatus = 'more';
  while (status === 'more') status = attempt.advance(3, interrupted);
  return status;
}

describe('a model that misleads the guesses', () => {
  it.each([
    { length: 7, reference: 'brute force', judge: enumerate },
    { length: 24, reference: 'the textbook search', judge: textbookSearch },
  ])('gets the verdict of $reference on $length operations', async ({ length, judge }) => {
    const counts = { found: 0, misled: 0, violations: 0 };
    const cases = fc.record({
      machine: machines,
      drawn: listOf(moves, length),
      spoiled: fc.nat(2 * length),
      shape: fc.constantFrom(...SHAPES),
      hasKey: fc.boolean(),
      copies: fc.boolean(),
    });
    const property = fc.property(cases, ({ machine, drawn, spoiled, shape, hasKey, copies }) => {
      const history = play(machine, drawn, spoiled);
      const plain = createModel(machine, VISIBLE_SHAPES['a number'], true, false);
      const { outcome } = judge(plain, history);
      const model = guardModel(createModel(machine, shape, hasKey, copies));
      const timeline = buildTimeline(history);
      const idOf = (index: number): number => timeline.operations[index]!.id;

      const sweep = new Sweep(model, timeline);
      let polls = 0;
      expect(runToEnd(sweep, () => ++polls % 7 === 0)).toBe(outcome);
      if (outcome === 'pass') expect(verify(plain, history, sweep.linearization().map(idOf))).toBeNull();
      else
        expect(idOf(~timeline.events[sweep.furthestEvent]!)).toBe(textbookSearch(plain, timeline.operations).stuckAt);

      const greedy = new GreedySearch(model, timeline);
      const isFound = runToEnd(greedy, () => false) !== 'given up';
      if (isFound) expect(verify(plain, history, greedy.linearization().map(idOf))).toBeNull();

      expect(check(model, history, { explainMax: 0 }).outcome).toBe(outcome);
      counts[isFound ? 'found' : outcome === 'pass' ? 'misled' : 'violations']++;
    });
    await fc.assert(property, {
      seed: length,
      plugins: [fc.unbiased()],
      numRuns: seriesLength({ suite: 600, nightly: 20_000 }),
    });
    expect(Math.min(...Object.values(counts)), JSON.stringify(counts)).toBeGreaterThan(5);
  });
});

describe('states that are compared with equal', () => {
  it.each(Object.entries(VISIBLE_SHAPES))('are recognised in a few comparisons each: %s', (_, { wrap, unwrap }) => {
    let comparisons = 0;
    const numbers = new StateNumbers({
      equal(a, b) {
        comparisons++;
        return unwrap(a) === unwrap(b);
      },
    });
    const values = Array.from({ length: 3000 }, (_, value) => value);
    numbers.numberOf(wrap(0, 1));
    for (const noise of [2, 3]) expect(values.map((value) => numbers.numberOf(wrap(value, noise)))).toEqual(values);
    expect(comparisons).toBeLessThan(10 * values.length);
  });
});

describe('a step that changes its state late in a history', () => {
  interface State {
    count: number;
    list: number[][];
    spare?: number;
    added?: number;
  }
  const history = Array.from(
    { length: 100 },
    (_, id): Operation => ({ id, process: 0, input: id, output: id, call: id, return: id }),
  );
  const checkWith = (change: (state: State) => unknown, key: (state: State) => string | number = JSON.stringify) => {
    const step = (state: State, input: number, output: number | undefined): State | undefined => {
      if (input === 77) change(state);
      return (output ?? state.count) === state.count ? { ...state, count: state.count + 1 } : undefined;
    };
    return check({ name: 'changing', init: (): State => ({ count: 0, list: [[1, 2]], spare: 0 }), step, key }, history);
  };

  it.each<[string, (state: State) => unknown]>([
    ['a field', (state) => state.count++],
    ['a new field', (state) => Object.assign(state, { added: 1 })],
    ['a deleted field', (state) => delete state.spare],
    ['a longer list', ({ list }) => list.push([])],
    ['an inner list', ({ list }) => list[0]!.reverse()],
  ])('is reported: %s', (_, change) => {
    expect(() => checkWith(change)).toThrow('changed its state');
  });

  it('is accepted if the key ignores the change', () => {
    expect(
      checkWith(
        ({ list }) => list.pop(),
        ({ count }) => count,
      ).outcome,
    ).toBe('pass');
  });
});
