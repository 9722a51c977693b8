/** An operation that nobody has written code for counts as reads of its keys, by its declaration alone. */

import { expect, it } from 'vitest';
import { modelTraits } from '../../checker/models/registry.ts';
import type { OperationTraits } from '../../history/declarations/declaration.ts';
import { splitIntoKeyReads } from '../../history/declarations/key-reads.ts';
import type { Json, Operation } from '../../history/operation.ts';
import type { AnsweredCall } from '../../trial/phases/probe.ts';
import { ReadBackCheck } from '../../trial/phases/read-back.ts';

const traits: OperationTraits = {
  role: 'asks',
  target: 'register',
  argument: ['key'],
  answer: { found: [{ name: 'key', data: 'value' }] },
};
const invocation = { f: 'multi-get', key: 'a', value: ['b'], traits };
const answerWith = (data: Json): Json => ({ found: [{ name: 'b', data }] });

it('is split into a read of each key that it names', () => {
  const operation = { ...invocation, outcome: 'ok', result: answerWith(5) } as unknown as Operation;
  expect(splitIntoKeyReads([operation])).toMatchObject([
    { f: 'read', key: 'a', result: null },
    { f: 'read', key: 'b', result: 5 },
  ]);
});

it.each<[Json, string | null]>([
  [answerWith(5), null],
  [{ found: [{ name: 'a', data: null }] }, null],
  [answerWith('5'), 'for b the value 5, as written'],
  [[5], '{found: [{name: key, data: value}]}'],
])('has its answer %j checked by the preflight', (result, expected) => {
  const preflight = new ReadBackCheck(modelTraits('register'));
  const observe = (call: object, answer: Json) =>
    preflight.observe({ invocation: call, answer: { outcome: 'ok', result: answer } } as AnsweredCall);
  observe({ f: 'write', key: 'b', value: 5 }, null);
  expect(observe(invocation, result)).toBe(expected);
});
