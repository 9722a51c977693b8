/** The command, `npm start` and `npm test` name the Node that they need, before anything else can fail. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');
const { engines } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const OLDEST = engines.node.replace('>=', '');

function runOnNode(version: string, file: string): { status: number | null; stderr: string } {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${version}.0'})`;
  return spawnSync(process.execPath, ['--import', pretend, join(ROOT, file), '--version'], { encoding: 'utf8' });
}

it.each(['bin/ordeal.mjs', 'scripts/install-if-needed.mjs'])('%s refuses a Node that the package excludes', (file) => {
  const stderr = expect.stringContaining(`needs Node ${OLDEST} or newer`);
  for (const version of ['25.20', '26.8']) expect(runOnNode(version, file)).toMatchObject({ status: 64, stderr });
});

it.each([OLDEST, '100.0'])('the command accepts Node %s', (version) => {
  expect(runOnNode(version, 'bin/ordeal.mjs')).toMatchObject({ status: 0, stderr: '' });
});
