import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
// @ts-expect-error The launcher is plain JavaScript.
import { loadCached } from '../../bin/cached-script.mjs';
import { scratchDirectory } from '../history/scratch.ts';

test('a script runs without a cache, with one, and with a damaged one, which is then replaced', () => {
  const folder = scratchDirectory();
  const run = (name: string, cache?: (own: string) => void): string => {
    const file = join(folder, `${name}.cjs`);
    // Each source differs, because V8 would otherwise reuse what this process has compiled.
    writeFileSync(file, `module.exports = { name: () => require('node:path').basename('/${name}') };`);
    const own = `${file}.${process.version}-${process.arch}.cache`;
    cache?.(own);
    const { exports, saveCache } = loadCached(file);
    expect(exports.name()).toBe(name);
    saveCache();
    return own;
  };
  const first = run('first');
  const kept = readFileSync(first);
  expect(readFileSync(run('first'))).toEqual(kept);
  expect(readFileSync(run('second', (own) => writeFileSync(own, kept.subarray(0, 40)))).length).toBeGreaterThan(40);
  expect(readdirSync(folder)).toHaveLength(4);
});
