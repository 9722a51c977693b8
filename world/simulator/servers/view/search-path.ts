/** Servers have a fixed PATH, yet find the same programs as the user's PATH does (supervisor/files/search-path.c). */

import path from 'node:path';
import { withoutShim } from '../../programs/interpreter.ts';

export const STANDARD_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
const INTERPRETERS = { python: 'python3', ruby: 'ruby', node: 'node' };

export interface SearchedFolder {
  readonly folder: string;
  /** It counts only for programs whose names begin like this. */
  readonly prefix: string;
}

/** The interpreters that a version manager has chosen come just before its scripts. */
export function searchedFolders(): SearchedFolder[] {
  const interpreters = (): SearchedFolder[] =>
    Object.entries(INTERPRETERS).map(([prefix, name]) => {
      const [file = name] = withoutShim([name]);
      return { folder: path.dirname(file), prefix };
    });
  return [...new Set(process.env.PATH?.split(':'))]
    .flatMap((folder) => [...(path.basename(folder) === 'shims' ? interpreters() : []), { folder, prefix: '' }])
    .filter(({ folder }) => path.isAbsolute(folder));
}
