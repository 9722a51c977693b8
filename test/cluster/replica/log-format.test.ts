import { expect, it } from 'vitest';
import { encodeBatch, formatEntryRecord, judgeBatch } from '../../../cluster/replica/log-format.ts';

// These characters are one bit away from zero, which is also what an unwritten sector holds.
it.each([' ', '@'])('no flipped bit in a long value of "%s" passes for a torn write', (character) => {
  const data = character.repeat(1200);
  const bytes = Buffer.from(encodeBatch(1, formatEntryRecord({ index: 1, term: 1, kind: 'command', data })));
  const from = bytes.indexOf(data);
  const kinds = Array.from(
    data,
    (_, at) => judgeBatch(Buffer.from(bytes).fill(0, from + at, from + at + 1), 0, 1).kind,
  );
  expect(judgeBatch(bytes, 0, 1).kind).toBe('batch');
  expect(new Set(kinds)).toEqual(new Set(['corrupt']));
});
