import { expect, it } from 'vitest';
import type { Json } from '../../../../history/operation.ts';
import { formatMessageField } from '../../../../reports/trial/messages/content.ts';
import { summarizeFrame } from '../../../../world/message-content.ts';

const entries = Array.from({ length: 40 }, (_, index) => ({ index, command: 'write' }));
const counted = expect.stringMatching(/^40 items: /);
const shards = <T>(list: T) => Object.fromEntries([...'abcdefgh'].map((name) => [name, list]));

it.each<[string, Json, unknown]>([
  ['in a field', { entries, term: 7 }, { entries: counted, term: 7 }],
  ['in a nested field', { body: { entries, term: 7 } }, { body: { entries: counted, term: 7 } }],
  ['among many', shards(entries), shards(counted)],
  ['that is the whole message', entries, counted],
])('a long list %s is recorded with its length', (_, message, recorded) => {
  expect(summarizeFrame({ type: 'append', term: 7, message })).toEqual({ message: recorded });
});

it('the diagram gives the length of a list that it cuts', () => {
  expect(formatMessageField(entries, 200)).toEqual(counted);
  expect(formatMessageField([1], 200)).toBe('[1]');
});
