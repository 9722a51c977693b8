/** Which file is the configuration, and what it means if that file says nothing. */

import { spawnSync } from 'node:child_process';
import { existsSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { findProjectRoot } from '../../trial/project/root.ts';
import { COMMAND } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { lacks } from '../needs.ts';
import { CHECKOUT, projectWith, read } from './projects.ts';

const ordeal = (folder: string, line: string) => ordealInProcess(folder, ...line.split(' '));
const refusal = (text: string) => ({ code: 64, err: expect.stringContaining(text) });
const PLAN = 'nightly --dry-run --budget 5m';

describe('ordeal.yml', () => {
  it('is found from a folder below, and the workflow of the same name is not', async () => {
    const root = projectWith({ 'store/ordeal.yml': 'system: etcd', 'store/.github/workflows/ordeal.yml': 'on: push' });
    const below = path.join(root, 'store/.github/workflows');
    expect(findProjectRoot(below)).toBe(path.join(root, 'store'));
    expect((await ordeal(below, PLAN)).out).toContain('etcd');
  });

  it('is found under a name in capitals', async () => {
    expect((await ordeal(projectWith({ 'ordeal.YAML': 'system: etcd' }), PLAN)).out).toContain('etcd');
  });

  it.each(['run', 'hunt', 'check h.edn', PLAN, 'init --force'])('beside ordeal.yaml is refused by %s', async (line) => {
    const root = projectWith({ 'ordeal.yml': '{}', 'ordeal.yaml': '{}', 'h.edn': '' });
    expect(await ordeal(root, line)).toMatchObject(refusal('both ordeal.yaml and ordeal.yml'));
  });

  it.each(['init', 'init --force --system raft', 'init --force --client python'])(
    'gets no twin from %s',
    async (line) => {
      const root = projectWith({ 'ordeal.yml': 'system: etcd' });
      expect(await ordeal(root, line)).toMatchObject({ code: 0, err: expect.stringContaining('ordeal.yml') });
      expect(existsSync(path.join(root, 'ordeal.yaml'))).toBe(false);
    },
  );

  it('still has the regressions of the system that it described as ordeal.yaml', async () => {
    const names = ['ordeal.yaml', 'corpus/drops-writes.json'];
    const root = projectWith(
      Object.fromEntries(names.map((name) => [name, read(CHECKOUT, 'test/releases/format-4/data', name)])),
    );
    renameSync(path.join(root, 'ordeal.yaml'), path.join(root, 'ordeal.yml'));
    expect(await ordeal(root, PLAN)).toMatchObject({ code: 0, out: expect.stringContaining('corpus/drops-writes') });
  });

  it('is not passed over if it is a broken link', async () => {
    const root = projectWith({});
    symlinkSync('gone.yml', path.join(root, 'ordeal.yml'));
    expect(await ordeal(root, PLAN)).toMatchObject(refusal('cannot read ordeal.yml'));
  });
});

it('reads a configuration and a spec in UTF-16, as PowerShell writes them', async () => {
  const root = projectWith({});
  writeFileSync(path.join(root, 'ordeal.yaml'), '\uFEFFsystem: etcd\r\n', 'utf16le');
  writeFileSync(path.join(root, 'spec.json'), '\uFEFF{"nodez": 1}', 'utf16le');
  expect((await ordeal(root, PLAN)).out).toContain('etcd');
  expect(await ordeal(root, 'run --spec spec.json')).toMatchObject(refusal('nodez'));
});

describe('an empty file', () => {
  const EMPTY = ['', ' \r\n\n', '# system: ./store.js\n', '\uFEFF', '---\n', '---\n...\n', 'null', '~'];

  it.each(EMPTY)('never means the built-in cluster: %j', async (text) => {
    const root = projectWith({ 'ordeal.yaml': text, 'other.yaml': text, 'spec.json': '{"seed": 1}' });
    for (const line of ['run', 'hunt', PLAN, 'run --spec spec.json', 'repro spec.json', 'run --config other.yaml'])
      expect(await ordeal(root, line), line).toMatchObject(refusal('name the system to test'));
    expect(await ordeal(projectWith({ 'spec.json': text }), 'run --spec spec.json')).toMatchObject(refusal('the spec'));
  });

  it.each(['system', 'node', 'model', 'expect', 'set'])('or "%s:" without a value is refused', async (key) => {
    const root = projectWith({ 'ordeal.yaml': `${key}:\n` });
    expect(await ordeal(root, PLAN)).toMatchObject(refusal(`ordeal.yaml:1: ${key}: has no value`));
  });

  it('is not one that begins with a comment and ends its lines with CR', async () => {
    expect((await ordeal(projectWith({ 'ordeal.yaml': '# mine\rsystem: etcd\r' }), PLAN)).out).toContain('etcd');
  });

  it('only gets a note if a flag names the system', async () => {
    const { code, err } = await ordeal(projectWith({ 'ordeal.yaml': '' }), `${PLAN} --system raft`);
    expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('ordeal.yaml is empty') });
  });

  it.each(['ordeal.yaml', '/dev/null'])('is accepted if it is empty on purpose: %s', async (file) => {
    const root = projectWith({ 'ordeal.yaml': '{}' });
    expect(await ordeal(root, `${PLAN} --config ${file}`)).toMatchObject({ code: 0, err: '' });
  });

  it('does not make /dev the project', async () => {
    const root = projectWith({ 's.mjs': "export default { name: 's', urls: ['http://127.0.0.1:1'], client() {} };" });
    const { out } = await ordeal(root, `${PLAN} --config /dev/null --system ./s.mjs`);
    expect(out).toContain(' ./s.mjs');
  });
});

describe.skipIf(lacks('linux', 'bash'))('a configuration that the shell passes', () => {
  it.each([
    'cat k.yaml | ordeal --config /dev/stdin',
    'ordeal --config <(cat k.yaml)',
    'ordeal --config /dev/stdin <k.yaml',
  ])('is read whole, and its files are found: %s', (line) => {
    const cwd = projectWith({
      'k.yaml': 'workload: ./w.mjs',
      'w.mjs': "export default { name: 'mine', model: 'register', next: ({ key }) => ({ f: 'read', key: key() }) };",
    });
    const define = `ordeal() { "$0" "${COMMAND}" run --world simulator --time 1s --faults none --json "$@"; }`;
    const { stdout } = spawnSync('bash', ['-c', `${define}; ${line}`, process.execPath], { cwd, encoding: 'utf8' });
    expect(JSON.parse(stdout).workload).toBe('./w.mjs');
  });
});
