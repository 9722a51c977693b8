import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ordealIn } from '../../../cli/command.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { readCrashSection } from './read-section.ts';

/** Returns the report of the find. */
async function huntBug(bug: number): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-crash-step-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const file of ['store.c', 'system.mjs']) copyFileSync(new URL(file, import.meta.url), join(folder, file));
  execFileSync('cc', ['-g', `-DBUG=${bug}`, '-o', 'store', 'store.c'], { cwd: folder });
  const flags = '--system ./system.mjs --world simulator --threads 1 --seeds 12 --budget 1h --no-shrink';
  const { code, out } = await ordealIn(folder, 'hunt', ...flags.split(' '));
  expect(code, out).toBe(1);
  return readFileSync(join(folder, /ordeal-data\S+\.html/.exec(out)?.[0] ?? ''), 'utf8');
}

describe.skipIf((await lacksPtrace()) || lacks('gdb'))('a hunt of a C store with a checkpoint', () => {
  it('shows that the log was emptied before the checkpoint was in place', async () => {
    const page = await huntBug(1);
    expect(readCrashSection(page).join('\n')).toMatch(
      /synced checkpoint\.new\ntruncated.* log \(from \d+ to 0 bytes\)\n(.*\n)+Recovery\nremoved checkpoint\.new/,
    );
  });

  it('shows why a node that overwrites its checkpoint cannot start', async () => {
    expect(readCrashSection(await huntBug(2)).join('\n')).toMatch(
      /truncated checkpoint .*Recovery\nopened checkpoint \(empty\)\nIt exited at .* before it served/s,
    );
  });
});
