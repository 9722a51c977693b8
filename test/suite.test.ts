/** The rules of the suite itself, so that no test is left out, skipped or retried unnoticed. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { ordealDirectory } from '../runtime/compiled.ts';
import { classifyTestFile, isInTier, listTestFiles, type TestFile, TIERS } from './tiers.ts';
import { until } from './until.ts';

const FILES = listTestFiles().filter(({ path }) => path !== 'test/suite.test.ts');

const read = (path: string): string => readFileSync(join(ordealDirectory(), path), 'utf8');

function grep(pattern: RegExp, files: readonly TestFile[] = FILES): string[] {
  return files.flatMap(({ path }) =>
    read(path)
      .split('\n')
      .filter((line) => pattern.test(line))
      .map((line) => `${path}: ${line.trim()}`),
  );
}

describe('tiers', () => {
  it.each([
    ['test/a.test.ts', ['unit']],
    ['test/a.isolated.test.ts', ['unit']],
    ['test/a.smoke.test.ts', ['smoke']],
    ['test/a.isolated.integration.test.ts', ['integration']],
    ['test/a.serial.test.ts', ['serial']],
    ['examples/a.test.ts', ['integration']],
    ['test/world/simulator/tracer/tcp.integration.test.ts', ['integration', 'sanitizers']],
  ])('%s runs in %j', (path, tiers) => {
    expect(TIERS.filter((tier) => isInTier(classifyTestFile(path), tier))).toEqual(tiers);
  });

  it('refuse a misspelt name', () => {
    expect(() => classifyTestFile('test/a.integraton.test.ts')).toThrow('name a test file');
  });

  it('all have files', () => {
    expect(TIERS.filter((tier) => !FILES.some((file) => isInTier(file, tier)))).toEqual([]);
  });

  it.each(['ci.yml', 'release.yml'])('all have a job in %s', (workflow) => {
    const jobs: string[] = parse(read(`.github/workflows/${workflow}`)).jobs.test.strategy.matrix.tier;
    const tiers = jobs.flatMap((job) => (job === 'quick' ? ['unit', 'smoke'] : job.split(' ', 1)));
    expect(new Set(tiers)).toEqual(new Set(TIERS));
  });
});

describe('a test', () => {
  it('needs nothing but Node if npm test runs it', () => {
    const quick = FILES.filter(({ tier }) => tier === 'unit' || tier === 'smoke');
    expect(grep(/\blacks(Ptrace)?\((?!'linux'\))/, quick)).toEqual([]);
  });

  it('is skipped only for a reason in test/needs.ts, so that CI notices', () => {
    const skipping = grep(/\b(skip|skipIf|runIf|todo)[(.]|\b(skip|todo): true/);
    expect(skipping).not.toEqual([]);
    expect(skipping.filter((line) => !/\blacks(Ptrace)?\(/.test(line))).toEqual([]);
  });

  it('has .isolated in its name if it replaces a module', () => {
    const shared = FILES.filter(({ isIsolated }) => !isIsolated);
    expect(grep(/\bvi\.(mock|doMock)\(/, shared)).toEqual([]);
  });

  it('polls only with until(), and is never retried', () => {
    expect(grep(/\bexpect\.poll\(|^\s*\.poll\(|\bvi\.wait(For|Until)\(|\{ retry: \d/)).toEqual([]);
  });
});

describe('until', () => {
  it('resolves to the first truthy value', async () => {
    const values = [null, false, 'leader', 'later'];
    expect(await until(() => values.shift(), 'a leader')).toBe('leader');
  });

  it.each([
    ['stays false', () => false],
    ['hangs', () => new Promise(() => {})],
  ])('says what it waited for if the condition %s', async (_, condition: () => unknown) => {
    await expect(until(condition, 'a leader', 10)).rejects.toThrow('waited 0.01 s for a leader');
  });

  it('passes on an error of the condition', async () => {
    await expect(until(() => Promise.reject(new Error('refused')), 'a leader')).rejects.toThrow('refused');
  });
});

describe("CI's closing line", () => {
  const record = (numPassedTests: number, numFailedTests = 0) => ({
    numPassedTests,
    numFailedTests,
    numPendingTests: 0,
    numTodoTests: 0,
  });

  it.each([
    { when: 'both runs pass', runsStatus: 0, second: record(3), line: '5 passed, 0 failed', status: 0 },
    { when: 'tests fail', runsStatus: 1, second: record(3, 2), line: '5 passed, 2 failed', status: 1 },
    { when: 'only a hook fails', runsStatus: 1, second: record(3), line: '5 passed, 1 failed', status: 1 },
    { when: 'a run has no test', runsStatus: 0, second: record(0), line: '2 passed, 1 failed', status: 1 },
    { when: 'a run leaves no record', runsStatus: 0, second: null, line: '2 passed, 1 failed', status: 1 },
  ])('is $line when $when', ({ runsStatus, second, line, status }) => {
    const cwd = mkdtempSync(join(tmpdir(), 'ordeal-closing-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    writeFileSync(join(cwd, 'first'), JSON.stringify(record(2)));
    if (second !== null) writeFileSync(join(cwd, 'second'), JSON.stringify(second));
    const args = [join(ordealDirectory(), 'scripts/closing-line.mjs'), String(runsStatus), 'first', 'second'];
    expect(spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })).toMatchObject({
      status,
      stdout: `${line}, 0 skipped\n`,
    });
  });
});
