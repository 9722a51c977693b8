/**
 * Locates Ordeal's own files: thread and process entry points, browser code, and the other files in the package. Works
 * both in the compiled program and in sources that a test or Node runs.
 */

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { CHECKOUT_LINK, ensureFreshBundle } from './bundle.mjs';

/** True in code compiled by bundle.mjs; undefined when running from source. */
declare const ORDEAL_COMPILED: true | undefined;

let directory: string | null = null;

/** Path of a compiled file. bundle.mjs defines the names. */
export function compiledPath(file: string): string {
  directory ??= typeof ORDEAL_COMPILED === 'undefined' ? ensureFreshBundle() : moduleDirectory();
  return path.join(directory, file);
}

/** For sources that a compiled program has loaded, which must use the same build. */
export function setCompiledDirectory(folder: string): void {
  directory = folder;
}

/** The folder of the package or checkout, where its package.json is. */
export function ordealDirectory(): string {
  for (let folder = moduleDirectory(); ; folder = path.dirname(folder)) {
    if (existsSync(path.join(folder, 'package.json'))) return folder;
    if (existsSync(path.join(folder, CHECKOUT_LINK))) return realpathSync(path.join(folder, CHECKOUT_LINK));
    if (folder === path.dirname(folder))
      throw new Error(`Ordeal's package.json is in no folder above ${moduleDirectory()}`);
  }
}

function moduleDirectory(): string {
  return fileURLToPath(new URL('.', import.meta.url));
}

export function ordealVersion(): string {
  return JSON.parse(readFileSync(path.join(ordealDirectory(), 'package.json'), 'utf8')).version;
}
