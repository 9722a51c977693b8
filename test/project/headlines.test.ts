/** Whoever reads only a headline learns which system was tested. */

import path from 'node:path';
import { expect, it } from 'vitest';
import { trial } from '../../library/trial.ts';
import { describeTestedSystem } from '../../reports/tested-system.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { CHECKOUT, inProcessShellIn, projectWith, read } from './projects.ts';

it('run names the model before a trial, and the system with its verdict, as show does', async () => {
  const root = projectWith({ 'ordeal.yaml': 'expect: sequential' });
  const text = await inProcessShellIn(root)('run --world simulator --seed 1 --nodes 3 --faults none --time 1s', 0);
  expect(text).toMatch(/^seed 1: .*; workload register, model cas-register, consistency model sequential$/m);
  expect(text).toMatch(/^PASS {2}.* Tested: the built-in cluster\.$/m);
  expect((await ordealInProcess(root, 'show', 'latest')).out).toContain('Tested: the built-in cluster.');
});

it('a failure of trial() names the system', async () => {
  const alone = trial({ world: 'simulator', seed: 1, clients: 1, faults: 'none', time: 200, store: projectWith({}) });
  await expect(alone).rejects.toThrow(/^.* Tested: the built-in cluster\.\n/);
});

it('a Maelstrom node goes by its program', () => {
  expect(describeTestedSystem({ system: 'maelstrom', options: { node: './node.py' } })).toBe('./node.py');
});

it('each headline of a night names the system', async () => {
  const root = projectWith({});
  const { out } = await ordealInProcess(root, 'merge', path.join(CHECKOUT, 'test/releases/format-4/data/night'));
  const file = (name: string): string => read(root, 'ordeal-nightly', name);
  expect(out).toMatch(/^VIOLATION {2}Nightly run of \S+ on the system in \.\/ordeal\.yaml: /);
  expect(file('summary.md')).toMatch(/^## Ordeal: VIOLATION\n\n.*yaml/);
  expect(file('junit.xml')).toMatch(/<testsuites name="ordeal nightly [^"]*ordeal\.yaml"/);
  for (const tag of ['title', 'h1']) expect(file('index.html')).toMatch(new RegExp(`<${tag}>[^<]*ordeal.yaml`));
});
