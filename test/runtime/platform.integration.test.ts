/** Holds the manual's table, `doctor` and trials together. Ordeal is only told that it is on another platform. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { compiled, ordealDirectory } from '../../runtime/compiled.ts';
import { FEATURES, type Feature } from '../../runtime/platform.ts';
import { lacks } from '../needs.ts';

const COLUMNS = [
  ['linux', 'x64'],
  ['linux', 'arm64'],
  ['darwin', 'arm64'],
  ['win32', 'x64'],
] as const;
const page = readFileSync(join(ordealDirectory(), 'docs/reference/platforms.md'), 'utf8');
const rows = Array.from(page.matchAll(/^\| `(\w+)` \|[^|]+\| (.*) \|$/gm), ([, name, cells = '']) => ({
  name: name as Feature,
  cells: cells.split(' | '),
}));

const folder = mkdtempSync(join(tmpdir(), 'ordeal-platform-'));
afterAll(() => rmSync(folder, { recursive: true }));

function ordealOn(platform: string, words: readonly string[], { input = '', env = {} } = {}) {
  const main = join(folder, 'main.mjs');
  writeFileSync(
    main,
    `Object.defineProperty(process, 'platform', { value: '${platform}' });
    process.exitCode = await (await import(${JSON.stringify(compiled('main.mjs'))})).start();`,
  );
  const options = { cwd: folder, input, env: { ...process.env, ...env }, timeout: 300_000 };
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...words], options);
  return { code: status, out: String(stdout), all: `${stdout}${stderr}` };
}

const STORE = ['--system', join(ordealDirectory(), 'examples/my-store.js')];
/** A trial that needs each. Shared addresses are refused in the network's process; see windows.test.ts. */
const TRIALS: Record<Exclude<Feature, 'sockets'>, readonly [code: number, ...flags: string[]]> = {
  pause: [64, '--faults', 'pause'],
  shell: [4, '--system', 'postgres', '--workload', 'list-append'],
  fuse: [64, ...STORE, '--faults', 'power'],
  faketime: [64, ...STORE, '--faults', 'clock'],
  namespaces: [64, ...STORE, '--network', 'namespaces'],
  simulator: [4, ...STORE, '--world', 'simulator'],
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

  it('doctor notes what the table denies, and nothing else', () => {
    const findings: { name: string; limited?: true }[] = JSON.parse(
      ordealOn(platform, ['doctor', '--json']).out,
    ).findings;
    expect(findings.filter(({ limited }) => limited).map(({ name }) => name)).toEqual(lacking);
  });

  it.each(lacking.filter((name) => name !== 'sockets'))('a trial that needs "%s" names the platform', (name) => {
    const [code, ...flags] = TRIALS[name];
    expect(ordealOn(platform, ['run', ...flags])).toMatchObject({
      code,
      all: expect.stringContaining(`and this is ${title}`),
    });
  });
});

describe.skipIf(lacks('linux'))('where processes cannot be paused', () => {
  it('the default trial leaves pause out, says so, and records the gap', () => {
    const { all } = ordealOn('win32', ['run', '--nodes', '3', '--time', '2s', '--seed', '1']);
    expect(all).toMatch(/partition, kill, clock;.*\n {2}left out: pause is not possible here/);
    expect(ordealOn('linux', ['show', 'latest', '--json']).out).toContain('the platform lacks the fault pause');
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
