/** A shared flag has its effect in each command that takes it. */

import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Runner } from '../../../series/runner.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { ordealInProcess } from '../in-process.ts';

const NIGHT = `{ corpus: null, canaries: [], hunt: { share: 0 },
  matrices: [{ world: simulator, workloads: [register], faults: [[]], nodes: [3], time: 300ms, seeds: 1 }] }`;
const NEVER_READY = `export default {
  name: 'slow', nodes: 1, command: () => ['sleep', '600'], ready: () => false,
  client: () => ({ txn: (steps) => steps }),
};`;
const ENTRY = 'ack-at-append-linearizability.json';

/** Returns a function that runs a command line in a new folder with these files, and a corpus of one entry. */
function createProject(files: { readonly [name: string]: string }) {
  const folder = scratchDirectory();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  cpSync(new URL(`../../corpus/${ENTRY}`, import.meta.url), join(folder, 'corpus', ENTRY));
  return { folder, ordeal: (line: string) => ordealInProcess(folder, ...line.split(' ')) };
}

it.each(['nightly --config night.yaml', 'corpus run --corpus corpus'])('%s obeys --threads', async (line) => {
  const run = vi.spyOn(Runner.prototype, 'run');
  onTestFinished(() => run.mockRestore());
  const { code, err } = await createProject({ 'night.yaml': NIGHT }).ordeal(`${line} --threads 1`);
  expect(code, err).toBe(0);
  // Each thread has its next trial waiting.
  expect(new Set((run.mock.contexts as Runner[]).map((runner) => runner.capacity('simulator')))).toEqual(new Set([2]));
});

it('corpus add and corpus run print no progress with --quiet', async () => {
  const { ordeal } = createProject({ 'ordeal.yaml': 'build: exit 0' });
  await ordeal('run --world simulator --bug follower-read --faults partition --time 2s --seed 1');
  expect(await ordeal('corpus add latest --corpus added --name loud')).toMatchObject({ err: 'building: exit 0\n' });
  expect(await ordeal('corpus add latest --corpus added --name quiet --quiet')).toMatchObject({ code: 0, err: '' });
  expect((await ordeal('corpus run --corpus corpus --verbose')).err).toContain('entry 1 of 1');
  expect(await ordeal('corpus run --corpus corpus --verbose --quiet')).toMatchObject({ code: 0, err: '' });
});

it('check --verbose says how a file was read', async () => {
  const { ordeal } = createProject({ 'a.csv': 'client,op,value,start,end\nann,write,1,0,10\n' });
  const print = async (flags: string) => (await ordeal(`check a.csv${flags}`)).out.replace(/\d+ ms/, '');
  expect(await print(' --verbose')).toBe(await print(' --explain'));
  expect(await print(' --verbose')).not.toBe(await print(''));
});

it('report loads the project that --config names, to judge a trial without a verdict', async () => {
  const { folder, ordeal } = createProject({ 'wrong.yaml': 'budgit: 1m' });
  await ordeal('run --world simulator --faults none --nodes 1 --time 200ms');
  const database = new Database(join(folder, 'ordeal-data', 'ordeal.sqlite'));
  database.exec('UPDATE trials SET verdict = NULL').close();
  expect(await ordeal('report latest --config wrong.yaml')).toMatchObject({
    code: 64,
    err: expect.stringContaining('budgit'),
  });
});

it('compare gives each trial the --recovery-time', async () => {
  const run = vi.spyOn(Runner.prototype, 'run').mockResolvedValue(null);
  onTestFinished(() => run.mockRestore());
  await createProject({}).ordeal('compare raft raft --recovery-time 7s');
  expect(run.mock.calls.map(([spec]) => spec.recoveryMs)).toEqual([7000, 7000]);
});

it
  .skipIf(lacks('linux'))
  .each(['compare ./slow.mjs ./slow.mjs --workload list-append --faults none', 'isolation ./slow.mjs'])(
  '%s obeys --start-time',
  async (line) => {
    const { out, err } = await createProject({ 'slow.mjs': NEVER_READY }).ordeal(`${line} --start-time 200ms`);
    expect(out + err).toContain('was not ready 0.2 s after its start');
  },
);
