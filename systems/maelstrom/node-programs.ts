/** Parses and checks the command that runs a Maelstrom node (`--node`). */

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { isFile } from '../../runtime/optional-files.ts';

/**
 * The argv of each allowed command, by the name that a trial's spec uses. Only flags and the configuration can add one,
 * so a stored spec cannot run code by itself.
 */
export type NodePrograms = ReadonlyMap<string, readonly string[]>;

/**
 * Splits a command such as `"python3 ./node.py --fast"` or `./node.py` into arguments, and makes the paths of existing
 * files absolute.
 */
export function splitCommand(command: string, folder = '.'): string[] {
  const args = isFile(path.resolve(folder, command)) ? [command] : (command.match(/"[^"]*"|'[^']*'|\S+/g) ?? []);
  return args.map((arg) => {
    const unquoted = arg.replace(/^(["'])(.*)\1$/s, '$2');
    const file = path.resolve(folder, unquoted);
    return isFile(file) ? file : unquoted;
  });
}

/**
 * Why the first line of a script keeps it from running, or null. The operating system would only say that the script
 * does not exist.
 */
export function whyBadShebang(file: string): string | null {
  const [line = '', interpreter] = /^#!\s*(\S+)[^\n]*/.exec(readFileSync(file).toString('utf8', 0, 256)) ?? [];
  if (line.endsWith('\r')) return 'it has Windows line endings; save it with LF';
  if (interpreter === undefined || existsSync(interpreter)) return null;
  return `its first line names ${interpreter}, which does not exist; try #!/usr/bin/env ${path.basename(interpreter)}`;
}
