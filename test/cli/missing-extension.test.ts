import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ordealInProcess } from './in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-extension-'));
for (const file of ['mine.mjs', 'raft.js']) writeFileSync(join(folder, file), 'throw new Error("must not run");');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each(['system', 'workload', 'model'])('a --%s without its extension suggests the file', async (role) => {
  const { code, err } = await ordealInProcess(folder, 'run', `--${role}`, 'mine');
  expect({ code, err }).toEqual({
    code: 64,
    err: `ordeal: unknown ${role} "mine" (did you mean the file ./mine.mjs?)\n`,
  });
});

it('a built-in name keeps its meaning beside a file of that name', async () => {
  const words = 'run --system raft --world simulator --faults none --time 2s --seed 1'.split(' ');
  expect((await ordealInProcess(folder, ...words)).out).toMatch(/^PASS.*Tested: the built-in cluster/);
});
