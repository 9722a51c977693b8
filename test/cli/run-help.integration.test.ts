import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ordealIn } from './command.ts';

const FILES = {
  'ordeal.yaml': 'system: ./mine.mjs',
  'other.yaml': 'system: redis',
  'lost.yaml': 'system: ./lost.mjs',
  'mine.mjs': `console.error('loaded');
export default { name: 'mine', options: { colour: ['red', 'blue'] }, command: () => ['true'], client: () => ({}) };`,
};
const folder = mkdtempSync(join(tmpdir(), 'ordeal-help-'));
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
afterAll(() => rmSync(folder, { recursive: true }));

it.each(['run --help', 'help run'])("%s describes the project's system", async (line) => {
  const { out } = await ordealIn(folder, ...line.split(' '));
  expect(out).toMatch(/This project tests \.\/mine\.mjs.*colour +red, blue/s);
  expect(out).toContain('Its default trial: 3 nodes; workload register; partition, kill, pause.');
  expect(out).not.toContain('--reads');
});

it.each([
  ['run --system redis --help', 'Options of redis'],
  ['run --config other.yaml --help', 'Options of redis'],
  ['run --config lost.yaml --help', 'lost.mjs'],
  ['--help', 'Investigate'],
])('%s shows "%s", and does not load the system of ordeal.yaml', async (line, shown) => {
  expect(await ordealIn(folder, ...line.split(' '))).toEqual({ code: 0, out: expect.stringContaining(shown), err: '' });
});
