/**
 * Chooses the tests that main.ts runs in the arm64 guest. It bundles them and cross-compiles their programs on the
 * host, because compiling under emulation would take minutes.
 */

import fs from 'node:fs';
import path from 'node:path';
import { build, type Plugin } from 'esbuild';
import { runCompiler } from '../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { LANGUAGES } from '../../test/systems/maelstrom/simulator/languages.ts';
import { compileCases } from '../../test/world/simulator/tracer/run-cases.ts';
import { ensureTracerBuilt } from '../../world/simulator/programs/build.ts';
import { CACHE } from './image.ts';

export const CROSS_COMPILER = 'aarch64-linux-gnu-gcc';

const TRACER_TESTS = 'test/world/simulator/tracer';
const PROGRAM_TESTS = 'test/systems/maelstrom/simulator';
const GUEST = 'scripts/arm64/guest';
/** Each is a test file, and a folder of cases that only servers can run. */
const SERVER_TOPICS = ['tcp', 'local'];
const TESTS = [
  `${TRACER_TESTS}/instructions.integration.test.ts`,
  `${TRACER_TESTS}/tracer.integration.test.ts`,
  ...SERVER_TOPICS.map((topic) => `${TRACER_TESTS}/${topic}.integration.test.ts`),
  `${PROGRAM_TESTS}/languages.integration.test.ts`,
];
/**
 * The first starts Ordeal from its sources. The others are slow under emulation, and show little that C, Go and Python
 * do not.
 */
const EXCLUDED_TESTS = /when Ordeal is killed| in (node|python-asyncio) /;
const COPIED_PATHS = [
  'package.json',
  'examples/maelstrom',
  'world/simulator/tracer',
  TRACER_TESTS,
  PROGRAM_TESTS,
  GUEST,
];

const checkoutPath = (name: string): string => path.join(ordealDirectory(), name);

/** Fills `root` with the files that the machine has besides Debian's. */
export async function writeTests(root: string, only: RegExp): Promise<void> {
  for (const name of COPIED_PATHS) fs.cpSync(checkoutPath(name), path.join(root, 'ordeal', name), { recursive: true });
  fs.copyFileSync(checkoutPath(`${GUEST}/init`), path.join(root, 'init'));
  crossCompile(path.join(root, 'compiled'));
  const lines = [
    "import { runTests } from 'vitest';",
    ...TESTS.map((file) => `import './${file}';`),
    `await runTests(${only}, ${EXCLUDED_TESTS});`,
  ];
  await build({
    stdin: { contents: lines.join('\n'), resolveDir: checkoutPath('.') },
    outfile: path.join(root, 'ordeal/tests.mjs'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
    logLevel: 'error',
    plugins: [GUEST_PLUGIN],
  });
}

/** Runs the usual build steps with the cross-compiler as `cc`, and with a separate cache. */
function crossCompile(folder: string): void {
  fs.mkdirSync(folder);
  fs.writeFileSync(path.join(folder, 'cc'), `#!/bin/sh\nexec ${CROSS_COMPILER} "$@"\n`, { mode: 0o755 });
  Object.assign(process.env, { PATH: `${folder}:${process.env.PATH}`, TMPDIR: CACHE, GOARCH: 'arm64' });
  for (const file of Object.values(ensureTracerBuilt())) fs.copyFileSync(file, path.join(folder, path.basename(file)));
  const macros = runCompiler('sys/syscall.h', ['-E', '-dM', '-include', 'sys/syscall.h', '-x', 'c', '/dev/null']);
  fs.writeFileSync(path.join(folder, 'macros'), macros);
  runCompiler('instructions.c', [
    '-o',
    path.join(folder, 'instructions'),
    checkoutPath(`${TRACER_TESTS}/instructions.c`),
  ]);
  compileCases(folder);
  for (const topic of SERVER_TOPICS) {
    fs.mkdirSync(path.join(folder, topic));
    compileCases(path.join(folder, topic), topic);
  }
  for (const language of LANGUAGES) if (['c', 'go'].includes(language.name)) language.build(folder);
}

const GUEST_PLUGIN: Plugin = {
  name: 'guest',
  setup({ onResolve, onLoad }) {
    const runner = checkoutPath(`${GUEST}/vitest.ts`);
    onResolve({ filter: /^vitest$/ }, ({ importer }) => (importer === runner ? undefined : { path: runner }));
    onResolve({ filter: /\/needs\.ts$/ }, ({ resolveDir, path: name }) =>
      path.join(resolveDir, name) === checkoutPath('test/needs.ts')
        ? { path: checkoutPath(`${GUEST}/needs.ts`) }
        : undefined,
    );
    // Each module still finds the files beside its source.
    onLoad({ filter: /\.ts$/ }, ({ path: file }) => {
      const url = JSON.stringify(`file:///ordeal/${path.relative(checkoutPath('.'), file)}`);
      return { contents: fs.readFileSync(file, 'utf8').replaceAll('import.meta.url', url), loader: 'ts' };
    });
  },
};
