/** Runs commands with the flags that name their files and folders. */

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ordealIn } from '../command.ts';
import { ordealInProcess } from '../in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-flags-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const ordeal = (line: string) => ordealInProcess(folder, ...line.split(' '));
const runCommand = (line: string) => ordealIn(folder, ...line.split(' '));

writeFileSync(
  join(folder, 'h.ndjson'),
  '{"process":0,"f":"write","value":1,"outcome":"ok","invokedAt":1,"completedAt":2}\n' +
    '{"process":1,"f":"read","result":2,"outcome":"ok","invokedAt":3,"completedAt":4}\n',
);

it('the report of check repeats the check with its --budget', async () => {
  // A process of its own, because `check` has a quicker start that must notice the report.
  expect((await runCommand('check --budget 7s --out pages h.ndjson')).code).toBe(1);
  expect(readFileSync(join(folder, 'pages', 'h.ndjson.html'), 'utf8')).toContain('--budget 7s');
});

it('shrink writes a history to the file of --core', async () => {
  expect((await ordeal('shrink h.ndjson --core small.ndjson')).code).toBe(1);
  expect(existsSync(join(folder, 'small.ndjson'))).toBe(true);
});

it('init writes the starter files only for --starter', async () => {
  for (const line of ['init --out new --system', 'init --out new --system --force', 'init --system --out new'])
    expect((await ordeal(line)).code, line).toBe(64);
  expect(existsSync(join(folder, 'new'))).toBe(false);
  expect((await ordeal('init --starter --out new')).code).toBe(0);
  expect(readdirSync(join(folder, 'new'))).toContain('my-store.js');
  expect(await ordeal('init --starter --system etcd')).toMatchObject({ code: 64, out: '' });
});

/** Writes a corpus with one planted bug, and returns that entry. */
function corpusIn(directory: string): { readonly name: string } {
  const corpus = new URL('../../corpus/', import.meta.url);
  const [file = ''] = readdirSync(corpus).filter((name) => name.startsWith('ack-at-append'));
  mkdirSync(join(folder, directory));
  copyFileSync(new URL(file, corpus), join(folder, directory, file));
  return JSON.parse(readFileSync(new URL(file, corpus), 'utf8'));
}

it('corpus run selects entries with --only, and prints JSON', async () => {
  const { name } = corpusIn('planted');
  expect(await ordeal('corpus run --json --corpus planted --only etcd')).toEqual({
    code: 3,
    out: '',
    err: expect.stringContaining('left out: 1'),
  });
  const { code, out } = await ordeal('corpus run --corpus planted --only raft --json');
  expect(code).toBe(0);
  const entry = { name, system: 'raft', outcome: 'pass', missed: false, gaps: [], trial: null, report: null };
  expect(JSON.parse(out)).toEqual({ ...entry, differs: [], sentence: 'it is still caught' });
});

it('corpus run asks for --allow before it runs a file, which then selects nothing', async () => {
  const planted = corpusIn('own');
  copyFileSync(new URL('../../../examples/my-node.js', import.meta.url), join(folder, 'node.js'));
  const spec = { system: './node.js', world: 'simulator', seed: 1, faults: [], timeMs: 2000 };
  const entry = { ...planted, name: 'mine', tries: 1, spec };
  writeFileSync(join(folder, 'own', 'mine.json'), JSON.stringify(entry));
  expect(await ordeal('corpus run --corpus own')).toMatchObject({
    code: 64,
    err: expect.stringContaining('--allow ./node.js'),
  });
  const { code, out, err } = await ordeal('corpus run --corpus own --allow ./node.js');
  expect(code, out + err).toBe(0);
  expect(out).toMatch(/^as expected {2}2 of 2 entries/);
});

it.each(['worker --queue none', 'serve --port 0'])('%s loads the file of --allow before it starts', async (line) => {
  expect(await ordeal(`${line} --allow ./missing.js`)).toMatchObject({
    code: 64,
    err: expect.stringContaining('missing.js'),
  });
});
