import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { removeKey, setKey } from '../../trial/project/edit-config.ts';

// biome-ignore format: a table
it.each([
  ['# top\nworkload:  set  # why\nbudget:   5m\n', ['workload'], 'kv', '# top\nworkload: kv  # why\nbudget:   5m\n'],
  ['budget:   5m # short', ['workload'], 'kv', 'budget:   5m # short\nworkload: kv\n'],
  ['---\n', ['workload'], 'kv', '---\nworkload: kv\n'],
  ['# nothing yet\n', ['workload'], 'kv', '# nothing yet\nworkload: kv\n'],
  ['budget:   5m\r\n', ['set', 'a'], 1, 'budget:   5m\r\nset:\r\n  a: 1\r\n'],
  ['set: { a:   1 } # ours\n', ['set', 'b'], 'x', 'set: { a:   1, b: x } # ours\n'],
  ['set:\n    a:   1 # one\n\nbudget:   5m\n', ['set', 'b'], 'x', 'set:\n    a:   1 # one\n    b: x\n\nbudget:   5m\n'],
  ['set:\n    a: 1 # one\n    b:   2\n', ['set', 'a'], '3', 'set:\n    a: "3" # one\n    b:   2\n'],
  ['system:\n  name: ours\n\n# next\nbudget:   5m\n', ['system'], 'etcd', 'system: etcd\n\n# next\nbudget:   5m\n'],
] as const)('in %j, setting %j leaves all other text as it is', (text, path, value, expected) => {
  expect(setKey(text, path, value)).toBe(expected);
});

it.each([
  '{ "budget": "5m" } # ours',
  '  budget: 5m # ours\n',
  'budget: 5m # ours\nset:\n',
  'budget: 5m # ours\nset: {}\n',
])('the unusual layout %j keeps its keys and comments', (text) => {
  const edited = setKey(text, ['set', 'a'], 'x, y');
  expect(parse(edited)).toEqual({ budget: '5m', set: { a: 'x, y' } });
  expect(edited).toContain('# ours');
});

it('removing a key keeps the comments around it', () => {
  expect(removeKey('# top\nnode: ./a\n# next\nbudget:   5m\n', 'node')).toBe('# top\n# next\nbudget:   5m\n');
  expect(removeKey('# top\nnode: ./a\n', 'node')).toBe('# top\n');
});
