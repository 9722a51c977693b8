/**
 * Version managers such as pyenv put a script in the place of the interpreter. It takes ten times as long as the interpreter's own start,
 * and looks for the project's version from the working directory. So it is asked once, from here, which interpreter it stands for.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

const QUESTIONS: readonly (readonly [name: RegExp, words: readonly string[]])[] = [
  [/^python[\d.]*$/, ['-c', 'import sys; print(sys.executable)']],
  [/^ruby$/, ['-e', 'puts RbConfig.ruby']],
  [/^node$/, ['-p', 'process.execPath']],
];
const TIMEOUT_MS = 20_000;

const interpreters = new Map<string, string | null>();

/** The same command, past a version manager if there is one. */
export function withoutShim(command: readonly string[]): readonly string[] {
  const [program = '', ...words] = command;
  const named = path.isAbsolute(program) ? /^#!\s*\/usr\/bin\/env\s+(\S+)\s*\n/.exec(headOf(program))?.[1] : program;
  if (named === undefined) return command;
  if (!interpreters.has(named)) interpreters.set(named, behindShim(named));
  const interpreter = interpreters.get(named) ?? null;
  if (interpreter === null) return command;
  return [interpreter, ...(named === program ? words : command)];
}

function behindShim(name: string): string | null {
  const [, words] = QUESTIONS.find(([pattern]) => pattern.test(name)) ?? [];
  const found = (process.env.PATH ?? '').split(':').find((folder) => fs.existsSync(path.join(folder, name)));
  if (words === undefined || found === undefined || path.basename(found) !== 'shims') return null;
  const answer = spawnSync(name, words, { encoding: 'utf8', timeout: TIMEOUT_MS }).stdout?.trim() ?? '';
  return path.isAbsolute(answer) && fs.existsSync(answer) ? answer : null;
}

function headOf(file: string): string {
  try {
    const [descriptor, head] = [fs.openSync(file, 'r'), Buffer.alloc(256)];
    const length = fs.readSync(descriptor, head);
    fs.closeSync(descriptor);
    return head.toString('latin1', 0, length);
  } catch {
    return '';
  }
}
