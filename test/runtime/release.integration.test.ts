import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { ordealDirectory, ordealVersion } from '../../runtime/compiled.ts';
import { describeVersionChange } from '../../series/repro/differences.ts';
import { ordeal } from '../cli/command.ts';
import { lacks } from '../needs.ts';

const read = (file: string): string => readFileSync(join(ordealDirectory(), file), 'utf8');

it('the command, the lock file and the changelog have the version of package.json', async () => {
  const lock = JSON.parse(read('package-lock.json'));
  const newest = /^## (\d.*)$/m.exec(read('CHANGELOG.md'))?.[1];
  const printed = (await ordeal('--version')).out.trim();
  expect([printed, lock.version, lock.packages[''].version, newest]).toEqual(Array(4).fill(ordealVersion()));
});

it("the rerun of an earlier version's trial names both versions", () => {
  const warning = describeVersionChange({ provenance: { version: '0.1.0', commit: null, code: 'other' } });
  expect(warning).toContain(`Ordeal 0.1.0, this is ${ordealVersion()}`);
});

it.skipIf(lacks('bash')).each([
  ['v1.2.3', '1.2.3', 0],
  ['v1.2.4', '1.2.3', 1],
  ['v1.2.3', '1.2.2', 1],
  ['v1.2.3', 'Unreleased', 1],
])('for version 1.2.3, the check of tag %s with the first section %s exits with %i', (tag, section, exitCode) => {
  const cwd = mkdtempSync(join(tmpdir(), 'ordeal-release-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'package.json'), '{"version": "1.2.3"}');
  writeFileSync(join(cwd, 'CHANGELOG.md'), `# Changelog\n\n## ${section}\n\n## 1.2.3\n`);
  const steps: { name?: string; run: string }[] = parse(read('.github/workflows/release.yml')).jobs.pack.steps;
  const { run } = steps.find(({ name }) => name === 'Check the tag')!;
  expect(spawnSync('bash', ['-ec', run], { cwd, env: { ...process.env, GITHUB_REF_NAME: tag } }).status).toBe(exitCode);
});
