/** Finds the program that a description runs. It tells apart stores that have no name of their own. */

import path from 'node:path';
import type { SystemDescription } from './schema.ts';

/** The project's first file in the command, or else its first word. Folders are left out: they depend on the build. */
export function findProgramName({ command, roles = {} }: SystemDescription): string {
  const args = [command ?? Object.values(roles)[0]?.command ?? []].flat(2).map(String);
  return path.basename(args.find((arg) => /^\.\.?\//.test(arg)) ?? args[0] ?? '');
}
