import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
// @ts-expect-error The launcher is plain JavaScript.
import { loadCached } from '../../bin/cached-script.mjs';
import { ensureFreshBundle } from '../../runtime/bundle.mjs';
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

test('the fast start of `check` loads zod only on demand', async () => {
  const script = await readFile(`${ensureFreshBundle()}/fast-start.cjs`, 'utf8');
  const loadedAtStart = script.match(/(?<=^var \w+ = require\(")[^"]+/gm);
  expect(loadedAtStart).toContain('node:fs');
  expect(loadedAtStart).not.toContain('zod');
});
