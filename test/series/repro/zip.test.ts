import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withZipUnpacked } from '../../../series/repro/zip.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildZip, type ZipEntry } from './zip-file.ts';

function writeZip(entries: readonly (string | ZipEntry)[]): string {
  const file = join(scratchDirectory(), 'night.zip');
  writeFileSync(
    file,
    buildZip(entries.map((entry) => (typeof entry === 'string' ? { name: entry, data: entry } : entry))),
  );
  return file;
}

/** The name in the zip of the bundle, or of the result in the folder. */
const identify = async (unpacked: string): Promise<string> =>
  readFileSync(statSync(unpacked).isDirectory() ? join(unpacked, 'result.json') : unpacked, 'utf8');

it.each([
  { names: ['index.html', 'shards/1/result.json', 'result.json', 'bundles/a.ordeal'], chosen: 'result.json' },
  { names: ['night/result.json', 'night/shards/1/result.json'], chosen: 'night/result.json' },
  { names: ['a.ordeal', '__MACOSX/._a.ordeal', 'notes.txt'], chosen: 'a.ordeal' },
])('a zip of $names stands for $chosen', async ({ names, chosen }) => {
  expect(await withZipUnpacked(writeZip(names), identify)).toBe(chosen);
});

it('of several bundles, the error names one in a form that works', async () => {
  const file = writeZip(['a.ordeal', 'b.ordeal']);
  await expect(withZipUnpacked(file, identify)).rejects.toThrow(`such as ${join(file, 'a.ordeal')}`);
  expect(await withZipUnpacked(join(file, 'b.ordeal'), identify)).toBe('b.ordeal');
});

it('only results and bundles are unpacked, and only for as long as they are used', async () => {
  const { folder, files } = await withZipUnpacked(writeZip(['result.json', 'index.html']), async (unpacked) => ({
    folder: unpacked,
    files: readdirSync(unpacked),
  }));
  expect({ files, isLeft: existsSync(folder) }).toEqual({ files: ['result.json'], isLeft: false });
});

it('an error names the zip, and not the temporary folder', async () => {
  const file = writeZip(['result.json']);
  const failing = withZipUnpacked(file, (unpacked) => Promise.reject(new Error(`${unpacked} has no violation`)));
  await expect(failing).rejects.toThrow(`${file} has no violation`);
});

it.each<[string, (string | ZipEntry)[], RegExp]>([
  ['a path that leads out', ['../a.ordeal'], /invalid relative path/],
  ['one with backslashes', ['..\\a.ordeal'], /invalid relative path/],
  ['an absolute path', ['/a.ordeal'], /absolute path/],
  ['too much data', [{ name: 'a.ordeal', data: '', size: 2 ** 30 + 1 }], /more than 1 GiB/],
  ['more data than it claims', [{ name: 'a.ordeal', data: 'x'.repeat(1000), size: 10 }], /too many bytes/],
  ['only the results of the night before', ['summary.md', 'previous-night/result.json'], /holds neither/],
])('a zip with %s is refused', async (_, entries, why) => {
  await expect(withZipUnpacked(writeZip(entries), identify)).rejects.toThrow(why);
});

it('a truncated zip is refused by its name', async () => {
  const file = writeZip(['result.json']);
  writeFileSync(file, readFileSync(file).subarray(0, 40));
  await expect(withZipUnpacked(file, identify)).rejects.toThrow(`cannot unpack ${file}`);
});
