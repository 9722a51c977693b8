/** docs/guides/your-store.md and workloads.md: their files work, and the first commands lead to a report. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { Operation } from '../../history/operation.ts';
import { modelOf } from '../../trial/spec/definitions.ts';
import { ordealIn } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { addFile, own } from '../own-definitions.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-first-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const examplesIn = (guide: string): string[] =>
  [...readFileSync(`docs/guides/${guide}`, 'utf8').matchAll(/```js\n(.*?)```/gs)].map(([, code]) => code ?? '');
const [system = ''] = examplesIn('your-store.md');
const workload = examplesIn('workloads.md').find((code) => code.includes("name: 'orders'")) ?? '';

function writeProjectFile(name: string, text: string): string {
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

it('the system file is valid', async () => {
  expect(await addFile('system', writeProjectFile('python-store.js', system))).toMatchObject({ role: 'system' });
});

it('the workload reports its own findings', async () => {
  const name = writeProjectFile('orders.js', workload);
  await addFile('workload', name);
  const shipped = (index: number, value: number): Operation => {
    const times = { invokedAt: index * 10, completedAt: index * 10 + 5 };
    return {
      index,
      process: 0,
      f: 'ship',
      key: null,
      value,
      outcome: 'ok',
      result: null,
      error: null,
      node: 'n1',
      ...times,
    };
  };
  const model = modelOf({ workload: name, ...own });
  const verdict = await judge([shipped(0, 7), shipped(1, 8), shipped(2, 7)], { model });
  expect(verdict.anomalies).toMatchObject([
    { shape: 'judged', core: [2], facts: { summary: 'order 7 was shipped twice' } },
  ]);
  expect((await judge([shipped(0, 7), shipped(1, 8)], { model })).outcome).toBe('pass');
});

it('the first commands lead from an empty folder to a report', async () => {
  const { code, out } = await ordealInProcess(folder, 'init', '--starter');
  expect({ code, out }).toEqual({ code: 0, out: 'my-store.js\nstore.mjs\n' });
  const command = [
    'run',
    '--system',
    './my-store.js',
    '--set',
    'reads=copy',
    '--faults',
    'none',
    '--time',
    '1h',
    '--fail-fast',
    '--json',
  ];
  const ran = await ordealIn(folder, ...command);
  const { outcome, report } = JSON.parse(ran.out) as { outcome: string; report: string };
  expect(ran.code).toBe(1);
  expect(outcome).toBe('violation');
  expect(existsSync(path.resolve(folder, report))).toBe(true);
});
