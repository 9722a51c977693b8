import { existsSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { identifyThisProcess, readProcessStartTime } from '../../../history/store/writer-identity.ts';
import {
  prepareOutputDirectory,
  unlockOutputDirectory,
  writeOnlySummary,
} from '../../../series/nightly/out-directory.ts';
import { inProcessShellIn, projectWith, read } from '../../project/projects.ts';

const items = [{ report: 'reports/a.html' }, { bundle: 'shards/1/bundles/b.ordeal' }, { report: 'reports/../c.html' }];
const RESULT = { 'result.json': JSON.stringify({ night: { format: 'ordeal-night 1', items } }) };
const JUNIT = { 'junit.xml': '<testsuites name="ordeal nightly 2026-11-20">' };
const OUTPUT = {
  ...RESULT,
  ...JUNIT,
  'reports/a.html': '',
  'reports/a/nodes/n1/wal': '',
  'shards/1/bundles/b.ordeal': '',
};

function createFolder(files: { readonly [name: string]: string }): string {
  const folder = projectWith(files);
  rmSync(join(folder, 'package.json'));
  return folder;
}

it.each([false, true])('a night removes the earlier results, and no other file (moved aside: %s)', (isMoved) => {
  const out = createFolder({ ...OUTPUT, 'c.html': '', 'reports/coverage.html': '' });
  if (isMoved) writeOnlySummary(out, '## Ordeal: NO VERDICT', false);
  prepareOutputDirectory(out);
  unlockOutputDirectory(out);
  expect(readdirSync(out).sort()).toEqual(['c.html', 'reports', 'summary.md']);
  expect(readdirSync(join(out, 'reports'))).toEqual(['coverage.html']);
  expect(() => prepareOutputDirectory(out)).not.toThrow();
});

it('a night deletes nothing through a link', () => {
  const out = createFolder(RESULT);
  const elsewhere = createFolder({ 'a.html': 'mine' });
  symlinkSync(elsewhere, join(out, 'reports'), 'junction');
  prepareOutputDirectory(out);
  unlockOutputDirectory(out);
  expect(read(elsewhere, 'a.html')).toBe('mine');
});

it.each(['result.json', 'junit.xml', 'summary.md', 'index.html'])(
  "a night never replaces another tool's %s",
  (name) => {
    const out = createFolder({ ...OUTPUT, [name]: 'mine' });
    expect(() => prepareOutputDirectory(out)).toThrow(name);
    expect(() => writeOnlySummary(out, 'no verdict', false)).toThrow(name);
    expect(read(out, name)).toBe('mine');
  },
);

it('a night takes a folder that was left in the middle of a write', () => {
  expect(() => prepareOutputDirectory(createFolder({ ...JUNIT, 'summary.md.tmp': '' }))).not.toThrow();
});

it.each([true, false])('a night that cannot end leaves results in place only if they are its own (%s)', (isOwn) => {
  const out = createFolder(OUTPUT);
  writeOnlySummary(out, 'no verdict', isOwn);
  expect(read(out, 'summary.md')).toBe('no verdict');
  expect(existsSync(join(out, 'junit.xml'))).toBe(isOwn);
  expect(existsSync(join(out, 'previous-night/junit.xml'))).toBe(!isOwn);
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
  expect(() => prepareOutputDirectory(inUse)).toThrow('another nightly run');
  expect(() => writeOnlySummary(inUse, '', false)).toThrow('another nightly run');
  expect(() => prepareOutputDirectory(createFolder(lockBy(2 ** 30)))).not.toThrow();
});
