import { expect, it } from 'vitest';
import type { Json, Operation } from '../../../history/operation.ts';
import { findUnparsedValue } from '../../../trial/verdict/unparsed-values.ts';

const workload = { model: 'register', operations: { swap: { answer: { old: 'value' } } } } as const;
const swap = (value: Json, old: Json) => ({ f: 'swap', key: 'k', value, outcome: 'ok', result: { old } });

it.each<[string, object[], boolean]>([
  ['"1" for 1', [swap(1, null), swap(2, '1')], true],
  ['the JSON of an object', [swap({ id: 1 }, null), swap({ id: 2 }, '{"id":1}')], true],
  ['a list of texts for numbers', [swap(1, null), swap(2, ['1'])], true],
  ['a text that was written', [swap(1, null), swap('1', null), swap(2, '1')], false],
  ['another text', [swap(1, null), swap(2, 'garbage')], false],
  ['"2" for 2, from a client that has returned numbers', [swap(1, null), swap(2, 1), swap(3, '2')], false],
])('an operation that writes and returns %s', (_, operations, isClientMistake) => {
  expect(findUnparsedValue(operations as Operation[], workload) !== null).toBe(isClientMistake);
});
