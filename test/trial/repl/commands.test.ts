import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { completeLine, parseCommand } from '../../../trial/repl/commands.ts';
import { formatToken } from '../../../trial/repl/tokens.ts';

describe('a typed line', () => {
  it('can hold any key and value', async () => {
    const text = fc.string({ unit: fc.constantFrom(...' \t"\'\\#|,aé🙂', '(nil)', 'via'), maxLength: 4 });
    await fc.assert(
      fc.property(text, fc.option(text), text, (key, old, value) => {
        expect(parseCommand(`cas ${[key, old, value].map(formatToken).join(' ')} via N2 # it's a comment`)).toEqual({
          name: 'operation',
          invocation: { f: 'cas', key, value: [old, value] },
          via: 'n2',
        });
      }),
    );
  });

  it.each([
    ['partition n1,n2|n3', { groups: [['n1', 'n2'], ['n3']] }],
    ['clock n1 -1.5s', { setting: { offsetNs: -1.5e9, ratePpm: 0 } }],
    ['clock leader 0.5x', { setting: { offsetNs: 0, ratePpm: -500_000 } }],
    ['log 3', { nodes: [], count: 3 }],
    ['log n1 leader 3', { nodes: ['n1', 'leader'], count: 3 }],
    ['snapshot', { nodes: ['all'] }],
    ['transfer', { node: 'follower' }],
  ])('is understood: %s', (line, command) => expect(parseCommand(line)).toMatchObject(command));

  it.each([
    ['gte a', 'did you mean "get"'],
    ['set a 1', 'did you mean "put"'],
    ['partiton n1', 'did you mean "partition"'],
    ['constructor', 'unknown command'],
    ['put a b c', 'quote a value'],
    ['put a "b c', 'not closed'],
    ['put a (nil)', 'use "delete"'],
    ['partition n1 |', 'usage: partition'],
    ['clock n1 0x', 'from 0.1x'],
    ['transfer n1 n2', 'usage: transfer'],
    ['wait 2', 'such as 2s'],
  ])('is refused with advice: %s', (line, advice) => expect(() => parseCommand(line)).toThrow(advice));

  it.each([
    ['pa', ['pause ', 'partition ']],
    ['get ', ['apple ', '"a b" ']],
    ['put apple ', []],
    ['get "a b" ', ['via ']],
    ['get apple via n', ['n1 ', 'n2 ']],
    ['kill n1 le', ['leader ']],
  ])('is completed: %s', (line, words) => expect(completeLine(line, ['n1', 'n2'], ['apple', 'a b'])[0]).toEqual(words));
});
