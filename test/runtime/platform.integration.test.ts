/** Holds the manual's table, `doctor` and trials together. Ordeal is only told that it is on another platform. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { compiledPath, ordealDirectory } from '../../runtime/compiled.ts';
import { FEATURES, type Feature } from '../../runtime/platform.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { lacks } from '../needs.ts';

const COLUMNS = [
  ['linux', 'x64'],
  ['linux', 'arm64'],
  ['darwin', 'arm64'],
  ['win32', 'x64'],
] as const;
const page = readFileSync(join(ordealDirectory(), 'docs/reference/installation.md'), 'utf8');
const rows = Array.from(page.matchAll(/^\| `(\w+)` \|[^|]+\| (.*) \|$/gm), ([, name, cells = '']) => ({
  name: name as Feature,
  cells: cells.split(' | '),
}));

const folder = mkdtempSync(join(tmpdir(), 'ordeal-platform-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** SQLite is opened first, because it chooses its binary by the platform. */
const pretendToBe = (platform: string): string => `
  import Database from '${import.meta.resolve('better-sqlite3')}';
  new Database(':memory:').close();
  Object.defineProperty(process, 'platform', { value: '${platform}' });`;

function ordealOn(platform: string, words: readonly string[], { input = '', env = {} } = {}) {
  const main = join(folder, 'main.mjs');
  writeFileSync(
    main,
    `${pretendToBe(platform)}
    process.exitCode = await (await import(${JSON.stringify(compiledPath('main.mjs'))})).start();`,
  );
  const options = { cwd: folder, input, env: { ...process.env, ...env }, timeout: 300_000 };
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...words], options);
  return { code: status, all: `${stdout}${stderr}` };
}

type Results = Record<string, { readonly code: number; readonly all: string }>;

/** Runs the named command lines in a single process, because most end as soon as Ordeal has loaded. */
function runAllOn(platform: string, commands: Record<string, readonly string[]>): Results {
  const script = join(folder, 'all.mjs');
  writeFileSync(
    script,
    `${pretendToBe(platform)}
    const { main } = await import(${JSON.stringify(compiledPath('main.mjs'))});
    const print = process.stdout.write.bind(process.stdout);
    const results = {};
    for (const [name, words] of Object.entries(${JSON.stringify(commands)})) {
      let all = '';
      process.stdout.write = process.stderr.write = (text) => (all += text);
      results[name] = { code: await main(words), all };
    }
    print(JSON.stringify(results), () => process.exit());`,
  );
  return JSON.parse(execFileSync(process.execPath, [script], { cwd: folder, encoding: 'utf8', timeout: 300_000 }));
}

const STORE = ['--system', join(ordealDirectory(), 'examples/my-store.js')];
/**
 * A trial that needs each. Shared addresses are refused in the network's process; see
 * windows.isolated.integration.test.ts.
 */
const TRIALS: Record<Exclude<Feature, 'sockets'>, { readonly code: number; readonly flags: readonly string[] }> = {
  pause: { code: 64, flags: ['--faults', 'pause'] },
  shell: { code: 4, flags: ['--system', 'postgres', '--workload', 'list-append'] },
  fuse: { code: 64, flags: [...STORE, '--faults', 'power'] },
  faketime: { code: 64, flags: [...STORE, '--faults', 'clock'] },
  namespaces: { code: 64, flags: [...STORE, '--network', 'namespaces'] },
  simulator: { code: 4, flags: [...STORE, '--world', 'simulator'] },
};

it('the table of platforms says what the source offers', () => {
  const offered = Object.entries(FEATURES).map(([name, { on }]) => ({
    name,
    cells: COLUMNS.map(([platform, processor]) => (on(platform, processor) ? 'yes' : 'no')),
  }));
  expect(rows).toEqual(offered);
});

describe.skipIf(lacks('linux', 'lsof')).each([
  ['macOS', 2],
  ['Windows', 3],
] as const)('on %s', (title, column) => {
  const [platform] = COLUMNS[column];
  const lacking = rows.filter(({ cells }) => cells[column] === 'no').map(({ name }) => name);
  const refused = lacking.filter((name) => name !== 'sockets');
  let results: Results;
  beforeAll(() => {
    const trials = Object.fromEntries(refused.map((name) => [name, ['run', ...TRIALS[name].flags]]));
    results = runAllOn(platform, { doctor: ['doctor', '--json'], ...trials });
  });

  it('doctor notes what the table denies, and nothing else', () => {
    const findings: { name: string; limited?: true }[] = JSON.parse(results.doctor?.all ?? '').findings;
    expect(findings.filter(({ limited }) => limited).map(({ name }) => name)).toEqual(lacking);
  });

  it.each(refused)('a trial that needs "%s" names the platform', (name) => {
    expect(results[name]).toEqual({
      code: TRIALS[name].code,
      all: expect.stringContaining(`and this is ${title}`),
    });
  });
});

describe.skipIf(lacks('linux'))('where processes cannot be paused', () => {
  it('the default trial leaves pause out, says so, and records the gap', async () => {
    const { all } = ordealOn('win32', 'run --nodes 3 --time 1200ms --rate 50 --seed 1 --verbose'.split(' '));
    expect(all).toMatch(/partition, kill, clock \(left out: pause\);.*\n {2}left out: pause is not possible here/);
    const { verdict } = JSON.parse((await ordealInProcess(folder, 'show', 'latest', '--json')).out);
    expect(verdict.coverage.platformGaps.join()).toMatch(/faults that the platform lacks: .*pause/);
    expect(verdict.statistics.ok).toBeGreaterThan(0);
  });

  it('init names the fault that its night lacks', () => {
    const config = join(folder, 'ordeal.yaml');
    onTestFinished(() => rmSync(config));
    ordealOn('win32', ['init', ...STORE]);
    expect(readFileSync(config, 'utf8')).toContain('# [pause] is not possible here');
  });

  it('the simulator still pauses', () => {
    const { code, all } = ordealOn('win32', [
      'run',
      '--world',
      'simulator',
      '--faults',
      'pause',
      '--rate',
      '100',
      '--time',
      '5s',
      '--seed',
      '1',
    ]);
    expect(code, all).toBe(0);
    expect(all).not.toContain('the platform');
  });

  it("the cluster's prompt refuses to pause", () => {
    expect(ordealOn('win32', ['cluster', '--nodes', '1'], { input: 'pause n1\n' }).all).toContain(
      'pause is not possible here',
    );
  });

  it('a Mac without ps refuses a pause that it could not prove', () => {
    const ended = ordealOn('darwin', ['run', '--faults', 'pause'], { env: { PATH: folder } });
    expect(ended).toMatchObject({ code: 64, all: expect.stringContaining('it needs /proc or ps') });
  });
});
