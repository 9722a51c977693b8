import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { addBuildKey } from '../../trial/project/templates.ts';
import { hasEnded } from '../../world/processes/supervisor/process-tree.ts';
import { lacks } from '../needs.ts';
import { inProcessShellIn, projectWith, read } from '../project/projects.ts';
import { until } from '../until.ts';
import { COMMAND } from './command.ts';

it.each(['run', 'hunt', 'repro latest', 'shrink latest', 'corpus run', 'nightly', 'compare a b', 'isolation'])(
  '"%s" builds before it loads the system, and is broken if that fails',
  async (command) => {
    const root = projectWith({ 'ordeal.yaml': 'system: ./not-built.js\nbuild: exit 1' });
    expect(await inProcessShellIn(root)(command, 4)).toContain('the build failed (exit code 1)');
  },
);

it.skipIf(lacks('linux'))("the build runs in the project's root, and fails with any of its lines", async () => {
  const root = projectWith({ 'ordeal.yaml': 'build: |\n  echo built >> log\n  false\n  true', 'src/main.c': '' });
  await inProcessShellIn(join(root, 'src'))('run', 4);
  expect(read(root, 'log')).toBe('built\n');
});

it.skipIf(lacks('linux')).each([
  ['nightly', 'SIGTERM'],
  ['run', 'SIGINT'],
] as const)('"%s" ends its build on %s, also an orphan that ignores signals', async (command, signal) => {
  const root = projectWith({
    'ordeal.yaml': 'build: sh build.sh',
    'build.sh': `(trap '' INT TERM; sleep 600 & echo $! > pids); echo $$ >> pids; touch begun; exec sleep 600`,
    'ordeal-nightly/summary.md': '## Ordeal: PASS',
  });
  const child = spawn(process.execPath, [COMMAND, command], { cwd: root, stdio: 'ignore' });
  await until(() => existsSync(join(root, 'begun')), 'the build');
  expect(read(root, 'ordeal-nightly/summary.md').includes('PASS')).toBe(command !== 'nightly');
  child.kill(signal);
  expect(await once(child, 'exit')).toEqual([130, null]);
  await until(() => read(root, 'pids').trim().split('\n').map(Number).every(hasEnded), "the build's end");
});

it("--build replaces the project's command", async () => {
  const ordeal = inProcessShellIn(projectWith({ 'ordeal.yaml': 'build: exit 1' }));
  expect(await ordeal('repro latest --build', 4, 'exit 7')).toContain('exit code 7');
});

it("init adds the key to a project that is already set up, and keeps the user's own command", async () => {
  const workflow = '.github/workflows/ordeal.yml';
  const root = projectWith({ 'ordeal.yaml': 'system:   raft # ours', 'Cargo.toml': '', [workflow]: 'edited' });
  await inProcessShellIn(root)('init', 0);
  expect(read(root, 'ordeal.yaml')).toMatch(/^system: {3}raft # ours\n.*\nbuild: cargo build --release\n$/s);
  expect(read(root, workflow)).toBe('edited');
  writeFileSync(join(root, 'ordeal.yaml'), 'build: make');
  await inProcessShellIn(root)('init --force --system raft', 0);
  expect(parse(read(root, 'ordeal.yaml')).build).toBe('make');
});

it.each(['{"system": "raft"}', '  system: raft\n', 'system: raft\r\n', '---\nsystem: raft\n...\n'])(
  'the key can be added to %j',
  (text) => expect(parse(addBuildKey(text, 'make'))).toEqual({ system: 'raft', build: 'make' }),
);
