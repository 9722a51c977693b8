/** Works around a hang in Node 20's recursive mkdir. */

import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Creates a directory and any missing parents. Uses recursive mkdir only if the parent is missing, because in Node 20
 * it hangs where nothing can be created, as in /proc. Throws file system errors.
 */
export function makeDirectory(directory: string): void {
  if (existsSync(directory)) return;
  mkdirSync(directory, { recursive: !existsSync(dirname(directory)) });
}
