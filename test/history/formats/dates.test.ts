import { expect, test } from 'vitest';
import { TimeParser } from '../../../history/formats/builder/time/parser.ts';

test.each([
  ['2026-03-04T10:00:00Z', '2026-03-04T10:00:00.000000001Z', 1],
  ['2026-03-04T10:00:00Z', '2026-03-04 06:30:01-03:30', 1e9],
  ['2028-02-28T23:59:59Z', '1.3.2028 00:00:00', 86_401e9],
  ['2026-03-25T13:00:00Z', '3/25/2026 1:00:01 PM', 1e9],
  ['2026-03-25T13:00:00Z', '25/03/2026 13:00:01', 1e9],
  ['2026-03-04T23:59:59Z', '2026-03-04T24:00:00Z', 1e9],
  ['10:00:59', '10:00:60', 1e9],
  ['2026-02-28T10:00:00Z', '2026-02-30T10:00:00Z', undefined],
])('from %s to %s is %s ns', (first, second, ns) => {
  const parser = new TimeParser();
  expect([parser.read(first), parser.read(second)]).toEqual([0, ns]);
});
