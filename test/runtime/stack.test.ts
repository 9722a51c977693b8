import { expect, it } from 'vitest';
import { parseFrames } from '../../runtime/stack.ts';

it.each([
  ['at read (file:///my%20shop/st%C3%B6re.mjs:3:9)', '/my shop/störe.mjs'],
  ['at file:///100%/store.mjs:3:9', '/100%/store.mjs'],
  ['at read (/my shop/a%20b.cjs:3:9)', '/my shop/a%20b.cjs'],
  ['at read (C:\\my shop\\store.cjs:3:9)', 'C:\\my shop\\store.cjs'],
  ['at open (node:fs:3:9)', 'node:fs'],
])('the frame "%s" names its file', (frame, file) => {
  expect(parseFrames(frame)).toEqual([{ file, position: '3:9' }]);
});
