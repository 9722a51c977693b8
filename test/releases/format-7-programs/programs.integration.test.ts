/** An embedded store, a model of literal calls, and a program that uses the library. */

import { build } from 'esbuild';
import { beforeAll, expect, it } from 'vitest';
import { lacksPtrace } from '../../needs.ts';
import { installOrdeal, runNode, testRunning } from '../stored-format.ts';
import { FORMAT, WITH_SERVER } from './commands.ts';

const noPtrace = await lacksPtrace();
const running = FORMAT.running.map((asked) => ({ ...asked, lacksProgram: noPtrace && asked === WITH_SERVER }));
const folder = testRunning({ ...FORMAT, running });

beforeAll(() => installOrdeal(folder));

// The test of format 2 compiles this program, so that Ordeal's declarations are built only once.
it.concurrent('a program that uses the library gets the same answers', async () => {
  await build({ absWorkingDir: folder, entryPoints: ['programs/library.ts'], outdir: 'programs' });
  const { code, out, err } = await runNode(folder, ['programs/library.js']);
  expect(code, err).toBe(0);
  expect(JSON.parse(out)).toEqual(['pass', 'violation']);
});
