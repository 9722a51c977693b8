import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { check } from '../../src/check.ts';
import type { Model, Value } from '../../src/model.ts';
import { counter } from '../../src/models/counter.ts';
import { kv } from '../../src/models/kv.ts';
import { precedes, priorityQueue } from '../../src/models/queues.ts';
import { register } from '../../src/models/register.ts';
import type { CheckOperation } from '../../src/operation.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { verify } from '../../src/verify.ts';

type AnyOperation = CheckOperation<never, never>;

/** Builds a sequential history from input/output pairs. */
const sequential = (...calls: readonly (readonly [input: unknown, output: unknown])[]): AnyOperation[] =>
  calls.map(([input, output], at) => ({
    id: at,
    process: 0,
    input: input as never,
    output: output as never,
    call: 2 * at,
    return: 2 * at + 1,
  }));

const outcomeOf = (model: unknown, operations: AnyOperation[]): string => {
  const known = model as Model<unknown, never, never>;
  const result = check(known, operations);
  for (const { linearization } of result.partitions)
    if (linearization !== null && result.partitions.length === 1)
      expect(verify(known, operations, linearization)).toBeNull();
  return result.outcome;
};

describe('a null that was written', () => {
  const key = 'k';
  const initial = 0;
  const put = (value: Value) => [{ f: 'put', key, value }, null] as const;
  const get = (value: Value) => [{ f: 'get', key }, value] as const;
  const append = (value: string) => [{ f: 'append', key, value }, null] as const;
  const inTransaction = ([step, output]: readonly [unknown, unknown]) =>
    [{ f: 'txn', steps: [step] }, [output]] as const;

  it('can be read from a key-value store, whatever the initial value', () => {
    for (const wrap of [(one: readonly [unknown, unknown]) => one, inTransaction])
      for (const first of [0, '', 'x', false, null]) {
        const judgeCalls = (...calls: (readonly [unknown, unknown])[]) =>
          outcomeOf(kv({ initial: first }), sequential(...calls.map(wrap)));
        expect(judgeCalls(get(first), put(5), put(null), get(null))).toBe('pass');
        expect(judgeCalls(put(null), get(5))).toBe('violation');
        expect(judgeCalls(put(5), [{ f: 'delete', key }, null], get(first))).toBe('pass');
        expect(judgeCalls([{ f: 'cas', key, expected: first, value: null }, true], get(null))).toBe('pass');
        expect(judgeCalls(put('y'), put(null), append('z'), get('z'))).toBe('pass');
        if (first !== null) expect(judgeCalls(put(null), get(first))).toBe('violation');
      }
  });

  it('can be read from a register', () => {
    const write = [{ f: 'write', value: null }, null] as const;
    const read = (value: Value) => [{ f: 'read' }, value] as const;
    expect(outcomeOf(register({ initial }), sequential(read(0), write, read(null)))).toBe('pass');
    expect(outcomeOf(register({ initial }), sequential(write, read(0)))).toBe('violation');
    expect(outcomeOf(counter(), sequential([{ f: 'read' }, 0]))).toBe('pass');
  });

  it('can be the starting state of a partial search', () => {
    const read = (value: Value) => sequential([{ f: 'read' }, value]);
    const search = (value: Value) => {
      const model = register({ initial }) as unknown as Model<Value, never, never>;
      return model.specialised!(buildTimeline(read(value)), { initial: null })!.advance(1000, () => false);
    };
    expect(search(null)).toBe('pass');
    expect(search(0)).toBe('violation');
  });
});

describe('a priority queue', () => {
  const put = (value: Value) => [{ f: 'put', value }, null] as const;
  const take = (value: Value) => [{ f: 'take' }, value] as const;

  it('orders strings by their characters, not by their JSON encoding', () => {
    const taken = (...values: string[]) =>
      outcomeOf(priorityQueue(), sequential(put('a'), put('a b'), ...values.map(take)));
    expect(taken('a', 'a b')).toBe('pass');
    expect(taken('a b', 'a')).toBe('violation');
    for (const [a, b] of [
      ['a', 'a!'],
      ['', ' '],
      ['a', 'a\n'],
      ['Z', 'a'],
      ['"', '#'],
    ] as const) {
      expect(precedes(a, b)).toBe(true);
      expect(precedes(b, a)).toBe(false);
    }
  });

  it('has a total order', async () => {
    const value = fc.oneof(
      fc.integer(),
      fc.double({ noNaN: true }),
      fc.string({ maxLength: 3 }),
      fc.boolean(),
      fc.array(fc.nat(3)),
    );
    await fc.assert(
      fc.property(value, value, value, (a, b, c) => {
        expect(precedes(a, b) && precedes(b, a)).toBe(false);
        if (precedes(a, b) && precedes(b, c)) expect(precedes(a, c)).toBe(true);
      }),
    );
  });
});
