import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { ordealInProcess } from '../cli/in-process.ts';
import { lapsingProject } from './lapsing-store.ts';

const HUNT = 'hunt --world processes --seeds 1 --time 500ms --threads 1 --no-shrink'.split(' ');

it('a hunt keeps a violation that only its planning saw', async () => {
  const folder = lapsingProject('wrong');
  const hunt = 'hunt --world processes --budget 1s --threads 1 --no-shrink --json'.split(' ');
  const { code, out } = await ordealInProcess(folder, ...hunt);
  const { finds, outcomes } = JSON.parse(out);
  expect([code, outcomes.violation]).toEqual([1, 0]);
  expect(finds).toMatchObject([{ purpose: 'planning', again: `npx ordeal repro ${finds[0].trial}` }]);
  expect(existsSync(resolve(folder, finds[0].report))).toBe(true);
});

it('a hunt names its system, and the workloads and client methods that it did not test', async () => {
  const { out } = await ordealInProcess(lapsingProject('none'), ...HUNT, '--workload', 'register', '--verbose');
  expect(out).toMatch(/^.* Tested: \.\/store\.mjs\.\n/);
  expect(out).toMatch(/Untested methods: .*inc, submit/);
  expect(out).toContain('Untested workloads: counter, jobs');
});

it('a repro of a spec fails if only its baseline does', async () => {
  const folder = lapsingProject('wrong');
  writeFileSync(join(folder, 'spec.json'), JSON.stringify({ seed: 1, system: './store.mjs', faults: [], timeMs: 500 }));
  const { code, out } = await ordealInProcess(folder, 'repro', 'spec.json', '--tries', '1');
  expect({ code, out }).toEqual({
    code: 1,
    out: expect.stringMatching(/VIOLATION +In a baseline trial.*report.*ordeal repro/s),
  });
});
