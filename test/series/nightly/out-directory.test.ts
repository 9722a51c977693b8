import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareOutputDirectory, writeOnlySummary } from '../../../series/nightly/out-directory.ts';
import { scratchDirectory } from '../../history/scratch.ts';

function createFolder(...names: string[]): string {
  const folder = scratchDirectory();
  for (const name of names) writeFileSync(join(folder, name), 'old');
  return folder;
}

it('a night removes the earlier results, and leaves other files alone', () => {
  const out = createFolder(
    'result.json',
    'junit.xml',
    'summary.md',
    'index.html',
    'reports',
    'bundles',
    'shards',
    'notes',
  );
  prepareOutputDirectory(out);
  expect(readdirSync(out)).toEqual(['notes']);
});

it('a night takes a folder that was left in the middle of a write', () => {
  expect(() => prepareOutputDirectory(createFolder('junit.xml', 'summary.md.tmp'))).not.toThrow();
});

it.each([true, false])('a night that cannot end leaves results in place only if they are its own (%s)', (isOwn) => {
  const out = createFolder('result.json', 'junit.xml');
  writeOnlySummary(out, 'no verdict', isOwn);
  expect(readFileSync(join(out, 'summary.md'), 'utf8')).toBe('no verdict');
  expect(existsSync(join(out, 'junit.xml'))).toBe(isOwn);
  expect(existsSync(join(out, 'previous-night/junit.xml'))).toBe(!isOwn);
});
