/** What `ordeal init` writes must work on GitHub's runner. */

import { execSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { ignoreOutput } from '../../trial/project/gitignore.ts';
import { planProjectFiles } from '../../trial/project/init.ts';
import { guessBuildCommand } from '../../trial/project/install-steps.ts';
import type { NetworkMode } from '../../trial/project/network.ts';
import { applyProject, type ProjectFlags, specFieldsOf, type TestTarget } from '../../trial/project/project.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { lacks } from '../needs.ts';
import { inProcessShellIn, projectWith, read, shellIn } from './projects.ts';

afterEach(() => {
  delete process.env.ORDEAL_PROJECT;
  vi.unstubAllEnvs();
});

const systemFile = (fields = '', command = "['./store']") =>
  `export default { name: 'store', ${fields} command: () => ${command}, client: () => ({ read() {}, write() {} }) };`;

async function init(root: string, target: TestTarget = {}, network?: NetworkMode) {
  const { files, notes } = await planProjectFiles(root, target, network);
  const parsed = (ending: string) => parse(files.find(([name]) => name.endsWith(ending))?.[1] ?? '');
  const steps: { run?: string }[] = parsed('ordeal.yml').jobs.nightly.steps;
  return {
    config: parsed('ordeal.yaml'),
    script: steps.flatMap(({ run }) => run ?? []).join('\n'),
    notes: notes.join('\n'),
  };
}

it('the workflow lets mariadbd use the workspace, and changes AppArmor for no other server', async () => {
  expect((await init(projectWith({}), { system: 'mariadb' })).script).toMatch(
    /mariadb-server.*\n {2}echo "\\"\$GITHUB_WORKSPACE\/\*\*\\" rwk," .*local\/mariadbd\n {2}sudo apparmor_parser -r/s,
  );
  expect((await init(projectWith({}), { system: 'etcd' })).script).not.toMatch(/apparmor|nftables/);
});

it.skipIf(lacks('linux'))('the workflow finds an Ordeal that a workspace has installed at its top', async () => {
  const top = projectWith({ '.git': '', 'packages/store/package.json': '{}', 'node_modules/.bin/ordeal': 'echo "$1"' });
  chmodSync(path.join(top, 'node_modules/.bin/ordeal'), 0o755);
  const cwd = path.join(top, 'packages/store');
  const lastStep = (await init(cwd)).script.split('\n').at(-1) ?? '';
  expect(execSync(lastStep, { cwd, encoding: 'utf8' })).toBe('nightly\n');
});

describe('Go programs are built where the system starts them', () => {
  const MAIN = 'package main\n';
  const MODULE = 'module example.org/me/kv/v2\n';

  // biome-ignore format: a table
  it.each([
    [['main.go'], "['./kv']", ['-o kv .']],
    [['main.go'], "['./node', '--log', './log']", ['-o node .']],
    [['server/main.go'], "['./server/server']", ['-o server/server ./server']],
    [['server/main.go'], "['./bin/kv']", ['-o bin/kv ./server']],
    [['server/main.go'], "['go', 'run', './server']", ['-o bin/ ./...']],
    [['server/main.go', 'tool/main.go'], "['./server/kv']", ['-o server/kv ./server']],
    [['cmd/kvd/main.go', 'cmd/kvctl/main.go'], "['./kvd', './data']", ['-o kvd ./cmd/kvd']],
    [['cmd/kvd/main.go', 'cmd/kvctl/main.go'], "[join(here, 'bin/kvd'), './bin/kvctl']", ['-o bin/kvd ./cmd/kvd', '-o bin/kvctl ./cmd/kvctl']],
    [['cmd/kvd/main.go', 'cmd/kvctl/main.go'], '[program]', ['-o bin/ ./...']],
    [['main.go', 'start'], "['./start']", ['-o bin/ ./...']],
    [['other/go.mod', 'other/cmd/kvd/main.go'], "['./bin/kvd']", ['-C other -o ../bin/kvd ./cmd/kvd']],
    [[], "['./kv']", []],
  ])('%j and the command %s', (files, command, builds) => {
    const sources = Object.fromEntries(files.map((name) => [name, name.endsWith('.go') ? MAIN : MODULE]));
    const root = projectWith({ 'go.mod': MODULE, ...sources, 'system.js': systemFile('', command) });
    const commands = guessBuildCommand(root, root, [{ system: './system.js' }])?.split(' && ') ?? [];
    expect(commands).toEqual(builds.map((one) => `go build ${one}`));
  });

  it('also for a Maelstrom node, and from a project in a subfolder', () => {
    const top = projectWith({
      'go.mod': MODULE,
      'echo/main.go': MAIN,
      'kafka/main.go': MAIN,
      'tests/bin/echo': '\x7fELF\0',
    });
    chmodSync(path.join(top, 'tests/bin/echo'), 0o755);
    expect(guessBuildCommand(path.join(top, 'tests'), top, [{ system: 'maelstrom', node: './bin/echo' }])).toContain(
      'go build -C .. -o tests/bin/echo ./echo',
    );
  });
});

describe('namespaces', () => {
  const NEEDING = { 'store.js': systemFile("network: 'namespaces',") };
  const RUNNER = /nftables\nsudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0/;

  it('get their tools, and no fault that needs proxies, whether a file or the flag asks for them', async () => {
    const plain = projectWith({ 'store.js': systemFile() });
    const byFile = await init(projectWith(NEEDING));
    const byFlag = await init(plain, {}, 'namespaces');
    for (const { config, script } of [byFile, byFlag]) {
      expect(script).toMatch(RUNNER);
      expect(config.matrices[0].faults).toContainEqual(['partition']);
      expect(config.matrices[0].faults.flat()).not.toContain('slow');
    }
    expect(byFlag.config.network).toBe('namespaces');
    const { config, script } = await init(plain);
    expect(script).not.toMatch(RUNNER);
    expect(config.matrices[0].faults).toContainEqual(['slow']);
    await expect(init(projectWith({}), {}, 'namespaces')).rejects.toThrow('has a network of its own');
  });

  it('are chosen for a system that needs them, unless its options name a running cluster', async () => {
    const fields = "network: 'namespaces', options: { url: '' }, urlsGiven: ({ url }) => (url ? [url] : undefined),";
    const root = projectWith({ 'store.js': systemFile(fields), 'ordeal.yaml': 'system: ./store.js' });
    vi.stubEnv('ORDEAL_PROJECT', root);
    const networkWith = async (flags: ProjectFlags) =>
      parseSpec({ seed: 1, ...specFieldsOf(await applyProject(flags)) }).network;
    expect(await networkWith({})).toBe('namespaces');
    expect(await networkWith({ system: 'etcd' })).toBeUndefined();
    expect(await networkWith({ set: { url: 'http://127.0.0.1:1' } })).toBeUndefined();
    await expect(networkWith({ network: 'proxies' })).rejects.toThrow('needs namespaces');
  });

  it('are installed for a night if one of its matrices needs them', async () => {
    const root = projectWith({ ...NEEDING, 'ordeal.yaml': 'matrices: [{ system: ./store.js }]' });
    expect((await init(root)).script).toMatch(RUNNER);
  });

  it('suit the night that init has configured', async () => {
    const root = projectWith(NEEDING);
    await inProcessShellIn(root)('init', 0);
    expect(read(root, '.gitignore')).toContain('ordeal-data/\n');
    expect(await shellIn(root)('nightly --dry-run', 0)).toContain('partition');
  });
});

const WORKSPACE = { 'package.json': '{"workspaces": ["store"]}' };

it.each([
  [{ 'pnpm-lock.yaml': '', 'pnpm-workspace.yaml': '' }, /^cd \.\. && npm install --global .*corepack && pnpm install/],
  [{ ...WORKSPACE, 'yarn.lock': '' }, /^cd \.\. && .*yarn install/],
  [{ ...WORKSPACE, 'package-lock.json': '' }, /^cd \.\. && npm ci/],
  [{ ...WORKSPACE, 'bun.lock': '' }, /^cd \.\. && .*bun install/],
  [{ ...WORKSPACE, 'yarn.lock': '', 'store/package-lock.json': '' }, /^npm ci/],
  [{ 'package-lock.json': '' }, /^npm install\n/],
])("installs by the lock file of the project's workspace: %j", async (files, command) => {
  const inFolder = Object.entries(files).map(([name, text]) => [`js/${name}`, text]);
  const top = projectWith({ ...Object.fromEntries(inFolder), '.git': '', 'js/store/package.json': '{}' });
  expect((await init(path.join(top, 'js/store'))).script).toMatch(command);
});

it('has Yarn write node_modules, from which the workflow runs Ordeal', async () => {
  expect((await init(projectWith({ 'yarn.lock': '' }))).script).toContain('YARN_NODE_LINKER=node-modules yarn install');
});

describe('.gitignore', () => {
  it.each([
    ['', 'node_modules/\n'],
    ['/target\n', 'node_modules/\n'],
    ['/node_modules\n', ''],
    ['!node_modules/\n', ''],
  ])('of %j gets %j for the installed dependencies', (before, added) => {
    const root = projectWith({ '.gitignore': before });
    mkdirSync(path.join(root, 'node_modules'), { recursive: true });
    ignoreOutput(root);
    expect(read(root, '.gitignore')).toBe(before + added + ALL);
  });

  const ALL = 'ordeal-data/\nordeal-nightly/\nordeal-isolation/\n';

  it.each([
    ['is empty', '', ALL],
    ['has no final newline', 'bin', `\n${ALL}`],
    ['has CRLF', 'bin\r\nordeal-data\r\ndist', '\r\nordeal-nightly/\r\nordeal-isolation/\r\n'],
    ['lists everything in other ways', '/ordeal-data/*\n**/ordeal-nightly\n!ordeal-isolation/', ''],
    ['has only a comment and a longer name', '# ordeal-data\nordeal-data-old/\n', ALL],
    ['is UTF-16', 'b\0i\0n\0', ''],
  ])('that %s gets only what it lacks, once', (_, before, added) => {
    const root = projectWith({ '.gitignore': before });
    ignoreOutput(root);
    ignoreOutput(root);
    expect(read(root, '.gitignore')).toBe(before + added);
  });

  it('that cannot be written is only a note', () => {
    const root = projectWith({});
    mkdirSync(path.join(root, '.gitignore'));
    expect(ignoreOutput(root)).toEqual([expect.stringContaining('was not changed')]);
  });
});
