import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LineSplitter } from '../../runtime/line-splitter.ts';

test('the lines are the same wherever the bytes are cut', async () => {
  const texts = fc.string({ unit: fc.constantFrom('a', 'é', '😀', '\n', '\r', '\u2028') });
  await fc.assert(
    fc.property(texts, fc.nat(20), (text, cut) => {
      const bytes = Buffer.from(text);
      const splitter = new LineSplitter();
      const lines = [bytes.subarray(0, cut), bytes.subarray(cut)].flatMap((chunk) => splitter.split(chunk));
      expect([...lines, ...splitter.end()]).toEqual(text === '' ? [] : text.replace(/\n$/, '').split('\n'));
    }),
  );
});

test('a line that does not end is passed on in pieces', () => {
  const splitter = new LineSplitter(3);
  expect(['abc', 'd', 'e\n'].map((text) => splitter.split(Buffer.from(text)))).toEqual([[], ['abcd'], ['e']]);
});
