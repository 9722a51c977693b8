/** Commands load the queue, the service and a database driver only to use them. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { compiledPath, ordealDirectory } from '../../runtime/compiled.ts';
import { COMMAND } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';

const SQLITE = 'better-sqlite3';
const THREADS = 'piscina';
const { dependencies } = JSON.parse(readFileSync(join(ordealDirectory(), 'package.json'), 'utf8'));
const PRELOAD = JSON.stringify(fileURLToPath(new URL('list-packages.cjs', import.meta.url)));
const SHORT = '--nodes 1 --keys 1 --faults none --time 1500ms --op-timeout 30s --seed 1';
const folder = mkdtempSync(join(tmpdir(), 'ordeal-loading-'));

/** Runs Node, and returns the dependencies that it and its children loaded, apart from those that are compiled in. */
function listLoadedPackages(words: readonly string[], cwd = folder): string[] {
  const list = join(folder, 'loaded');
  writeFileSync(list, '');
  const env = { ...process.env, LOADED_FILES: list, NODE_OPTIONS: `--require ${PRELOAD}` };
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
  const files = readFileSync(list, 'utf8').replaceAll('\\', '/');
  return Object.keys(dependencies).filter((name) => files.includes(`/node_modules/${name}/`));
}

beforeAll(async () => {
  await ordealInProcess(folder, ...`run --world simulator ${SHORT}`.split(' '));
  writeFileSync(join(folder, 'history.csv'), 'process,f,value,start,end\n1,write,1,0,2\n2,read,1,1,3\n');
});
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  // This imports the file of every command.
  ['--help', []],
  ['check history.csv', []],
  ['check history.csv --out pages', []],
  ['nightly --dry-run', []],
  ['report latest', [SQLITE]],
  [`run ${SHORT} --store other`, [SQLITE]],
  ['hunt --seeds 1 --faults none --time 500ms --threads 1 --store other', [SQLITE, THREADS]],
])('ordeal %s loads only %j', (line, expected) => {
  expect(listLoadedPackages([COMMAND, ...line.split(' ')])).toEqual(expected);
});

it.each(['index.mjs', 'checker.mjs'])('importing the library %s loads none', (file) => {
  expect(listLoadedPackages(['--import', pathToFileURL(compiledPath(file)).href, '--eval', '0'])).toEqual([]);
});

it('the list would show the queue, the service and each driver', () => {
  const heavy = ['bullmq', 'express', 'ioredis', 'mysql2', 'pg', 'prom-client', 'undici'];
  const imports = heavy.flatMap((name) => ['--import', name]);
  expect(listLoadedPackages([...imports, '--eval', '0'], ordealDirectory())).toEqual(heavy);
});
