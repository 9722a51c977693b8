/** Locates servers that Ordeal tests but does not ship. */

import path from 'node:path';
import { mayExecute } from '../runtime/optional-files.ts';
import { IS_WINDOWS } from '../runtime/platform.ts';

/** The program's path. Throws an Error that says how to install it. */
export function requireInstalledServer(program: string, debianPackage: string, brewFormula: string): string {
  const file = findProgram(program);
  if (file !== null) return file;
  throw new Error(
    `${program} is not installed on this machine; on Debian and Ubuntu: apt-get install ${debianPackage}; on macOS: brew install ${brewFormula}`,
  );
}

/** The program's path, or null if it is neither on PATH nor in the sbin directories. */
export function findProgram(program: string): string | null {
  for (const directory of [...(process.env.PATH ?? '').split(path.delimiter), '/usr/sbin', '/usr/local/sbin']) {
    const file = path.join(directory, IS_WINDOWS ? `${program}.exe` : program);
    if (mayExecute(file)) return file;
  }
  return null;
}

/** An `environment` that unsets the user's variables with such names. They are meant for the user's own servers. */
export function unsetVariables(namePattern: RegExp): { readonly [name: string]: undefined } {
  return Object.fromEntries(
    Object.keys(process.env).flatMap((name) => (namePattern.test(name) ? [[name, undefined]] : [])),
  );
}
