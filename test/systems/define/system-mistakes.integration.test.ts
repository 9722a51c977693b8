/**
 * Whatever is wrong with a system file, the trial must be broken, explain why in the file's own terms, and leave
 * nothing running.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { exitCodeOf } from '../../../history/outcome.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import type { System } from '../../../systems/define/system.ts';
import { runTrial } from '../../../trial/run.ts';
import { findProcessesByEnv } from '../../../world/processes/supervisor/process-tree.ts';
import { ordealIn } from '../../cli/command.ts';
import { lacks } from '../../needs.ts';
import { addSystem, ownSpec } from '../../own-definitions.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-mistaken-'));
const store = openResultsDatabase(path.join(folder, 'store'), 'write');
afterAll(() => {
  store.close();
  rmSync(folder, { recursive: true, force: true });
});

const buildServerCode = (port: number): string =>
  `require('http').createServer((_, out) => out.end('1')).listen(${port}, '127.0.0.1')`;
const marker = `ordeal-mistaken-${process.pid}`;

const SOUND: System = {
  name: 'mistaken',
  nodes: 1,
  // One process would leak without explicit cleanup.
  command: ({ port }) => ({
    command: ['sh', '-c', `setsid sleep 600 & exec "${process.execPath}" -e "${buildServerCode(port)}"`],
    environment: { MARKER: marker },
  }),
  client: () => ({ read: () => null, write: () => null }),
};

it.skipIf(lacks('linux')).each<[string, Partial<System>, RegExp]>([
  [
    'a command that throws',
    {
      command() {
        throw new Error('no config');
      },
    },
    /n1 could not be started: no config/,
  ],
  [
    'a command that is not a list',
    { command: () => 'store --port 1' as never },
    /command returned "store --port 1", not a list/,
  ],
  ['a program that is missing', { command: () => ['./nowhere'] }, /n1 could not be started: .*nowhere ENOENT/],
  ['an address at which nothing listens', { urls: ['http://127.0.0.1:1'] }, /nothing listens at 127\.0\.0\.1:1$/],
  ['a prepare that throws', { prepare: () => Promise.reject(new Error('no table')) }, /prepare of .* failed: no table/],
  ['an invalid client', { client: () => undefined as never }, /client of .* failed: it returned undefined/],
  [
    'a result that is not JSON',
    { client: () => ({ read: () => 5n, write: () => 5n }) },
    /answered the bigint 5 \(below/,
  ],
])('%s', async (name, mistake, message) => {
  const system = addSystem(name, { ...SOUND, ...mistake }, folder);
  const { verdict } = await runTrial(ownSpec({ seed: 1, system, timeMs: 1000, faults: [] }), { store });
  expect(exitCodeOf(verdict.outcome)).toBe(4);
  expect(verdict.reasons[0]).toEqual(expect.stringMatching(message));
  expect(findProcessesByEnv(marker)).toEqual([]);
});

it('a file that leaves a timer running does not prevent the command from exiting', async () => {
  const text = `setInterval(() => {}, 1000);
export default { name: 'busy', command: () => ['true'], client: () => ({ read: () => null, write: () => null }) };`;
  writeFileSync(path.join(folder, 'busy.mjs'), text);
  expect((await ordealIn(folder, 'run', '--system', './busy.mjs', '--set', 'a=b')).code).toBe(64);
});
