import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { type CheckedFile, type CheckFilesOptions, check, checkFiles, HistoryError, readHistory } from '../../index.ts';
import { scratchDirectory } from '../history/scratch.ts';

const csv = (...rows: string[]): string => `client,f,key,value,start,end\n${rows.join('\n')}\n`;
const WRITES = ['ann,write,x,1,0,1', 'ann,write,x,2,2,3'];
const FINE = csv(...WRITES, 'bob,read,x,2,4,5');
const STALE = csv(...WRITES, 'bob,read,x,1,4,5');
const MALFORMED = csv(...WRITES, 'bob,read,x,1,soon,5');

function folderWith(files: { readonly [name: string]: string | Buffer }): string {
  const folder = scratchDirectory();
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}
const fileWith = (content: string | Buffer): string => join(folderWith({ 'h.csv': content }), 'h.csv');

describe('readHistory', () => {
  it.each([
    ['a file', () => fileWith(FINE)],
    ['a gzip file', () => fileWith(gzipSync(FINE))],
    ['a stream', () => Readable.from([Buffer.from(FINE.slice(0, 40)), Buffer.from(FINE.slice(40))])],
  ])('reads %s, and knows the line of each operation', async (_, source) => {
    const { operations, format, lineOf } = await readHistory(source());
    expect(operations).toMatchObject([
      { index: 0, process: 0, f: 'write', key: 'x', value: 1, outcome: 'ok' },
      { index: 1, process: 0, f: 'write', key: 'x', value: 2, outcome: 'ok' },
      { index: 2, process: 1, f: 'read', key: 'x', result: 2, outcome: 'ok' },
    ]);
    expect(format).toBe('table');
    expect(lineOf(2)).toBe(4);
  });

  it('returns operations that check() takes', async () => {
    const { operations } = await readHistory(fileWith(STALE));
    await expect(check(operations, 'auto', { reports: scratchDirectory() })).rejects.toThrow(/^Stale read/);
  });

  it.each([
    ['a missing file', () => readHistory('nowhere.csv'), /^nowhere\.csv: there is no such file/, null],
    ['a folder', () => readHistory(scratchDirectory()), /is a directory/, null],
    ['a cut gzip file', () => readHistory(fileWith(gzipSync(FINE).subarray(0, 30))), /truncated/, null],
    ['a malformed line', () => readHistory(fileWith(MALFORMED)), /h\.csv: line 4: .*soon/, 4],
    ['an unknown format', () => readHistory(fileWith(FINE), { format: 'xml' }), /unknown format "xml"/, null],
  ])('rejects %s with a HistoryError', async (_, read, message, line) => {
    const error = await read().catch((thrown) => thrown);
    expect(error).toBeInstanceOf(HistoryError);
    expect(error).toMatchObject({ message: expect.stringMatching(message), line });
  });
});

describe('checkFiles', () => {
  it('takes one path, a promise as a text and a model of your own, as check() does', async () => {
    const outcomeWith = async (options: CheckFilesOptions) =>
      (await checkFiles(fileWith(`${STALE}bob,read,x,2,6,7\n`), options).next()).value.outcome;
    expect(await outcomeWith({})).toBe('violation');
    expect(await outcomeWith({ expect: 'sequential' })).toBe('pass');
    const step = (_state: unknown, _call: unknown, result: unknown) => (Number(result) < 0 ? undefined : 0);
    expect(await outcomeWith({ model: { init: () => 0, step } })).toBe('pass');
  });

  async function checked(...given: Parameters<typeof checkFiles>): Promise<CheckedFile[]> {
    const files = [];
    for await (const file of checkFiles(...given)) files.push(file);
    return files;
  }

  it('gives each history in a folder its own result, and names the files that it skips', async () => {
    const folder = folderWith({ 'a.csv': MALFORMED, 'b.csv': STALE, 'c.csv': FINE, 'plot.png': 'no history' });
    const skipped: string[] = [];
    expect(await checked([folder], { onSkipped: (path) => skipped.push(basename(path)) })).toMatchObject([
      { file: join(folder, 'a.csv'), outcome: 'broken', verdict: null, error: expect.stringContaining('line 4') },
      { file: join(folder, 'b.csv'), outcome: 'violation', valid: false, ops: 3, error: null },
      { file: join(folder, 'c.csv'), outcome: 'pass', valid: true, model: 'cas-register', format: 'table' },
    ]);
    expect(skipped).toEqual(['plot.png']);
  });

  it('judges the files of one run together with `join`', async () => {
    const folder = folderWith({ 'ann.csv': csv(...WRITES), 'bob.csv': csv('bob,read,x,2,4,5') });
    expect(await checked([folder], { join: true })).toMatchObject([{ outcome: 'pass', ops: 3 }]);
  });

  it('passes on the model and the initial value', async () => {
    const file = fileWith(csv('bob,read,x,7,0,1', 'ann,write,x,1,2,3', 'bob,read,x,1,4,5'));
    const results = [7, 8].map((initial) => checked([file], { model: 'register', initial }));
    expect((await Promise.all(results)).flat()).toMatchObject([
      { outcome: 'pass', model: 'register' },
      { outcome: 'violation', model: 'register' },
    ]);
  });

  it('rejects a missing path with a HistoryError', async () => {
    await expect(checked(['nowhere.csv'])).rejects.toBeInstanceOf(HistoryError);
  });
});
