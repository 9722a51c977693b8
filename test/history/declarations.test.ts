import { expect, it } from 'vitest';
import { attachTraits, resolveDeclarations } from '../../history/declarations/built-in.ts';
import type { OperationDeclarations } from '../../history/declarations/declaration.ts';
import {
  expectedValueOf,
  keysOf,
  listReads,
  listWrites,
  replaceInAnswer,
  replaceInArgument,
  touchesKey,
} from '../../history/declarations/keys-and-values.ts';
import { isReadOnlyOperation, mayHaveChangedNothing } from '../../history/declarations/questions.ts';
import type { Json } from '../../history/operation.ts';
import { buildCallValue } from '../../library/recorded-arguments.ts';

const OWN: OperationDeclarations = {
  list: { readOnly: true, argument: 'end', answer: [{ name: 'key', data: 'value' }] },
  batch: { argument: [['key', 'value']] },
};
const call = (f: string, key: string | null, value: Json, result: Json = null) =>
  attachTraits({ f, key, value, result, outcome: 'ok' as const }, resolveDeclarations(OWN, true));

// biome-ignore format: one case a line
it.each([
  { op: call('read', 'a', null, 1), keys: ['a'], writes: [], reads: [['a', 1]] },
  { op: call('cas', 'a', [1, 2], true), keys: ['a'], writes: [['a', 2]], reads: [] },
  { op: call('delete', 'a', null), keys: ['a'], writes: [], reads: [] },
  { op: call('poll', 'a', 4, [[4, 7], [5, 8]]), keys: ['a'], writes: [], reads: [['a', 7], ['a', 8]] },
  { op: call('txn', null, [['r', 'a', null], ['w', 'b', 2]], [['r', 'a', 1], ['w', 'b', 2]]), keys: ['a', 'b'], writes: [['b', 2]], reads: [['a', 1]] },
  { op: call('batch', null, [['a', 1], ['b', 2]]), keys: ['a', 'b'], writes: [['a', 1], ['b', 2]], reads: [] },
  { op: call('list', 'a', 'c', [{ name: 'b', data: 2 }]), keys: ['a'], writes: [], reads: [['b', 2]] },
  { op: call('list', 'a', 'c', 'not a list'), keys: ['a'], writes: [], reads: [] },
  { op: call('undeclared', 'a', { x: 1 }, 5), keys: ['a'], writes: [['a', { x: 1 }]], reads: [] },
])('finds the keys and values of $op.f', ({ op, ...expected }) => {
  expect({ keys: keysOf(op), writes: listWrites(op), reads: listReads(op) }).toEqual(expected);
});

it('replaces only what was declared', () => {
  const replace = { key: (key: string) => `p-${key}`, value: (value: Json, key: string | null) => `${key}=${value}` };
  expect(replaceInArgument(call('cas', 'a', [1, 2]), replace)).toEqual(['a=1', 'a=2']);
  expect(replaceInArgument(call('list', 'a', 'c'), replace)).toBe('p-c');
  expect(replaceInAnswer(call('list', 'a', 'c'), [{ name: 'b', data: 2, age: 3 }], replace)).toEqual([
    { name: 'p-b', data: 'b=2', age: 3 },
  ]);
});

it('a range holds its first key and not its end', () => {
  const touched = ['a', 'b', 'c', 'd'].filter((key) => touchesKey(call('list', 'b', 'd'), key));
  expect(touched).toEqual(['b', 'c']);
});

it('a declaration adds to what a usual name means', () => {
  const cas = attachTraits({ f: 'cas', key: 'a', value: [1, 2] }, resolveDeclarations({ cas: { answer: null } }, true));
  expect(expectedValueOf(cas)).toBe(1);
  expect(isReadOnlyOperation(call('list', 'a', 'b'))).toBe(true);
  expect(isReadOnlyOperation(call('batch', null, []))).toBe(false);
});

it('a recorded watch keeps both arguments after its key', () => {
  const args = [
    { type: 'string', json: 'z' },
    { type: 'number', json: 7 },
  ] as const;
  expect(buildCallValue('watch', args, false)).toEqual(['z', 7]);
});

it.each([
  ['delete', null, true],
  ['remove', null, true],
  ['dequeue', null, true],
  ['acquire', false, true],
  ['dequeue', 3, false],
  ['acquire', true, false],
  ['release', true, false],
  ['write', null, false],
  ['batch', null, false],
])('a store that refuses writes could have answered %s with %j: %s', (f, result, expected) => {
  expect(mayHaveChangedNothing(call(f, 'k', null), result)).toBe(expected);
});
