import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { measureText, truncateToFit, wrapText } from '../../reports/text-layout.ts';

test('wrapped lines fit, and lose nothing but spaces', async () => {
  await fc.assert(
    fc.property(fc.string({ size: 'medium' }), fc.integer({ min: 20, max: 300 }), (text, width) => {
      const lines = wrapText(text, (line) => measureText(line) <= width);
      expect(lines.filter((line) => measureText(line) > width)).toEqual([]);
      expect(lines.join('').replaceAll(' ', '')).toBe(text.replaceAll(' ', ''));
      expect(measureText(truncateToFit(text, width + 10))).toBeLessThanOrEqual(width + 10);
    }),
  );
});

test('a list of nodes breaks between their names', () => {
  const lines = wrapText('partition {redis-master,redis-replica1}', ({ length }) => length <= 20);
  expect(lines).toEqual(['partition', '{redis-master,', 'redis-replica1}']);
});
