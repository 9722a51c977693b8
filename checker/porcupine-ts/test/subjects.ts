/** The models under test, with generators for their operations. */

import type { Model, Value } from '../src/model.ts';
import { type CounterInput, type CounterOutput, counter } from '../src/models/counter.ts';
import { type KvInput, type KvOutput, type KvState, kv } from '../src/models/kv.ts';
import { type LockInput, type LockOutput, mutex, type SemaphoreInput, semaphore } from '../src/models/locks.ts';
import {
  priorityQueue,
  type QueueInput,
  type QueueModel,
  type QueueOutput,
  queue,
  stack,
} from '../src/models/queues.ts';
import { casRegister, type RegisterInput, type RegisterOutput, register } from '../src/models/register.ts';
import { type SetInput, type SetOutput, set } from '../src/models/set.ts';
import type { CheckOperation } from '../src/operation.ts';
import type { RegisterEncoder } from '../src/register/history.ts';
import type { Random, Subject } from './histories.ts';

/** Picks a result by asking the model which of the candidate outputs it allows. */
const answerBy =
  <S, I, O>(model: Model<S, I, O>, outputs: (state: S, input: I) => readonly O[]) =>
  (state: S, input: I): { state: S; output: O } | undefined => {
    for (const output of outputs(state, input)) {
      const next = model.step(state, input, output);
      if (next !== undefined) return { state: next, output };
    }
    return undefined;
  };

export const registerSubject = (values: number, model = register()): Subject<Value, RegisterInput, RegisterOutput> => {
  return {
    model,
    input: (random) => (random.nextInt(2) === 0 ? { f: 'read' } : { f: 'write', value: random.nextInt(values) }),
    answer: answerBy(model, (state, input) => [input.f === 'read' ? state : null]),
    wrong: (random, _, output) => (output === null && random.nextInt(2) === 0 ? output : random.nextInt(values)),
  };
};

export const casSubject = (values: number, model = casRegister()): Subject<Value, RegisterInput, RegisterOutput> => {
  return {
    model,
    input(random) {
      const kind = random.nextInt(3);
      if (kind === 0) return { f: 'read' };
      if (kind === 1) return { f: 'write', value: random.nextInt(values) };
      return { f: 'cas', expected: random.nextInt(values), value: random.nextInt(values) };
    },
    answer: answerBy(model, (state, input) =>
      input.f === 'read' ? [state] : input.f === 'write' ? [null] : [true, false],
    ),
    wrong: (random, input, output) =>
      input.f === 'cas' ? !output : input.f === 'read' ? random.nextInt(values) : output,
  };
};

export const encodeRegisterOperation = (
  { input, output }: CheckOperation<RegisterInput, RegisterOutput>,
  encoder: RegisterEncoder,
): void => {
  if (input.f === 'write') encoder.write(input.value);
  else if (input.f === 'cas') encoder.cas(input.expected, input.value, output);
  else if (output !== undefined) encoder.read(output);
};

/** Every written value is written once. */
export const uniqueSubject = (withCas: boolean): Subject<Value, RegisterInput, RegisterOutput> => {
  const model = withCas ? casRegister() : register();
  return {
    model,
    input(random, index) {
      const kind = random.nextInt(withCas ? 3 : 2);
      if (kind === 0) return { f: 'read' };
      if (kind === 1) return { f: 'write', value: index };
      return { f: 'cas', expected: random.nextInt(index + 1), value: index };
    },
    answer: answerBy(model, (state, input) =>
      input.f === 'read' ? [state] : input.f === 'write' ? [null] : [true, false],
    ),
    wrong: (random, input, output) => (input.f === 'cas' ? !output : input.f === 'read' ? random.nextInt(8) : output),
  };
};

/** Written values are unique, and most cas operations succeed, forming chains. */
export const chainSubject = (): Subject<Value, RegisterInput, RegisterOutput> => ({
  ...uniqueSubject(true),
  input(random, index) {
    const kind = random.nextInt(5);
    if (kind < 2) return { f: 'read' };
    if (kind === 2) return { f: 'write', value: index };
    return { f: 'cas', expected: index === 0 ? null : index - 1 - random.nextInt(Math.min(index, 2)), value: index };
  },
});

export const kvSubject = (initial: Value = null): Subject<KvState, KvInput, KvOutput> => {
  const model = kv({ initial });
  const step = (random: Random): Exclude<KvInput, { f: 'txn' }> => {
    const key = ['a', '__proto__'][random.nextInt(2)]!;
    const value = ['x', 'y', 'xy', ''][random.nextInt(4)]!;
    switch (random.nextInt(6)) {
      case 0:
      case 1:
        return { f: 'get', key };
      case 2:
        return { f: 'put', key, value };
      case 3:
        return { f: 'cas', key, expected: ['x', 'y', 'xy', null][random.nextInt(4)]!, value };
      case 4:
        return { f: 'append', key, value };
      default:
        return { f: 'delete', key };
    }
  };
  const outputs = (state: KvState, input: KvInput): readonly KvOutput[] => {
    if (input.f === 'get') return [state.get(input.key) ?? initial];
    if (input.f === 'cas') return [true, false];
    if (input.f === 'txn') {
      let current = state;
      const results: Value[] = [];
      for (const each of input.steps) {
        const answer = answerBy(model, outputs)(current, each);
        if (answer === undefined || (each.f === 'cas' && answer.output === false)) return ['aborted'];
        current = answer.state;
        results.push(answer.output);
      }
      return [results];
    }
    return [null];
  };
  return {
    model,
    input: (random) =>
      random.nextInt(5) > 0
        ? step(random)
        : { f: 'txn', steps: Array.from({ length: 1 + random.nextInt(3) }, () => step(random)) },
    answer: answerBy(model, outputs),
    wrong: (random, input, output) =>
      input.f === 'get' ? ['x', 'y', 'xy', null][random.nextInt(4)]! : input.f === 'cas' ? !output : output,
  };
};

/** Single writes, and transactions that only read. Unless values are unique, a put may write what a delete leaves. */
export const snapshotSubject = (keyCount: number, areValuesUnique: boolean): Subject<KvState, KvInput, KvOutput> => {
  const keys = Array.from({ length: keyCount }, (_, at) => `k${at}`);
  const drawValue = (random: Random): Value => [null, 0, 1, 2, 3][random.nextInt(5)] as Value;
  return {
    ...kvSubject(),
    input(random, index) {
      const first = random.nextInt(keyCount);
      const key = keys[first]!;
      const choice = random.nextInt(10);
      if (choice < 4) return { f: 'put', key, value: areValuesUnique ? index : drawValue(random) };
      if (choice < 6) return { f: 'delete', key };
      if (choice < 7) return { f: 'get', key };
      return { f: 'txn', steps: keys.slice(choice < 9 ? 0 : first).map((key) => ({ f: 'get', key })) };
    },
    wrong: (random, _input, output) =>
      Array.isArray(output) ? output.with(random.nextInt(output.length), drawValue(random)) : drawValue(random),
  };
};

/** One key that mostly grows. */
export const appendSubject = (puts: boolean, initial: Value = null): Subject<KvState, KvInput, KvOutput> => {
  const model = kv({ initial });
  const outputs = (state: KvState, input: KvInput): readonly KvOutput[] => {
    const value = state.get('k') ?? initial;
    if (input.f === 'get') return [value];
    // Half of the systems return the new value.
    return input.f === 'append' && input.value < 'c' ? [`${value ?? ''}${input.value}`] : [null];
  };
  return {
    model,
    input(random, index) {
      const kind = random.nextInt(puts ? 12 : 10);
      if (kind < 5) return { f: 'get', key: 'k' };
      const value = String.fromCharCode(97 + (puts ? random.nextInt(4) : index % 26));
      return kind < 10 ? { f: 'append', key: 'k', value } : { f: 'put', key: 'k', value };
    },
    answer: answerBy(model, outputs),
    wrong(random, _, output) {
      if (typeof output !== 'string') return output;
      return random.nextInt(2) === 0
        ? output.slice(0, -1)
        : `${output.slice(0, -2)}${[...output.slice(-2)].reverse().join('')}`;
    },
  };
};

const collectionSubject = (model: QueueModel): Subject<readonly Value[], QueueInput, QueueOutput> => ({
  model,
  input(random) {
    const kind = random.nextInt(5);
    if (kind < 2) return { f: 'put', value: random.nextInt(4) };
    return kind < 4 ? { f: 'take' } : { f: 'peek' };
  },
  answer: answerBy(model, (state, input) => [input.f === 'put' ? null : (state[0] ?? null)]),
  wrong: (random, input, output) => (input.f === 'put' ? output : [null, 0, 1, 2, 3][random.nextInt(5)]!),
});

/** Every value is put once, as the log-linear algorithms require. */
const unambiguousSubject = (model: QueueModel): Subject<readonly Value[], QueueInput, QueueOutput> => ({
  ...collectionSubject(model),
  input(random, index) {
    const kind = random.nextInt(5);
    if (kind < 2) return { f: 'put', value: (index * 7) % 101 };
    return kind < 4 ? { f: 'take' } : { f: 'peek' };
  },
  wrong: (random, input, output) =>
    input.f === 'put' ? output : random.nextInt(5) === 0 ? null : (random.nextInt(12) * 7) % 101,
});

export const queueSubject = () => collectionSubject(queue());
export const stackSubject = () => collectionSubject(stack());
export const priorityQueueSubject = () => collectionSubject(priorityQueue());
export const uniqueQueueSubject = () => unambiguousSubject(queue());
export const uniqueStackSubject = () => unambiguousSubject(stack());
export const uniquePriorityQueueSubject = () => unambiguousSubject(priorityQueue());

export const setSubject = (): Subject<ReadonlySet<string>, SetInput, SetOutput> => {
  const model = set();
  return {
    model,
    input: (random) => ({
      f: (['add', 'remove', 'contains'] as const)[random.nextInt(3)]!,
      value: ['a', 1][random.nextInt(2)]!,
    }),
    answer: answerBy(model, () => [true, false]),
    wrong: (_, __, output) => !output,
  };
};

/** A set that is read as a whole. @param grows whether nothing is removed, and each element is added once */
export const wholeSetSubject = (grows: boolean): Subject<ReadonlySet<string>, SetInput, SetOutput> => {
  const model = set();
  return {
    model,
    input(random, index) {
      const kind = random.nextInt(grows ? 4 : 6);
      if (kind < 2) return { f: 'read' };
      const value = grows ? index : random.nextInt(3);
      return kind < 4 ? { f: 'add', value } : { f: (['remove', 'contains'] as const)[kind - 4]!, value };
    },
    answer: answerBy(model, (state, { f }) =>
      f === 'read' ? [[...state].map(Number)] : grows ? [null] : [true, false],
    ),
    wrong(random, _, output) {
      if (!Array.isArray(output)) return typeof output === 'boolean' ? !output : output;
      return random.nextInt(2) === 0 ? output.slice(1) : [...output, random.nextInt(8)];
    },
  };
};

/** Elements that are added once and removed once at most. */
export const uniqueSetSubject = (): Subject<ReadonlySet<string>, SetInput, SetOutput> => {
  const model = set();
  return {
    model,
    input: (random, index) => ({
      f: index < 2 ? 'add' : index < 4 ? 'remove' : 'contains',
      value: index < 4 ? index % 2 : random.nextInt(2),
    }),
    answer: (state, input) => {
      const answer = answerBy(model, () => [true, false])(state, input);
      // Some systems do not say what they did.
      const isSilent = input.f !== 'read' && input.f !== 'contains' && input.value === 1;
      return answer !== undefined && isSilent ? { ...answer, output: null } : answer;
    },
    wrong: (_, __, output) => (output === null ? output : !output),
  };
};

/** One element that is added once and removed once at most. */
export const elementSubject = (): Subject<ReadonlySet<string>, SetInput, SetOutput> => ({
  ...setSubject(),
  input: (random, index) => ({
    f: index === 1 ? 'add' : index === 3 ? 'remove' : 'contains',
    value: random.nextInt(1),
  }),
  answer(state, input) {
    const answer = answerBy(set(), () => [true, false])(state, input);
    return answer !== undefined && input.f === 'remove' && state.size % 2 === 0 ? { ...answer, output: null } : answer;
  },
});

export const counterSubject = (model = counter()): Subject<number, CounterInput, CounterOutput> => {
  return {
    model,
    input(random) {
      const kind = random.nextInt(3);
      if (kind === 0) return { f: 'read' };
      return { f: kind === 1 ? 'add' : 'add-and-get', amount: random.nextInt(5) - 2 };
    },
    answer: answerBy(model, (state, input) => [
      input.f === 'add' ? null : input.f === 'read' ? state : state + input.amount,
    ]),
    wrong: (random, _, output) => (output === null ? output : output + 1 - random.nextInt(3)),
  };
};

export const mutexSubject = (owners = 3): Subject<string | number | null, LockInput, LockOutput> => {
  const model = mutex();
  return {
    model,
    input: (random) => ({ f: (['acquire', 'release'] as const)[random.nextInt(2)]!, owner: random.nextInt(owners) }),
    answer: answerBy(model, () => [true, false]),
    wrong: (_, __, output) => !output,
  };
};

export const semaphoreSubject = (permits = 2): Subject<number, SemaphoreInput, LockOutput> => {
  const model = semaphore({ permits });
  return {
    model,
    input: (random) => ({ f: (['acquire', 'release'] as const)[random.nextInt(2)]! }),
    answer: answerBy(model, () => [true, false]),
    wrong: (_, __, output) => !output,
  };
};
