/**
 * Runs debug-main.ts from its TypeScript source, so that Node's inspector shows real files and lines in every frame.
 * The published package has that source in dist/source.
 */

import { existsSync, readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { LIBRARY_SOURCES, SOURCE_FOLDER } from '../../runtime/bundle.mjs';
import { compiledPath, ordealDirectory } from '../../runtime/compiled.ts';
import { loadWithSourceLines } from '../../runtime/user-code/source-lines.ts';

const isPackage = existsSync(compiledPath(SOURCE_FOLDER));
const root = isPackage ? compiledPath(SOURCE_FOLDER) : ordealDirectory();
const urlOf = (file: string): string => pathToFileURL(path.join(root, file)).href;

// Node strips types by itself, but not under node_modules.
registerHooks({
  load: (url, context, next) =>
    url.startsWith(urlOf('/')) && /\/node_modules\/.*\.ts$/.test(url)
      ? { format: 'module', source: stripTypeScriptTypes(readFileSync(new URL(url), 'utf8')), shortCircuit: true }
      : next(url, context),
});
const compiled: typeof import('../../runtime/compiled.ts') = await import(urlOf('runtime/compiled.ts'));
compiled.setCompiledDirectory(compiledPath(''));

// A user's file must get the same classes as the replay. They load now, so that tsx never compiles them.
const libraries = new Map(Object.entries(LIBRARY_SOURCES).map(([name, file]) => [name, urlOf(file)]));
for (const url of libraries.values()) await import(url);
const userModule: typeof import('../../runtime/user-code/user-module.ts') = await import(
  urlOf('runtime/user-code/user-module.ts')
);
userModule.setOutermostHooks({
  resolve(specifier, context, next) {
    const url = libraries.get(specifier);
    return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
  },
  load: loadWithSourceLines,
});
await import(urlOf('series/executors/debug-main.ts'));
