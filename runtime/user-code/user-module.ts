/**
 * Imports a module that a user wrote (a system, a workload or a model), after registering the loader hooks that it
 * needs. tsx compiles every TypeScript file, whichever file imports it. It is slow to load, so it is registered only
 * when the first one is imported.
 */

import { createRequire, type RegisterHooksOptions, registerHooks } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledPath } from '../compiled.ts';
import { createResolveHook } from './import-hooks.ts';

/** Which loader hooks this thread has registered so far. */
let registeredHooks: 'nothing' | 'JavaScript' | 'TypeScript' = 'nothing';

let outermostHooks: RegisterHooksOptions | undefined;

/** These hooks will run before ours and tsx's. */
export function setOutermostHooks(hooks: RegisterHooksOptions): void {
  outermostHooks = hooks;
}

export const isTypeScript = (file: string): boolean => /\.[cm]?tsx?$/.test(file);

/**
 * Returns the exports of a JavaScript or TypeScript file, in which 'ordeal' resolves to this program. Rejects if the
 * file throws or cannot be read. Each thread must call this itself, because functions cannot be sent between threads.
 */
export async function importUserModule(file: string): Promise<{ readonly [name: string]: unknown }> {
  if (isTypeScript(file)) registerTsx();
  else if (registeredHooks === 'nothing') {
    registerImportHooks();
    registeredHooks = 'JavaScript';
  }
  return import(pathToFileURL(path.resolve(file)).href);
}

function registerTsx(): void {
  if (registeredHooks === 'TypeScript') return;
  registeredHooks = 'TypeScript';
  // A hook is synchronous, and so cannot use `import()`.
  const tsx: typeof import('tsx/esm/api') = createRequire(import.meta.url)('tsx/esm/api');
  tsx.register();
  // Register our hooks after tsx's, so that ours run first.
  registerImportHooks();
}

function registerImportHooks(): void {
  const urlOf = (name: string): string => pathToFileURL(compiledPath(name)).href;
  const resolveImport = createResolveHook({ ordeal: urlOf('index.mjs'), 'ordeal/checker': urlOf('checker.mjs') });
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = resolveImport(specifier, context, next);
      const { pathname } = new URL(resolved.url);
      if (!isTypeScript(pathname)) return resolved;
      // Node resolves a file before it loads it, so tsx is in time to compile this one.
      registerTsx();
      // Without a format, Node would strip the types to detect one. With 'commonjs', tsx would make a required file an
      // ES module.
      const isModule = resolved.format?.startsWith('module') ?? pathname.endsWith('.mts');
      return { ...resolved, format: isModule ? 'module' : 'commonjs-typescript' };
    },
  });
  if (outermostHooks !== undefined) registerHooks(outermostHooks);
}
