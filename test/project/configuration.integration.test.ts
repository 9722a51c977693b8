import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { findProjectRoot } from '../../trial/project/root.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { edit, FLAW, FLAWED_NODE, inProcessShellIn, NODE, nightIn, projectWith, read, STORE } from './projects.ts';

const RUN = 'run --world simulator --seed 1 --faults none --nodes 1 --time 400ms --rate 800';

it('repro in a copy of the project tests the copy, and exits 0 once a simulated node is fixed', async () => {
  const root = projectWith({ 'src/node.js': FLAWED_NODE });
  await inProcessShellIn(path.join(root, 'src'))(`${RUN} --system node.js --store ../ordeal-data`, 1);
  const copy = scratchDirectory();
  cpSync(root, copy, { recursive: true });
  const ordeal = inProcessShellIn(copy);
  await ordeal('corpus add latest --tries 3', 0);
  edit(copy, 'src/node.js', FLAW, '');
  expect(await ordeal('repro latest --threads 1', 0)).toContain('the system ./src/node.js has changed');
  expect(await ordeal('corpus run --only src/node.js', 0)).toContain('not seen in 3 seeds');
});

it('a bundle chooses neither a file nor the text of an option', async () => {
  const marking = `process.stdout.write('LOADED');\n${FLAWED_NODE}`;
  const files = { 'node.js': marking.replace('options: {', "options: { program: 'ours',") };
  const sender = projectWith(files);
  const receiver = projectWith(files);
  await inProcessShellIn(sender)(`${RUN} --system node.js --set program=theirs`, 1);
  await inProcessShellIn(sender)(`export latest --bundle ${receiver}/sent.ordeal`, 0);
  const ordeal = inProcessShellIn(receiver);
  const refusal = await ordeal('repro sent.ordeal', 64);
  expect(refusal).toContain('--system ./node.js');
  expect(refusal).not.toContain('LOADED');
  expect(await ordeal('repro sent.ordeal --system node.js', 64)).toMatch(/LOADED.*program=theirs/s);
  await ordeal('repro sent.ordeal --system node.js --set program=ours', 1);
});

it('a night runs the canaries and the hunt on the project’s system', async () => {
  const root = projectWith({
    ...NODE,
    'ordeal.yaml': `system: my-node.js
set: { acknowledge: early }
matrices: []
hunt: { finds: 1, time: 1s }
canaries: [{ set: { acknowledge: early }, time: 1s }, { set: { acknowledge: durable }, time: 200ms, tries: 2 }]`,
  });
  await inProcessShellIn(root)('nightly --seed-of 2026-11-20', 1);
  const { items } = nightIn(root);
  expect(items.map(({ kind, outcome }) => `${kind} ${outcome}`)).toEqual([
    'canary pass',
    'canary broken',
    'hunt violation',
    'hunt violation',
  ]);
  expect(new Set(items.map(({ system }) => system))).toEqual(new Set(['./my-node.js']));
});

it('init asks which of several systems to test, and writes a workflow that installs it', async () => {
  const root = projectWith({ ...STORE, ...NODE, 'pnpm-lock.yaml': '' });
  expect(await inProcessShellIn(root)('init', 64)).toContain('./my-node.js, ./my-store.js');
  await inProcessShellIn(root)('init --system etcd --workload set', 0);
  expect(parse(read(root, 'ordeal.yaml'))).toMatchObject({ system: 'etcd', workload: 'set' });
  const workflow = read(root, '.github/workflows/ordeal.yml');
  expect(workflow).toMatch(/apt-get install -y etcd-server fuse3 gdb.*pnpm install/s);
  expect(workflow.match(/(?<=path: )ordeal-data.*/g)).toEqual(Array(3).fill('ordeal-data/ordeal.sqlite*'));
});

it('a configuration counts in the folders below it only inside a project', () => {
  const root = projectWith({ 'ordeal.yaml': '', 'below/file': '' });
  const below = path.join(root, 'below');
  expect(findProjectRoot(below)).toBe(root);
  rmSync(path.join(root, 'package.json'));
  expect(findProjectRoot(below)).toBe(below);
});
