/**
 * Imports a module that a user wrote (a system, a workload or a model), after registering the loader hooks that it
 * needs.
 */

import { registerHooks } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledPath } from '../compiled.ts';
import { createResolveHook } from './import-hooks.ts';
import { isPlainModule } from './plain-module.ts';

/** A script that starts from a code cache cannot use `import()`, so bin/cached-script.mjs lends it this function. */
declare const importFromHost: ((url: string) => Promise<{ readonly [name: string]: unknown }>) | undefined;

/** Which loader hooks this thread has registered so far. */
let registeredHooks: 'nothing' | 'JavaScript' | 'TypeScript' = 'nothing';

export const isTypeScript = (file: string): boolean => /\.[cm]?tsx?$/.test(file);

/**
 * Returns the exports of a JavaScript or TypeScript file, in which 'ordeal' resolves to this program. Rejects if the
 * file throws or cannot be read. Each thread must call this itself, because functions cannot be sent between threads.
 */
export async function importUserModule(file: string): Promise<{ readonly [name: string]: unknown }> {
  if (isTypeScript(file) && registeredHooks !== 'TypeScript') {
    const { register } = await import('tsx/esm/api');
    register();
    // Register our hooks after tsx's, so that ours run first.
    registerImportHooks();
    registeredHooks = 'TypeScript';
  } else if (registeredHooks === 'nothing' && !isPlainModule(file)) {
    registerImportHooks();
    registeredHooks = 'JavaScript';
  }
  const url = pathToFileURL(path.resolve(file)).href;
  return typeof importFromHost === 'undefined' ? import(url) : importFromHost(url);
}

function registerImportHooks(): void {
  const urlOf = (name: string): string => pathToFileURL(compiledPath(name)).href;
  const ordealUrls = { ordeal: urlOf('index.mjs'), 'ordeal/checker': urlOf('checker.mjs') };
  registerHooks({ resolve: createResolveHook(ordealUrls) });
}
