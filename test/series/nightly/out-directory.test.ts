import { existsSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { identifyThisProcess, readProcessStartTime } from '../../../history/store/writer-identity.ts';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { claimOutputDirectory, writeNightlyOutput } from '../../../series/nightly/out-directory.ts';
import { inProcessShellIn, projectWith, read } from '../../project/projects.ts';
import { buildNightlyRun } from './records.ts';

const items = [
  { report: 'reports/a.html' },
  { bundle: 'shards/1/bundles/b.ordeal' },
  { bundle: 'bundles/d.json' },
  { report: 'reports/../c.html' },
];
const RESULT = { 'result.json': JSON.stringify({ night: { format: 'ordeal-night 1', items } }) };
const JUNIT = { 'junit.xml': '<testsuites name="ordeal nightly 2026-11-20">' };
const OUTPUT = {
  ...RESULT,
  ...JUNIT,
  'reports/a.html': '',
  'reports/a/nodes/n1/wal': '',
  'shards/1/bundles/b.ordeal': '',
  'bundles/d.json': '',
};

function createFolder(files: { readonly [name: string]: string }): string {
  const folder = projectWith(files);
  rmSync(join(folder, 'package.json'));
  return folder;
}

const claim = (out: string): void => claimOutputDirectory(out)[Symbol.dispose]();

it.each([1, 2])(
  'a night keeps the earlier results aside until it has its own, and no other file (%i starts)',
  (starts) => {
    const out = createFolder({ ...OUTPUT, 'c.html': '', 'reports/coverage.html': '' });
    for (let start = 0; start < starts; start++) claim(out);
    expect(readdirSync(out).sort()).toEqual(['c.html', 'previous-night', 'reports', 'summary.md']);
    expect(readdirSync(join(out, 'reports'))).toEqual(['coverage.html']);
    expect(read(out, 'summary.md')).toContain('NO VERDICT');
    for (const [name, text] of Object.entries(OUTPUT)) expect(read(out, 'previous-night', name)).toBe(text);
    writeNightlyOutput(out, buildNightlyPage(buildNightlyRun(1, []), []));
    expect(existsSync(join(out, 'previous-night'))).toBe(false);
  },
);

it('a night deletes nothing through a link', () => {
  const out = createFolder(RESULT);
  const elsewhere = createFolder({ 'a.html': 'mine' });
  symlinkSync(elsewhere, join(out, 'reports'), 'junction');
  claim(out);
  expect(read(elsewhere, 'a.html')).toBe('mine');
});

it.each(['result.json', 'junit.xml', 'summary.md', 'index.html'])(
  "a night never replaces another tool's %s",
  (name) => {
    const out = createFolder({ ...OUTPUT, [name]: 'mine' });
    expect(() => claim(out)).toThrow(name);
    expect(read(out, name)).toBe('mine');
  },
);

it('a night takes a folder that was left in the middle of a write', () => {
  expect(() => claim(createFolder({ ...JUNIT, 'summary.md.tmp': '' }))).not.toThrow();
});

it.each(['nightly --budget soon', 'nightly --config missing.yaml', 'merge a --shards none', 'merge a'])(
  '"%s" cannot start, and leaves no earlier result in place',
  async (command) => {
    const out = createFolder(OUTPUT);
    await inProcessShellIn(projectWith({}))(`${command} --out`, 64, out);
    expect(readdirSync(out).sort()).toEqual(['previous-night', 'summary.md']);
    expect(read(out, 'summary.md')).toMatch(/NO VERDICT.*(soon|missing|none|no result\.json)/s);
  },
);

it('a mistyped merge leaves its inputs alone', async () => {
  const out = createFolder(OUTPUT);
  await inProcessShellIn(projectWith({}))('merge --typo', 64, out, '--out', out);
  expect(existsSync(join(out, 'result.json'))).toBe(true);
});

it.each([
  ['merge out/shards/a --out out', 'out/shards/a/result.json', 'to be joined'],
  ['shrink history.edn --core ./history.edn', 'history.edn', 'the history to shrink'],
  ['isolation raft --out site', 'site/index.html', 'not written by Ordeal'],
])('"%s" refuses to replace %s', async (command, file, message) => {
  expect(await inProcessShellIn(projectWith({ [file]: 'mine' }))(command, 64)).toContain(message);
});

it('refuses a folder that another nightly run is using, but not one whose run has died', () => {
  const holder = { ...identifyThisProcess(), pid: process.ppid, born: readProcessStartTime(process.ppid) };
  const lockBy = (pid: number) => ({ ...JUNIT, '.lock.tmp': JSON.stringify({ ...holder, pid, lockedAt: Date.now() }) });
  const inUse = createFolder(lockBy(holder.pid));
  expect(() => claim(inUse)).toThrow('another nightly run');
  expect(() => claim(createFolder(lockBy(2 ** 30)))).not.toThrow();
});
