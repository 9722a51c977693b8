import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { lacks } from '../needs.ts';

const isRoot = process.getuid?.() === 0;

describe.skipIf(lacks('clone') || (isRoot && lacks('user-namespaces')))('a read-only clone', () => {
  let top: string;
  const inTop = (...names: string[]): string => join(top, ...names);
  const inClone = (...names: string[]): string => inTop('the clone', ...names);

  function node(line: string, home = 'home', temporary = 'tmp', variables = {}) {
    // In a namespace of its own, root has to obey permissions too.
    const [command = '', ...words] = [...(isRoot ? ['unshare', '--user'] : []), process.execPath, ...line.split(' ')];
    const env = { PATH: process.env.PATH, HOME: inTop(home), TMPDIR: inTop(temporary), ...variables };
    return spawnSync(command, words, { cwd: inClone(), env, encoding: 'utf8' });
  }

  beforeAll(() => {
    const root = ordealDirectory();
    top = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'ordeal-read-only-')));
    for (const name of ['home', 'tmp']) fs.mkdirSync(inTop(name));
    fs.mkdirSync(inTop('closed'), 0o555);
    const listing = ['ls-files', '--cached', '--others', '--exclude-standard', ':!test', ':!docs', ':!bench'];
    for (const file of execFileSync('git', listing, { cwd: root, encoding: 'utf8' }).trim().split('\n'))
      if (fs.existsSync(join(root, file))) fs.cpSync(join(root, file), inClone(file));
    fs.mkdirSync(inClone('node_modules'));
    for (const name of fs.readdirSync(join(root, 'node_modules')))
      if (!['.cache', '.installed-for'].includes(name))
        fs.symlinkSync(join(root, 'node_modules', name), inClone('node_modules', name));
    for (const folder of ['.', 'node_modules']) fs.chmodSync(inClone(folder), 0o555);
  });
  afterAll(() => {
    for (const folder of ['.', 'node_modules']) fs.chmodSync(inClone(folder), 0o755);
    fs.rmSync(top, { recursive: true });
  });

  it.each([
    ['the cache', 'home', 'home/.cache/ordeal/'],
    ['the temporary folder, without a writable home', 'closed', 'tmp/ordeal-cache-'],
  ])('keeps its results in %s, says so, and finds them again', (_, home, place) => {
    const run = node('bin/ordeal.mjs run --world simulator --faults none --time 1s --seed 1 --json', home);
    expect({ status: run.status, stderr: run.stderr }).toEqual({
      status: 0,
      stderr: expect.stringContaining(`results folder is ${inTop(place)}`),
    });
    const { report, trial } = JSON.parse(run.stdout);
    expect(fs.realpathSync(report)).toContain(inTop(place));
    expect(node('bin/ordeal.mjs show', home).stdout).toContain(trial);
  });

  it('never moves a results folder that the user has named', () => {
    const { status, stderr } = node('bin/ordeal.mjs run --store ordeal-data');
    expect({ status, stderr }).toEqual({
      status: 4,
      stderr: expect.stringContaining(`cannot create ${inClone('ordeal-data')}`),
    });
  });

  it('uses no folder that others can change, and says what to do', () => {
    const shared = inTop('shared/.cache/ordeal');
    fs.mkdirSync(shared, { recursive: true });
    fs.chmodSync(shared, 0o777);
    const { status, stderr } = node('bin/ordeal.mjs --version', 'shared', 'closed');
    expect({ status, stderr }).toEqual({
      status: 4,
      stderr: expect.stringMatching(/another user can change.*set XDG_CACHE_HOME/),
    });
  });

  it('builds no package for npx, and refuses to be packed', () => {
    const prepare = (command: string, resolved = inClone()) =>
      node('scripts/build-package.mjs', 'home', 'tmp', { npm_package_resolved: resolved, npm_command: command });
    expect({ linked: prepare('exec', 'null').status, fromGit: prepare('exec').status }).toEqual({
      linked: 0,
      fromGit: 4,
    });
    expect(prepare('pack')).toMatchObject({ status: 4, stderr: expect.stringContaining('pack a writable copy') });
  });

  it('accepts its dependencies, and does not try to install a missing one', () => {
    expect(node('scripts/install-if-needed.mjs')).toMatchObject({ status: 0, stderr: '' });
    fs.writeFileSync(inClone('package-lock.json'), '{"packages": {"node_modules/other": {"version": "1.0.0"}}}');
    const { status, stderr } = node('scripts/install-if-needed.mjs');
    expect({ status, stderr }).toEqual({
      status: 4,
      stderr: expect.stringContaining('is read-only, and lacks the dependencies'),
    });
  });
});
