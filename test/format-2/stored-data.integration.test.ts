/** Trials of other systems than the built-in one, and users' programs, which must keep working unchanged. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { installOrdeal, testStoredData } from '../stored-format.ts';
import { COMMANDS, ROUTES } from './commands.ts';

const data = fileURLToPath(new URL('data', import.meta.url));
const folder = testStoredData(data, COMMANDS, ROUTES, ['--system', './programs/system.js']);
const answers = JSON.parse(readFileSync(new URL('program-answers.json', import.meta.url), 'utf8')) as object;
const root = ordealDirectory();
const installed = join(folder, 'node_modules/ordeal');
const node = (...args: string[]) => spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });

beforeAll(() => installOrdeal(folder));

it.each(Object.entries(answers))('a program that uses the %s gets the same answers', (name, expected) => {
  const { status, stdout, stderr } = node(`programs/${name}.js`);
  expect(status, stderr).toBe(0);
  expect(JSON.parse(stdout)).toEqual(expected);
});

it('programs that use the types compile', () => {
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const clean = { status: 0, stdout: '' };
  expect(
    node(
      tsc,
      '--singleThreaded',
      '--project',
      join(root, 'tsconfig.types.json'),
      '--outDir',
      join(installed, 'dist/types'),
    ),
  ).toMatchObject(clean);
  const flags =
    '--noEmit --strict --module nodenext --target es2022 --types node programs/types.ts programs/workload.ts';
  expect(node(tsc, '--typeRoots', join(root, 'node_modules/@types'), ...flags.split(' '))).toMatchObject(clean);
});
