/** Generates benchmark histories of any length that are linearizable by construction. */

import type { KvInput, KvOutput } from '../src/models/kv.ts';
import type { QueueInput, QueueOutput } from '../src/models/queues.ts';
import type { RegisterInput, RegisterOutput } from '../src/models/register.ts';
import type { CheckOperation } from '../src/operation.ts';
import { createRandom, type Random } from '../test/histories.ts';

export interface BusyShape {
  readonly operations: number;
  readonly clients: number;
  /** The percentage of operations that never return. About half of them take effect. */
  readonly openPercent?: number;
  readonly seed?: number;
}

export interface GeneratedShape extends BusyShape {
  /** The number of distinct values. With Infinity, every write has a unique value. */
  readonly values: number;
  readonly cas?: boolean;
}

interface Running<I, O> {
  readonly id: number;
  readonly process: number;
  readonly input: I;
  readonly call: number;
  output: O | undefined;
  return: number | null;
  tookEffect: boolean;
}

/** Keeps all clients busy most of the time. Each event is a randomly chosen call, effect or return. */
export const generateBusyHistory = <I, O>(
  shape: BusyShape,
  draw: (random: Random) => I,
  apply: (input: I) => O,
): CheckOperation<I, O>[] => {
  const random = createRandom(shape.seed ?? 1);
  const idle = Array.from({ length: shape.clients }, (_, client) => client);
  const running: Running<I, O>[] = [];
  const operations: Running<I, O>[] = [];
  let nextProcess = shape.clients;
  for (let time = 0; operations.length < shape.operations || running.length > 0; time++) {
    const mayCall = operations.length < shape.operations && idle.length > 0;
    if (mayCall && (running.length === 0 || random.nextInt(2) === 0)) {
      const process = idle.splice(random.nextInt(idle.length), 1)[0]!;
      const operation: Running<I, O> = {
        id: operations.length,
        process,
        input: draw(random),
        call: time,
        output: undefined,
        return: null,
        tookEffect: false,
      };
      operations.push(operation);
      running.push(operation);
      continue;
    }
    const at = random.nextInt(running.length);
    const operation = running[at]!;
    const timesOut = operation.output === undefined && random.nextInt(100) < (shape.openPercent ?? 0);
    if (!operation.tookEffect && !(timesOut && random.nextInt(2) === 0)) {
      operation.tookEffect = true;
      operation.output = apply(operation.input);
      if (!timesOut) continue;
    }
    running.splice(at, 1);
    if (timesOut) {
      operation.output = undefined;
      idle.push(nextProcess++);
      continue;
    }
    operation.return = time;
    idle.push(operation.process);
  }
  return operations.map(({ id, process, input, call, output, return: end }) => ({
    id,
    process,
    input,
    output,
    call,
    return: end,
  }));
};

/** Generates equal shares of reads, writes and, optionally, compare-and-sets. */
export const generateRegisterHistory = (shape: GeneratedShape): CheckOperation<RegisterInput, RegisterOutput>[] => {
  let state: RegisterOutput = null;
  let writes = 0;
  return generateBusyHistory<RegisterInput, RegisterOutput>(
    shape,
    (random) => {
      if (shape.values === Number.POSITIVE_INFINITY)
        return random.nextInt(2) === 0 ? { f: 'read' } : { f: 'write', value: writes++ };
      const kind = random.nextInt(shape.cas === true ? 3 : 2);
      if (kind === 0) return { f: 'read' };
      if (kind === 1) return { f: 'write', value: random.nextInt(shape.values) };
      return { f: 'cas', expected: random.nextInt(shape.values), value: random.nextInt(shape.values) };
    },
    (input) => {
      if (input.f === 'read') return state;
      if (input.f === 'write') {
        state = input.value;
        return null;
      }
      const matches = state === input.expected;
      if (matches) state = input.value;
      return matches;
    },
  );
};

/**
 * Generates equal shares of gets and appends on random keys, with an occasional put. Every appended string is unique.
 */
export const generateAppendHistory = (shape: GeneratedShape, keys = 1): CheckOperation<KvInput, KvOutput>[] => {
  const states = new Map<string, string>();
  let texts = 0;
  return generateBusyHistory<KvInput, KvOutput>(
    shape,
    (random) => {
      const kind = random.nextInt(40);
      const key = keys === 1 ? 'k' : `k${random.nextInt(keys)}`;
      if (kind < 20) return { f: 'get', key };
      return { f: kind === 20 ? 'put' : 'append', key, value: `x ${texts++} y` };
    },
    (input) => {
      if (input.f === 'txn') throw new RangeError('no transactions are drawn');
      const state = states.get(input.key) ?? '';
      if (input.f === 'get') return state;
      if (input.f === 'put') states.set(input.key, input.value as string);
      else if (input.f === 'append') states.set(input.key, state + input.value);
      return null;
    },
  );
};

export type Container = 'queue' | 'stack' | 'priority queue';

/** Generates equal shares of puts and takes. Each value is put only once. */
export const generateContainerHistory = (
  shape: GeneratedShape,
  container: Container,
): CheckOperation<QueueInput, QueueOutput>[] => {
  const contents: number[] = [];
  let first = 0;
  let next = 0;
  const findInsertionIndex = (value: number): number => {
    let low = 0;
    let high = contents.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (contents[middle]! > value) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  return generateBusyHistory<QueueInput, QueueOutput>(
    shape,
    // Avoid ascending values, which would make a priority queue behave like a FIFO queue.
    (random) =>
      random.nextInt(2) === 0 ? { f: 'take' } : { f: 'put', value: random.nextInt(1000) * 10_000_000 + next++ },
    (input) => {
      if (input.f !== 'put') {
        if (container !== 'queue') return contents.pop() ?? null;
        return first < contents.length ? contents[first++]! : null;
      }
      // Keep the smallest value last.
      if (container === 'priority queue')
        contents.splice(findInsertionIndex(input.value as number), 0, input.value as number);
      else contents.push(input.value as number);
      return null;
    },
  );
};

/** The swapped operations are this far apart, so that the values they found were not written concurrently. */
const SWAP_DISTANCE = 1000;

/**
 * Corrupts a history by swapping the results of two non-empty reads or takes. They lie near the middle, but well apart.
 */
export const swapTwoOutputs = <I, O>(operations: readonly CheckOperation<I, O>[]): CheckOperation<I, O>[] => {
  const middle = operations.findIndex(({ id, output }) => id >= operations.length / 2 && typeof output === 'number');
  const first = operations[middle]!;
  const second = operations.find(
    ({ call, output }) => call > (first.return ?? call) + SWAP_DISTANCE && typeof output === 'number',
  )!;
  return operations.map((operation) =>
    operation === first
      ? { ...operation, output: second.output }
      : operation === second
        ? { ...operation, output: first.output }
        : operation,
  );
};
