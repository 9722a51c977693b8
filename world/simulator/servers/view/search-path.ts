/**
 * Simulated servers have a fixed PATH, yet must find the same programs as the user's PATH does. This lists the user's
 * folders, which the tracer searches on a server's behalf (tracer/files/search-path.c).
 */

import path from 'node:path';
import { resolveInterpreter } from '../../programs/interpreter.ts';

export const STANDARD_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
const INTERPRETERS = { python: 'python3', ruby: 'ruby', node: 'node' };

export interface SearchedFolder {
  readonly folder: string;
  /** It counts only for programs whose names begin like this. */
  readonly prefix: string;
}

/** The folders of the interpreters that a version manager such as pyenv has chosen come just before its shims. */
export function listSearchFolders(): SearchedFolder[] {
  const listInterpreterFolders = (): SearchedFolder[] =>
    Object.entries(INTERPRETERS).map(([prefix, name]) => {
      const [file = name] = resolveInterpreter([name]);
      return { folder: path.dirname(file), prefix };
    });
  return [...new Set(process.env.PATH?.split(':'))]
    .flatMap((folder) => [
      ...(path.basename(folder) === 'shims' ? listInterpreterFolders() : []),
      { folder, prefix: '' },
    ])
    .filter(({ folder }) => path.isAbsolute(folder));
}
