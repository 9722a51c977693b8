/** `npm test` names the Node that it needs, before anything else can fail. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const pathOf = (file: string): string => fileURLToPath(new URL(`../../${file}`, import.meta.url));
const readJson = (file: string) => JSON.parse(readFileSync(pathOf(file), 'utf8'));

function checkNode(version: string): { status: number | null; stderr: string } {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${version}'})`;
  const args = ['--import', pretend, pathOf('scripts/require-test-node.mjs')];
  return spawnSync(process.execPath, args, { encoding: 'utf8' });
}

it.each(['20.18.3', '21.7.0', '22.11.0'])('refuses Node %s, and names one that works', (version) => {
  expect(checkNode(version)).toMatchObject({ status: 4, stderr: expect.stringContaining('Install Node 24') });
});

it.each(['20.19.0', '22.12.0', '24.0.0'])('accepts Node %s', (version) => {
  expect(checkNode(version)).toMatchObject({ status: 0, stderr: '' });
});

it('asks for the versions that Vite needs, before any other step', () => {
  expect(readJson('package-lock.json').packages['node_modules/vite'].engines.node).toBe('^20.19.0 || >=22.12.0');
  expect(readJson('package.json').scripts.test).toMatch(/^node scripts\/require-test-node\.mjs && /);
});
