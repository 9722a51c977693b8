import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openNightlyRunLog } from '../../../history/store/nightly-run-log.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import { executeNightlyRun } from '../../../series/nightly/run.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { COMMAND, type CommandResult } from '../../cli/command.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { processesOf } from '../../cli/processes.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { NightlyWorkspace, OUTPUT_FILES, TINY_CONFIG, WITHOUT_CANARY } from './workspace.ts';

/** A canary, and then trials on processes that outlast the test. */
const withLongTrials = (settings: string): string =>
  TINY_CONFIG.replace('10m', '3h').replace(
    /matrices: .*/,
    `matrices: [{ workloads: [register], faults: [[]], time: 600s, rate: 10, ${settings} }]`,
  );

describe('a night', () => {
  it('runs the same trials with and without sharding, and merges to the same outcome', async () => {
    const place = new NightlyWorkspace(WITHOUT_CANARY);
    const whole = await place.nightly('whole');
    expect(whole.code, whole.err).toBe(0);
    expect(readdirSync(join(place.directory, 'whole')).sort()).toEqual([...OUTPUT_FILES, 'reports'].sort());
    await place.nightly('a', '--shard', '1/2');
    await place.nightly('b', '--shard', '2/2');
    const a = place.ids('a');
    const b = place.ids('b');
    const all = place.ids('whole');
    expect([...a, ...b].sort()).toEqual([...all].sort());

    const directory = (name: string): string => join(place.directory, name);
    const merge = (out: string, ...shards: readonly string[]): Promise<CommandResult> =>
      ordealInProcess(
        place.directory,
        'merge',
        ...shards.map(directory),
        '--out',
        directory(out),
        '--store',
        place.store,
      );
    const merged = await merge('m', 'a', 'b');
    expect(merged.code, merged.err).toBe(0);
    expect(place.ids('m').sort()).toEqual([...all].sort());
    for (const { report } of place.result('m').night.items)
      if (report !== null) expect(existsSync(join(directory('m'), report))).toBe(true);
    const traces = (out: string): string[] =>
      place
        .result(out)
        .night.items.filter(({ kind }) => kind === 'trial')
        .map(({ id, measures }) => `${id} ${measures.operations}`)
        .sort();
    expect(traces('m')).toEqual(traces('whole'));

    const missing = await merge('half', 'a', 'nothing-there');
    expect(missing.code).toBe(4);
    expect(missing.out).toContain('shard 2 of 2 is missing');

    const memory = openNightlyRunLog(place.store, 'read');
    expect(memory.list().map(({ id }) => id)).toEqual(['2026-11-20', '2026-11-20-2', '2026-11-20-3']);
    memory.close();
  });

  it('whose nodes cannot start is broken, not green', async () => {
    const place = new NightlyWorkspace(
      'corpus: null\ncanaries: []\nhunt: { share: 0 }\nmatrices: [{ workloads: [register], faults: [[]], nodes: [3], time: 500ms, seeds: 1 }]\n',
    );
    mkdirSync(place.store);
    // Put a file where the nodes' directory should be.
    writeFileSync(join(place.store, 'nodes'), '');
    const { code, out } = await place.nightly('out');
    expect(code, out).toBe(4);
    const [trial] = place.result('out').night.items;
    expect(trial).toMatchObject({ outcome: 'broken', kind: 'trial' });
    expect(readFileSync(join(place.directory, 'out', 'junit.xml'), 'utf8')).toContain('<error type="broken"');
  });

  it('that is interrupted exits with 130, writes all its output, and counts the items not run', async () => {
    const place = new NightlyWorkspace(withLongTrials('nodes: [1], seeds: 4'));
    const child = spawn(process.execPath, [COMMAND, ...place.arguments('out', '--quiet')], { stdio: 'ignore' });
    const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
    const state = (): string | undefined =>
      place.written('out') ? place.result('out').night.items[1]?.state : undefined;
    await until(() => state() === 'running', 'the first trial');
    child.kill('SIGTERM');
    expect(await ended).toBe(130);
    const { night, outcome } = place.result('out');
    expect(night).toMatchObject({ interrupted: true });
    expect(night.items.map((item) => item.state)).toEqual(['done', 'done', 'not-run', 'not-run', 'not-run']);
    expect(outcome).toBe('unknown');
    expect(readdirSync(join(place.directory, 'out'))).toEqual(expect.arrayContaining(OUTPUT_FILES));
  });

  it.skipIf(lacks('linux'))('that is killed leaves its results so far, and no nodes or workers', async () => {
    const place = new NightlyWorkspace(withLongTrials('nodes: [3], seeds: 2'));
    const child = spawn(process.execPath, [COMMAND, ...place.arguments('out', '--quiet')], { stdio: 'ignore' });
    const ended = new Promise<string | null>((resolve) => child.once('close', (_, signal) => resolve(signal)));
    await until(() => processesOf(place.store).length > 3, 'nodes');
    await until(() => place.result('out').night.items[1]?.state === 'running', 'the trial to be written down');
    child.kill('SIGKILL');
    expect(await ended).toBe('SIGKILL');
    const { night, exitCode } = place.result('out');
    expect(night.endedAt).toBeNull();
    expect(exitCode).toBe(2);
    expect(night.items.map(({ state }) => state)).toEqual(['done', 'running', 'waiting']);
    expect(readdirSync(join(place.directory, 'out'))).toEqual(expect.arrayContaining(OUTPUT_FILES));
    await until(() => processesOf(place.store).length === 0, 'all processes of the night to be gone');
    const memory = openNightlyRunLog(place.store, 'read');
    expect(memory.list()).toEqual([expect.objectContaining({ id: '2026-11-20', endedAt: null })]);
    memory.close();
  });
});

it('a night shrinks the first matrix trial that shows a failure, and no later one', async () => {
  const config = parseConfig(WITHOUT_CANARY.replace(', seeds: 2', '').replace('[[], [kill]]', '[[]]'), 'a test');
  const plan = planNightlyRun(config, { date: '2026-11-20', bugs: ['follower-read'] });
  const twice = ['first', 'second'].flatMap((id) => plan.items.slice(0, 1).map((item) => ({ ...item, id })));
  const out = scratchDirectory();
  const { items } = await executeNightlyRun(
    { ...plan, items: twice },
    {
      id: 'test',
      shard: null,
      config: null,
      signal: new AbortController().signal,
      paths: { store: out, out },
      onProgress() {},
      onChange() {},
    },
  );
  expect(items.map(({ isShrunk }) => isShrunk)).toEqual([true, false]);
});
