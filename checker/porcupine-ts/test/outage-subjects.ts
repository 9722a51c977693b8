/** Models for histories in which many operations time out. Each is drawn anew for a seed. */

import { amountOf } from '../src/counters/amounts.ts';
import type { Model, Value } from '../src/model.ts';
import { type CounterInput, type CounterOutput, counter } from '../src/models/counter.ts';
import { type KvInput, type KvState, kv } from '../src/models/kv.ts';
import type { Random, Subject } from './histories.ts';

const pick = <T>(random: Random, list: readonly T[]): T => list[random.nextInt(list.length)]!;

/** A model as users write it, without hints. `act` gives the next state and the answer, or undefined if it blocks. */
const ownSubject = (
  inputs: number,
  act: (state: number, input: number) => { state: number; output: number } | undefined,
): Subject<number, number, number> => {
  const step: Model<number, number, number>['step'] = (state, input, output) => {
    const next = act(state, input);
    return output === undefined || output === next?.output ? next?.state : undefined;
  };
  return {
    model: { name: 'own', init: () => 0, step, key: (state) => state },
    input: (random) => random.nextInt(inputs),
    answer: act,
    wrong: (random, _, output) => Math.abs(output + pick(random, [-2, -1, 1, 2])),
  };
};

/** A random table of transitions. Input 0 reads the state; half of the models say so. */
export const randomMachine = (random: Random): Subject<number, number, number> => {
  const states = 2 + random.nextInt(6);
  const inputs = 2 + random.nextInt(4);
  const outputs = 1 + random.nextInt(3);
  const table = Array.from({ length: states }, (_, state) =>
    Array.from({ length: inputs }, () =>
      random.nextInt(8) === 0
        ? undefined
        : { state: pick(random, [state, random.nextInt(states)]), output: random.nextInt(outputs) },
    ),
  );
  const subject = ownSubject(inputs, (state, input) => (input === 0 ? { state, output: state } : table[state]![input]));
  return pick(random, [subject, { ...subject, model: { ...subject.model, observes: (input) => input === 0 } }]);
};

/** Inputs set, add to or double a number, so repeating them leads to ever new states. Input 0 reads it. */
export const randomArithmetic = (random: Random): Subject<number, number, number> => {
  const rules = Array.from({ length: 4 }, () => ({
    factor: pick(random, [0, 1, 1, 1, 2]),
    amount: random.nextInt(5) - 1,
  }));
  return ownSubject(2 + random.nextInt(3), (state, input) => {
    const { factor, amount } = rules[input]!;
    return input === 0 ? { state, output: state } : { state: factor * state + amount, output: 0 };
  });
};

/** Most of these counters only grow. */
export const randomCounter = (random: Random): Subject<number, CounterInput, CounterOutput> => {
  const amounts = pick(random, [[1], [0, 1, 2, 3], [2, 5], [0.5, 1], [-2, -1, 1, 3]]);
  return {
    model: counter({ initial: random.nextInt(3) - 1 }),
    input(random) {
      const f = pick(random, ['read', 'add', 'add-and-get'] as const);
      return f === 'read' ? { f } : { f, amount: pick(random, amounts) };
    },
    answer: (count, input) => ({ state: count + amountOf(input), output: count + amountOf(input) }),
    wrong: (random, _, output) => Number(output) + pick(random, [-2, -1, 1, 2]),
  };
};

/** One key with a random mix of operations. Its texts may repeat, overlap or be empty, and some values are no texts. */
export const randomStore = (
  random: Random,
  initial = pick(random, [null, null, '', 'a', 0]),
): Subject<KvState, KvInput, Value> => {
  const key = 'k';
  const model = kv({ initial });
  const pieces = pick(random, [['a', 'b'], ['a', 'b', 'ab', 'aa', ''], [...'abcdefgh']]);
  const values = [...pieces, initial, ...pick(random, [[], ['ab', 'ba'], [null, 0]])];
  const others = (['put', 'put', 'cas', 'cas', 'cas', 'delete', 'get'] as const).filter(() => random.nextInt(2) === 0);
  const appendsAnswer = random.nextInt(2) === 0;
  const valueIn = (state: KvState): Value => (state.has(key) ? state.get(key)! : initial);
  return {
    model,
    input(random) {
      const f = pick(random, ['get', 'append', 'append', ...others] as const);
      if (f === 'get' || f === 'delete') return { f, key };
      if (f === 'append') return { f, key, value: pick(random, pieces) };
      const value = pick(random, values);
      return f === 'put' ? { f, key, value } : { f, key, expected: pick(random, values), value };
    },
    answer(before, input) {
      const state = model.step(before, input, undefined);
      if (state === undefined) return undefined;
      if (input.f === 'cas') return { state, output: valueIn(before) === input.expected };
      return { state, output: input.f === 'get' || (input.f === 'append' && appendsAnswer) ? valueIn(state) : null };
    },
    wrong: (random, { f }, output) =>
      f === 'cas' ? !output : pick(random, ['', String(output ?? '')]) + pick(random, pieces),
  };
};
