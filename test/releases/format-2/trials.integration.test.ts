/** Users' programs, which must keep working unchanged. */

import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { installOrdeal, runNode, testRunning } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

const folder = testRunning(FORMAT);
const answers = JSON.parse(readFileSync(new URL('program-answers.json', import.meta.url), 'utf8')) as object;

beforeAll(() => installOrdeal(folder));

it.concurrent.each(Object.entries(answers))(
  'a program that uses the %s gets the same answers',
  async (name, expected) => {
    const { code, out, err } = await runNode(folder, [`programs/${name}.js`]);
    expect(code, err).toBe(0);
    expect(JSON.parse(out)).toEqual(expected);
  },
);

it.concurrent('programs that use the types compile', async () => {
  const root = ordealDirectory();
  const tsc = (...args: string[]) =>
    runNode(folder, [join(root, 'node_modules/typescript/bin/tsc'), '--singleThreaded', ...args]);
  const clean = { code: 0, out: '' };
  const types = join(folder, 'node_modules/ordeal/dist/types');
  expect(await tsc('--project', join(root, 'tsconfig.types.json'), '--outDir', types)).toMatchObject(clean);
  const flags = '--noEmit --strict --skipDefaultLibCheck --module nodenext --target es2022 --types node'.split(' ');
  copyFileSync(new URL('../format-6-programs/data/programs/library.ts', import.meta.url), join(folder, 'format-6.ts'));
  copyFileSync(new URL('../format-7-programs/data/programs/library.ts', import.meta.url), join(folder, 'format-7.ts'));
  copyFileSync(new URL('../format-8-programs/data/programs/types.ts', import.meta.url), join(folder, 'format-8.ts'));
  const programs = ['format-6.ts', 'format-7.ts', 'format-8.ts', 'programs/types.ts', 'programs/workload.ts'];
  expect(await tsc('--typeRoots', join(root, 'node_modules/@types'), ...flags, ...programs)).toMatchObject(clean);
});
