/** The commands of the guide about history files, run on its files, print what it shows. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ordealInProcess } from '../cli/in-process.ts';

const page = readFileSync(new URL('../../docs/guides/histories.md', import.meta.url), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'ordeal-guide-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

for (const [, name = '', text = ''] of page.matchAll(/`([\w.]+)`:\n\n```\w+\n(.*?)```/gs))
  writeFileSync(join(folder, name), text);

const commands = [...page.matchAll(/^\$ npx ordeal (.+)\n((?:[^$`].*\n)+)/gm)].map(
  ([, command = '', shown = '']) => [command, shown] as const,
);

it.each(commands)('ordeal %s prints what the page shows', async (command, shown) => {
  const { out } = await ordealInProcess(folder, ...command.split(' '));
  for (const line of shown.trim().split('\n')) expect(out).toContain(line.replace(/ …$/, '').trim());
});

it.each([
  ['sales.json', 'pass'],
  ['partial.json', 'violation'],
  ['events.json', 'pass'],
])("the starter map for Go's %s needs no edit", async (file, outcome) => {
  const check = async (...flags: string[]) =>
    (await ordealInProcess(folder, 'check', '--model', './stock.mjs', ...flags, file)).out;
  writeFileSync(join(folder, `${file}.mjs`), `${(await check()).split('pass --map map.mjs:')[1]?.match(/.*};/s)}`);
  expect(await check('--map', `${file}.mjs`)).toMatch(new RegExp(`^${outcome}`));
});
