/** Modules that a user wrote: a system, a workload, a model. */

import module from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiled } from '../compiled.ts';
import { initialize, resolve } from './own-imports.ts';

/** Which loader hooks this thread has registered so far. */
let ready: 'nothing' | 'JavaScript' | 'TypeScript' = 'nothing';

export const isTypeScript = (file: string): boolean => /\.[cm]?tsx?$/.test(file);

/**
 * Returns the exports of a JavaScript or TypeScript file, in which 'ordeal' resolves to this program. Rejects if the
 * file throws or cannot be read. Each thread must call this itself, because functions cannot be sent between threads.
 */
export async function importUserModule(file: string): Promise<{ readonly [name: string]: unknown }> {
  if (isTypeScript(file) && ready !== 'TypeScript') {
    const { register } = await import('tsx/esm/api');
    register();
    // Register our hooks after tsx's, so that ours run first.
    registerOwnHooks();
    ready = 'TypeScript';
  } else if (ready === 'nothing') {
    registerOwnHooks();
    ready = 'JavaScript';
  }
  return import(pathToFileURL(path.resolve(file)).href);
}

function registerOwnHooks(): void {
  const urlOf = (name: string): string => pathToFileURL(compiled(name)).href;
  const own = { ordeal: urlOf('index.mjs'), 'ordeal/checker': urlOf('checker.mjs') };
  if ('registerHooks' in module) {
    initialize(own);
    (module.registerHooks as (hooks: object) => void)({ resolve });
  } else module.register(urlOf('own-imports.mjs'), { data: own });
}
