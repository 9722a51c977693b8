import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatExamples, wrapHelp } from '../../../cli/output/help-text.ts';

test('a long line wraps to its second column, or to its own indentation', () => {
  const table = '  kill   nodes die at once, and come back\n  pause  nodes freeze';
  expect(wrapHelp(table, 28)).toBe(
    ['  kill   nodes die at once,', '         and come back', '  pause  nodes freeze'].join('\n'),
  );
  expect(wrapHelp('    what is indented, all of it', 20)).toBe(
    ['    what is', '    indented, all of', '    it'].join('\n'),
  );
  const example = '  ordeal check --report out/ history.edn   a page';
  expect(wrapHelp(example, 44)).toBe(['  ordeal check --report out/ history.edn   a', '      page'].join('\n'));
});

test('paragraphs are reflowed; headings, blank lines and indented lines are preserved', () => {
  const text = 'Examples:\n  one\n\nEach file is\njudged for itself.\nSo it is.\n';
  expect(wrapHelp(text, 24)).toBe('Examples:\n  one\n\nEach file is judged for\nitself. So it is.\n');
});

test('no word is lost or cut, and no line is longer than it has to be', async () => {
  const word = fc.stringMatching(/^[a-z→é.]{1,12}$/);
  const line = fc
    .tuple(fc.nat(20), fc.array(word, { minLength: 1, maxLength: 30 }))
    .map(([indent, words]) => ' '.repeat(indent) + words.join(' '));
  await fc.assert(
    fc.property(fc.array(line), fc.integer({ min: 50, max: 120 }), (lines, columns) => {
      const wrapped = wrapHelp(lines.join('\n'), columns);
      expect(wrapped.split(/\s+/)).toEqual(lines.join('\n').split(/\s+/));
      for (const one of wrapped.split('\n')) expect(one.length).toBeLessThanOrEqual(columns);
    }),
  );
});

test('a wrapped explanation stays a comment, and a wrapped command stays one command', () => {
  const example = { command: 'ordeal hunt --seeds 100 --json', explanation: 'Try a hundred seeds, and print JSON' };
  const text = `${formatExamples([example])}\n\nThe notes below are wrapped as prose.`;
  expect(wrapHelp(text, 40)).toBe(text);
  expect(wrapHelp(text, 30).split('\n')).toEqual([
    '',
    'Examples:',
    '  # Try a hundred seeds, and',
    '  # print JSON',
    '  ordeal hunt --seeds 100 \\',
    '    --json',
    '',
    'The notes below are wrapped as',
    'prose.',
  ]);
});
