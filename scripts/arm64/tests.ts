/** Chooses the tests for the emulated machine, and compiles on the host all that they need. */

import fs from 'node:fs';
import path from 'node:path';
import { build, type Plugin } from 'esbuild';
import { runCompiler } from '../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { LANGUAGES } from '../../test/systems/simulated-programs/languages.ts';
import { compileCases } from '../../test/world/simulator/tracer/run-cases.ts';
import { ensureTracerBuilt } from '../../world/simulator/programs/build.ts';
import { CACHE } from './image.ts';

export const CROSS_COMPILER = 'aarch64-linux-gnu-gcc';

const CASES = 'test/world/simulator/tracer';
const NODES = 'test/systems/simulated-programs';
const GUEST = 'scripts/arm64/guest';
const TESTS = [
  `${CASES}/instructions.integration.test.ts`,
  `${CASES}/tracer.integration.test.ts`,
  `${NODES}/languages.integration.test.ts`,
];
/** The first needs tsx. The others are slow under emulation, and show little that C, Go and Python do not. */
const LEFT_OUT = /when Ordeal is killed| in (node|python-asyncio) /;
const COPIED = ['package.json', 'examples/maelstrom', 'world/simulator/tracer', CASES, NODES, GUEST];

const own = (name: string): string => path.join(ordealDirectory(), name);

/** Fills `root` with the files that the machine has besides Debian's. */
export async function writeTests(root: string, only: RegExp): Promise<void> {
  for (const name of COPIED) fs.cpSync(own(name), path.join(root, 'ordeal', name), { recursive: true });
  fs.copyFileSync(own(`${GUEST}/init`), path.join(root, 'init'));
  crossCompile(path.join(root, 'compiled'));
  const lines = [
    "import { runTests } from 'vitest';",
    ...TESTS.map((file) => `import './${file}';`),
    `await runTests(${only}, ${LEFT_OUT});`,
  ];
  await build({
    stdin: { contents: lines.join('\n'), resolveDir: own('.') },
    outfile: path.join(root, 'ordeal/tests.mjs'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
    logLevel: 'error',
    plugins: [FOR_GUEST],
  });
}

/** Runs Ordeal's and the tests' own commands, with another `cc` and a cache of their own. */
function crossCompile(folder: string): void {
  fs.mkdirSync(folder);
  fs.writeFileSync(path.join(folder, 'cc'), `#!/bin/sh\nexec ${CROSS_COMPILER} "$@"\n`, { mode: 0o755 });
  Object.assign(process.env, { PATH: `${folder}:${process.env.PATH}`, TMPDIR: CACHE, GOARCH: 'arm64' });
  for (const file of Object.values(ensureTracerBuilt())) fs.copyFileSync(file, path.join(folder, path.basename(file)));
  const macros = runCompiler('sys/syscall.h', ['-E', '-dM', '-include', 'sys/syscall.h', '-x', 'c', '/dev/null']);
  fs.writeFileSync(path.join(folder, 'macros'), macros);
  runCompiler('instructions.c', ['-o', path.join(folder, 'instructions'), own(`${CASES}/instructions.c`)]);
  compileCases(folder);
  for (const language of LANGUAGES) if (['c', 'go'].includes(language.name)) language.build(folder);
}

const FOR_GUEST: Plugin = {
  name: 'guest',
  setup({ onResolve, onLoad }) {
    const runner = own(`${GUEST}/vitest.ts`);
    onResolve({ filter: /^vitest$/ }, ({ importer }) => (importer === runner ? undefined : { path: runner }));
    onResolve({ filter: /\/needs\.ts$/ }, ({ resolveDir, path: name }) =>
      path.join(resolveDir, name) === own('test/needs.ts') ? { path: own(`${GUEST}/needs.ts`) } : undefined,
    );
    // Each module still finds the files beside its source.
    onLoad({ filter: /\.ts$/ }, ({ path: file }) => {
      const url = JSON.stringify(`file:///ordeal/${path.relative(own('.'), file)}`);
      return { contents: fs.readFileSync(file, 'utf8').replaceAll('import.meta.url', url), loader: 'ts' };
    });
  },
};
