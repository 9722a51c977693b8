/** The commands that run Maelstrom nodes. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';

/** The words of each command, by the name that specs use. Only flags and the configuration can add one. */
export type NodePrograms = ReadonlyMap<string, readonly string[]>;

/**
 * Splits a command such as `"python3 ./node.py --fast"` or `./node.py` into words, making the paths of existing files
 * absolute.
 */
export function wordsOf(command: string, folder = '.'): string[] {
  const isFile = (name: string): boolean =>
    existsSync(path.resolve(folder, name)) && statSync(path.resolve(folder, name)).isFile();
  const words = isFile(command) ? [command] : (command.match(/"[^"]*"|'[^']*'|\S+/g) ?? []);
  return words.map((word) => {
    const bare = word.replace(/^(["'])(.*)\1$/s, '$2');
    return isFile(bare) ? path.resolve(folder, bare) : bare;
  });
}

/**
 * Why the first line of a script keeps it from running, or null. The operating system would only say that the script
 * does not exist.
 */
export function interpreterProblem(file: string): string | null {
  const [line = '', interpreter] = /^#!\s*(\S+)[^\n]*/.exec(readFileSync(file).toString('utf8', 0, 256)) ?? [];
  if (line.endsWith('\r')) return 'it has Windows line endings; save it with LF';
  if (interpreter === undefined || existsSync(interpreter)) return null;
  return `its first line names ${interpreter}, which does not exist; try #!/usr/bin/env ${path.basename(interpreter)}`;
}
