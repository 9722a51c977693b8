/** `ordeal init` must not harm a project that already has files, a build or a configuration. */

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { lacks } from '../needs.ts';
import { CHECKOUT, edit, inProcessShellIn, projectWith, read } from './projects.ts';

const MAIN = 'package main\n\nfunc main() {}\n';
const GO_MODULE = { 'go.mod': 'module example.org/shelf\n\ngo 1.19\n' };
const DESCRIBED = `# Ours.
system:
  name: shelf   # the store
  options: { sync: [always, never] }
  command: [./bin/shelf]
  client: { command: [go, run, ./client.go] }
build:   make
`;

describe('the starter files', () => {
  it.skipIf(lacks('go'))('leave a Go project as it builds', async () => {
    const root = projectWith({ ...GO_MODULE, 'main.go': MAIN });
    await inProcessShellIn(root)('init --client go', 0);
    const sources = execFileSync('go', ['list', '-f', '{{.GoFiles}}', './...'], { cwd: root, encoding: 'utf8' });
    expect(sources).toBe('[main.go]\n');
  });

  it("without a build constraint are not taken for the store's program", async () => {
    const oldClient = read(CHECKOUT, 'examples/clients/client.go').replace('//go:build ignore\n\n', '');
    const config = DESCRIBED.replace('build:   make\n', '');
    const root = projectWith({
      ...GO_MODULE,
      'cmd/shelf/main.go': MAIN,
      'client.go': oldClient,
      'ordeal.yaml': config,
    });
    await inProcessShellIn(root)('init', 0);
    expect(parse(read(root, 'ordeal.yaml')).build).toBe('go build -o bin/shelf ./cmd/shelf');
  });

  it.each([
    ['--client go --force', { 'client.go': 'package shelf\n' }, 'client.go'],
    ['--starter --force', { 'store.mjs': 'export {};\n' }, 'store.mjs'],
    ['--client python', { 'pyproject.toml': '' }, 'client.py'],
    ['--example etcd', { 'setup.py': '' }, 'client.py'],
    ['--starter', { 'tsconfig.json': '{ "compilerOptions": { "allowJs": true } }' }, 'my-store.js'],
  ])('of %s go into a hidden folder beside %j', async (flags, files, starter) => {
    const root = projectWith(files);
    expect(await inProcessShellIn(root)(`init ${flags}`, 0)).toContain('The new files are in .ordeal-system/');
    expect(existsSync(path.join(root, '.ordeal-system', starter))).toBe(true);
    expect(readdirSync(root).filter((name) => name === starter && !(name in files))).toEqual([]);
    for (const [name, text] of Object.entries(files)) expect(read(root, name)).toBe(text);
  });

  it.each([
    ['--starter', { 'tsconfig.json': '{ "extends": "./base.json", "include": ["src"] }' }, 'my-store.js'],
    ['--client java', { 'pom.xml': '', 'src/main/java/Shelf.java': '' }, 'Client.java'],
    ['--client java', { Makefile: '', 'src/Shelf.java': '' }, 'ordeal-client'],
  ])('of %s beside %j include %s in the root', async (flags, files, starter) => {
    const root = projectWith(files);
    await inProcessShellIn(root)(`init ${flags}`, 0);
    expect(readdirSync(root)).toContain(starter);
  });
});

describe('in an existing configuration', () => {
  it.each([
    ['--network namespaces', 'network: namespaces\n'],
    ['--workload queue --force', 'workload: queue\n'],
    ['--model register', 'model: register\n'],
    ['--set sync=never', 'set:\n  sync: never\n'],
    ['--system ./ordeal.yaml', ''],
  ])('%s changes only its own key', async (flags, added) => {
    const root = projectWith({ 'ordeal.yaml': DESCRIBED });
    await inProcessShellIn(root)(`init ${flags}`, 0);
    expect(read(root, 'ordeal.yaml')).toBe(DESCRIBED + added);
  });

  it.each(['--system etcd', '--client python', '--set nonsense=1', '--workload nonsense'])(
    '%s is refused, and nothing is written',
    async (flags) => {
      const root = projectWith({ 'ordeal.yaml': DESCRIBED });
      const before = readdirSync(root);
      await inProcessShellIn(root)(`init ${flags}`, 64);
      expect({ files: readdirSync(root), text: read(root, 'ordeal.yaml') }).toEqual({ files: before, text: DESCRIBED });
    },
  );

  it('--system, --node and --client replace each other, and nothing else', async () => {
    const root = projectWith({ 'ordeal.yaml': DESCRIBED, 'node.py': '' });
    const ordeal = inProcessShellIn(root);
    await ordeal('init --force --system etcd', 0);
    expect(read(root, 'ordeal.yaml')).toBe('# Ours.\nsystem: etcd\nbuild:   make\n');
    await ordeal('init --node', 0, 'python3 ./node.py');
    expect(read(root, 'ordeal.yaml')).toBe('# Ours.\nbuild:   make\nnode: python3 ./node.py\n');
    await ordeal('init --force --client python', 0);
    expect(read(root, 'ordeal.yaml')).toMatch(
      /^# Ours.\nbuild: {3}make\nsystem:\n {2}name: my-store\n.*# Starts one node/s,
    );
  });

  it('that the user has not edited, --force writes matrices that suit the new system', async () => {
    const root = projectWith({});
    const ordeal = inProcessShellIn(root);
    await ordeal('init', 0);
    expect(await ordeal('init --force --system redis', 0)).not.toContain('Before a nightly run');
    edit(root, 'ordeal.yaml', '- [partition]', '- [membership]');
    expect(await ordeal('init --force --system postgres', 0)).toContain('Before a nightly run, change the other keys');
    expect(read(root, 'ordeal.yaml')).toContain('- [membership]');
  });
});
