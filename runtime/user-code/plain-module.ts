/** Tells the user's files that Node can load by itself. Loader hooks would take longer than most checks. */

import { readFileSync } from 'node:fs';
import path from 'node:path';

/** Matches every import, and some other text. The specifier is missing if it is computed. */
const IMPORT = /\b(?:from\s*|import\s*(?:\(\s*)?)['"]([^'"]+)['"]|\bimport\s*\(|\bcreateRequire\b/g;

/** Whether it is a `.mjs` file that imports only others of that kind by their paths, and parts of Node. */
export function isPlainModule(file: string): boolean {
  const files = new Set([path.resolve(file)]);
  try {
    // Iterating over a Set also visits elements added during the loop.
    for (const source of files) {
      if (!source.endsWith('.mjs')) return false;
      for (const [, specifier = ''] of readFileSync(source, 'utf8').matchAll(IMPORT)) {
        if (specifier.startsWith('.')) files.add(path.resolve(path.dirname(source), specifier));
        else if (!specifier.startsWith('node:')) return false;
      }
    }
    return true;
  } catch {
    // The loader reports a missing file.
    return false;
  }
}
