/** Generates benchmark histories of any length that are linearizable by construction. */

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
