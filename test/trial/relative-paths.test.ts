import { expect, it } from 'vitest';
import { RelativePaths } from '../../trial/relative-paths.ts';

const paths = new RelativePaths({}, '/home/a b (1)/shop/ordeal-data/nodes/t1', '/home/a b (1)/shop');

it.each([
  ['File "/home/a b (1)/shop/src/store.py", line 7', 'File "./src/store.py", line 7'],
  ['at put (file:///home/a%20b%20(1)/shop/store.mjs:3:9)', 'at put (./store.mjs:3:9)'],
  ['--dir=/home/a b (1)/shop/ordeal-data/nodes/t1/nodes/n1/wal', '--dir=nodes/n1/wal'],
  [`${process.execPath} --no-warnings`, 'node --no-warnings'],
])('%s is recorded as %s', (text, recorded) => {
  expect(paths.rewriteData({ lines: [text], code: 1 })).toEqual({ lines: [recorded], code: 1 });
});

it.each(['/home/a b (1)/shopping/list', '/mnt/home/a b (1)/shop/store.py', 'GET /keys/k1'])('%s stays', (text) => {
  expect(paths.rewriteText(text)).toBe(text);
});

it('a route that is named like the project stays', () => {
  expect(new RelativePaths({}, '/x/y', '/usr').rewriteText('GET /usr/k1 in /usr/bin/x')).toBe('GET /usr/k1 in ./bin/x');
});
