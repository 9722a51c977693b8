import fc from 'fast-check';
import { expect, test } from 'vitest';
import { wrappedHelp } from '../../cli/output/help-text.ts';

test('a long line wraps to its second column, or to its own indentation', () => {
  const table = '  kill   nodes die at once, and come back\n  pause  nodes freeze';
  expect(wrappedHelp(table, 28)).toBe(
    ['  kill   nodes die at once,', '         and come back', '  pause  nodes freeze'].join('\n'),
  );
  expect(wrappedHelp('    what is indented, all of it', 20)).toBe(
    ['    what is', '    indented, all of', '    it'].join('\n'),
  );
  const example = '  ordeal check --report out/ history.edn   a page';
  expect(wrappedHelp(example, 44)).toBe(['  ordeal check --report out/ history.edn   a', '      page'].join('\n'));
});

test('paragraphs are reflowed; headings, blank lines and indented lines are preserved', () => {
  const text = 'Examples:\n  one\n\nEach file is\njudged for itself.\nSo it is.\n';
  expect(wrappedHelp(text, 24)).toBe('Examples:\n  one\n\nEach file is judged for\nitself. So it is.\n');
});

test('no word is lost or cut, and no line is longer than it has to be', () => {
  const word = fc.stringMatching(/^[a-z→é.]{1,12}$/);
  const line = fc
    .tuple(fc.nat(20), fc.array(word, { minLength: 1, maxLength: 30 }))
    .map(([indent, words]) => ' '.repeat(indent) + words.join(' '));
  fc.assert(
    fc.property(fc.array(line), fc.integer({ min: 50, max: 120 }), (lines, columns) => {
      const wrapped = wrappedHelp(lines.join('\n'), columns);
      expect(wrapped.split(/\s+/)).toEqual(lines.join('\n').split(/\s+/));
      for (const one of wrapped.split('\n')) expect(one.length).toBeLessThanOrEqual(columns);
    }),
  );
});

test('examples that are too wide get their explanations below, and a long command stays one command', () => {
  const text =
    'Examples:\n  ordeal run                      a trial\n  ordeal hunt --seeds 100 --json  many\n\nThe end.\n';
  expect(wrappedHelp(text, 41)).toBe(text);
  expect(wrappedHelp(text, 30)).toBe(
    'Examples:\n  ordeal run\n      a trial\n  ordeal hunt --seeds 100 \\\n    --json\n      many\n\nThe end.\n',
  );
});
