/**
 * Finds a program's interpreter beforehand, so that the trial does not depend on the search.
 *
 * Version managers such as pyenv put a script in the place of the interpreter. It takes ten times as long as the
 * interpreter's own start, and looks for the project's version from the working directory. So it is asked once, from
 * here, which interpreter it stands for.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { type EnvVariables, inheritedVariables } from '../../environment.ts';

const QUESTIONS: readonly (readonly [name: RegExp, words: readonly string[]])[] = [
  [/^python[\d.]*$/, ['-c', 'import sys; print(sys.executable)']],
  [/^ruby$/, ['-e', 'puts RbConfig.ruby']],
  [/^node$/, ['-p', 'process.execPath']],
];
const TIMEOUT_MS = 20_000;

const interpreters = new Map<string, string | null>();

/** The same command with the path of its interpreter, past a version manager if there is one. */
export function withoutShim(command: readonly string[], added: EnvVariables = {}): readonly string[] {
  const [program = '', ...words] = command;
  const named = path.isAbsolute(program) ? /^#!\s*\/usr\/bin\/env\s+(\S+)\s*\n/.exec(headOf(program))?.[1] : program;
  if (named === undefined || named.includes('/')) return command;
  const key = JSON.stringify([named, process.env.PATH, added]);
  if (!interpreters.has(key)) interpreters.set(key, find(named, { ...inheritedVariables(), ...added }));
  const interpreter = interpreters.get(key) ?? null;
  if (interpreter === null) return command;
  return [interpreter, ...(named === program ? words : command)];
}

function find(name: string, env: EnvVariables): string | null {
  const places = (env.PATH ?? '/bin:/usr/bin').split(':').map((folder) => path.join(folder, name));
  const found = places.filter(path.isAbsolute).find(isProgram);
  if (found === undefined || path.basename(path.dirname(found)) !== 'shims') return found ?? null;
  const [, words] = QUESTIONS.find(([pattern]) => pattern.test(name)) ?? [];
  if (words === undefined) return null;
  const answer = spawnSync(found, words, { env, encoding: 'utf8', timeout: TIMEOUT_MS }).stdout?.trim() ?? '';
  return path.isAbsolute(answer) && fs.existsSync(answer) ? answer : null;
}

function isProgram(file: string): boolean {
  try {
    fs.accessSync(file, fs.constants.X_OK);
    return fs.statSync(file).isFile();
  } catch {
    return false;
  }
}

function headOf(file: string): string {
  try {
    const descriptor = fs.openSync(file, 'r');
    const head = Buffer.alloc(256);
    const length = fs.readSync(descriptor, head);
    fs.closeSync(descriptor);
    return head.toString('latin1', 0, length);
  } catch {
    return '';
  }
}
