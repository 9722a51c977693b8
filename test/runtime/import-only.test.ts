import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Piscina } from 'piscina';
import { expect, it, onTestFinished } from 'vitest';
import { toImportOnlyPath } from '../../checker/porcupine-ts/src/import-only.ts';
import { scratchDirectory } from '../history/scratch.ts';

const IS_REQUIRED = `
import { createRequire } from 'node:module';
export default () => Object.keys(createRequire(import.meta.url).cache).some((file) => file.endsWith('task.mjs'));
`;

function isRequired(filename: string): Promise<boolean> {
  const pool = new Piscina({ filename, minThreads: 1, maxThreads: 1, execArgv: [] });
  onTestFinished(() => pool.destroy());
  return pool.run(null);
}

it('keeps a pool from requiring its ES module', async () => {
  const file = join(scratchDirectory(), 'task.mjs');
  writeFileSync(file, IS_REQUIRED);
  expect(await isRequired(file)).toBe(Boolean(process.features.require_module));
  expect(await isRequired(toImportOnlyPath(file))).toBe(false);
});
