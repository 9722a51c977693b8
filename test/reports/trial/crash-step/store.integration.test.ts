import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ordealIn } from '../../../cli/command.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { readCrashSection } from './read-section.ts';

/** Makes enough writes for two checkpoints, kills the store at a crash site, and returns the report. */
async function crashInCheckpoint(bug: number, site: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-crash-step-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const file of ['store.c', 'system.mjs']) copyFileSync(new URL(file, import.meta.url), join(folder, file));
  execFileSync('cc', ['-g', `-DBUG=${bug}`, '-o', 'store', 'store.c'], { cwd: folder });
  const call = { client: 0, node: 'n1', f: 'write' };
  const script = Array.from({ length: 16 }, (_, i) => ({
    ...call,
    at: 1e9 + i * 5e7,
    key: `k${i + 1}`,
    value: 7310001 + i,
  }));
  const point = { sites: [site], when: 'before', count: 1, limitNs: 2e9 };
  const schedule = [{ kind: 'kill', at: 9e8, durationNs: 1e8, asked: { target: 'all', order: ['n1'], point } }];
  const spec = {
    system: './system.mjs',
    world: 'simulator',
    seed: 1,
    workload: 'register',
    clients: 1,
    timeMs: 2500,
    faults: ['kill'],
    script,
    schedule,
  };
  writeFileSync(join(folder, 'spec.json'), JSON.stringify(spec));
  const { code, out, err } = await ordealIn(folder, 'run', '--spec', 'spec.json', '--system', './system.mjs');
  expect(code, out + err).toBe(1);
  return readFileSync(join(folder, /ordeal-data\S+\.html/.exec(out)?.[0] ?? ''), 'utf8');
}

describe.skipIf((await lacksPtrace()) || lacks('gdb'))('the report of a C store that is killed in a checkpoint', () => {
  it('shows that the log was emptied before the checkpoint was in place', async () => {
    const page = await crashInCheckpoint(1, 'rename checkpoint');
    expect(page.replace(/<[^>]*>/g, '')).toMatch(/to 0 bytes\)cut_log store\.c:\d+ ← take_checkpoint store\.c:\d+/);
    expect(readCrashSection(page).join('\n')).toMatch(
      /synced checkpoint\.new\ntruncated.* log \(from \d+ to 0 bytes\)\n(.*\n)+Recovery\nremoved checkpoint\.new/,
    );
  });

  it('shows why a node that overwrites its checkpoint cannot start', async () => {
    expect(readCrashSection(await crashInCheckpoint(2, 'write checkpoint after truncate')).join('\n')).toMatch(
      /truncated checkpoint .*Recovery\nopened checkpoint \(empty\)\nIt exited at .* before it served/s,
    );
  });
});
