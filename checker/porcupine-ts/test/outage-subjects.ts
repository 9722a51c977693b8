/** Models for histories in which many operations time out. Each is drawn anew for a seed. */

import { amountOf } from '../src/counters/amounts.ts';
import type { Model, Value } from '../src/model.ts';
import { type CounterInput, type CounterOutput, counter } from '../src/models/counter.ts';
import { type KvInput, type KvState, kv } from '../src/models/kv.ts';
import type { Dice, Subject } from './histories.ts';

const pick = <T>(dice: Dice, list: readonly T[]): T => list[dice.roll(list.length)]!;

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
    input: (dice) => dice.roll(inputs),
    answer: act,
    wrong: (dice, _, output) => Math.abs(output + pick(dice, [-2, -1, 1, 2])),
  };
};

/** A random table of transitions. Input 0 reads the state; half of the models say so. */
export const randomMachine = (dice: Dice): Subject<number, number, number> => {
  const states = 2 + dice.roll(6);
  const inputs = 2 + dice.roll(4);
  const outputs = 1 + dice.roll(3);
  const table = Array.from({ length: states }, (_, state) =>
    Array.from({ length: inputs }, () =>
      dice.roll(8) === 0 ? undefined : { state: pick(dice, [state, dice.roll(states)]), output: dice.roll(outputs) },
    ),
  );
  const subject = ownSubject(inputs, (state, input) => (input === 0 ? { state, output: state } : table[state]![input]));
  return pick(dice, [subject, { ...subject, model: { ...subject.model, observes: (input) => input === 0 } }]);
};

/** Inputs set, add to or double a number, so repeating them leads to ever new states. Input 0 reads it. */
export const randomArithmetic = (dice: Dice): Subject<number, number, number> => {
  const rules = Array.from({ length: 4 }, () => ({ factor: pick(dice, [0, 1, 1, 1, 2]), amount: dice.roll(5) - 1 }));
  return ownSubject(2 + dice.roll(3), (state, input) => {
    const { factor, amount } = rules[input]!;
    return input === 0 ? { state, output: state } : { state: factor * state + amount, output: 0 };
  });
};

/** Most of these counters only grow. */
export const randomCounter = (dice: Dice): Subject<number, CounterInput, CounterOutput> => {
  const amounts = pick(dice, [[1], [0, 1, 2, 3], [2, 5], [0.5, 1], [-2, -1, 1, 3]]);
  return {
    model: counter({ initial: dice.roll(3) - 1 }),
    input(dice) {
      const f = pick(dice, ['read', 'add', 'add-and-get'] as const);
      return f === 'read' ? { f } : { f, amount: pick(dice, amounts) };
    },
    answer: (count, input) => ({ state: count + amountOf(input), output: count + amountOf(input) }),
    wrong: (dice, _, output) => Number(output) + pick(dice, [-2, -1, 1, 2]),
  };
};

/** One key with a random mix of operations. Its texts may repeat, overlap or be empty, and some values are no texts. */
export const randomStore = (
  dice: Dice,
  initial = pick(dice, [null, null, '', 'a', 0]),
): Subject<KvState, KvInput, Value> => {
  const key = 'k';
  const model = kv({ initial });
  const pieces = pick(dice, [['a', 'b'], ['a', 'b', 'ab', 'aa', ''], [...'abcdefgh']]);
  const values = [...pieces, initial, ...pick(dice, [[], ['ab', 'ba'], [null, 0]])];
  const others = (['put', 'put', 'cas', 'cas', 'cas', 'delete', 'get'] as const).filter(() => dice.roll(2) === 0);
  const appendsAnswer = dice.roll(2) === 0;
  const valueIn = (state: KvState): Value => (state.has(key) ? state.get(key)! : initial);
  return {
    model,
    input(dice) {
      const f = pick(dice, ['get', 'append', 'append', ...others] as const);
      if (f === 'get' || f === 'delete') return { f, key };
      if (f === 'append') return { f, key, value: pick(dice, pieces) };
      const value = pick(dice, values);
      return f === 'put' ? { f, key, value } : { f, key, expected: pick(dice, values), value };
    },
    answer(before, input) {
      const state = model.step(before, input, undefined);
      if (state === undefined) return undefined;
      if (input.f === 'cas') return { state, output: valueIn(before) === input.expected };
      return { state, output: input.f === 'get' || (input.f === 'append' && appendsAnswer) ? valueIn(state) : null };
    },
    wrong: (dice, { f }, output) =>
      f === 'cas' ? !output : pick(dice, ['', String(output ?? '')]) + pick(dice, pieces),
  };
};
