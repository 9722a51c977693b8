// Writes dist/ for the published package: the compiled program, the sources for a debugger, and the library's types. npm
// runs this before packing or installing from a git URL. It also runs after `npm ci` in a checkout, where it does
// nothing, because commands compile on demand.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildBundle, copyDebuggedSources } from '../runtime/bundle.mjs';
import { canWrite } from '../runtime/writable-folder.mjs';

// npm sets this variable when it packs or links a folder. Only packing sets it to the folder's path.
const resolved = process.env.npm_package_resolved;
if (resolved === undefined) process.exit();
// `npx ordeal` in a checkout links it, and needs no dist/. `npx GIT-URL` packs it, and does.
if (process.env.npm_command === 'exec' && !isAbsolute(resolved)) process.exit();

const root = fileURLToPath(new URL('..', import.meta.url));
if (!canWrite(root)) {
  console.error(`ordeal: ${root} is read-only, so the package cannot be built there: pack a writable copy`);
  process.exit(4);
}
rmSync(join(root, 'dist'), { recursive: true, force: true });
buildBundle(join(root, 'dist'));
copyDebuggedSources(join(root, 'dist'));
const typescript = dirname(createRequire(import.meta.url).resolve('typescript/package.json'));
execFileSync(process.execPath, [join(typescript, 'bin', 'tsc'), '--project', 'tsconfig.types.json'], {
  cwd: root,
  stdio: ['ignore', 2, 2],
});

// tsc emits declarations for every module; keep only those reachable from the public types.
const types = join(root, 'dist', 'types');
const needed = new Set();
const markNeeded = (file) => {
  if (needed.has(file)) return;
  needed.add(file);
  for (const [, imported] of readFileSync(file, 'utf8').matchAll(/(?:from |import\()['"](\.[^'"]+)\.ts['"]/g))
    markNeeded(resolve(dirname(file), `${imported}.d.ts`));
};
const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
for (const entryPoint of Object.values(exports))
  if (entryPoint.types !== undefined) markNeeded(join(root, entryPoint.types));
for (const name of readdirSync(types, { recursive: true }))
  if (name.endsWith('.d.ts') && !needed.has(join(types, name))) rmSync(join(types, name));
