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
import { isFile, mayExecute } from '../../../runtime/optional-files.ts';
import { type EnvVariables, inheritedVariables } from '../../environment.ts';

/** The arguments that make each interpreter print its own path. */
const PATH_QUERIES: readonly { readonly pattern: RegExp; readonly args: readonly string[] }[] = [
  { pattern: /^python[\d.]*$/, args: ['-c', 'import sys; print(sys.executable)'] },
  { pattern: /^ruby$/, args: ['-e', 'puts RbConfig.ruby'] },
  { pattern: /^node$/, args: ['-p', 'process.execPath'] },
];
/** Captures "python3" from "#!/usr/bin/env python3". */
const ENV_SHEBANG = /^#!\s*\/usr\/bin\/env\s+(\S+)\s*\n/;
const TIMEOUT_MS = 20_000;

const interpreterCache = new Map<string, string | null>();

/** The same command with the path of its interpreter, past a version manager if there is one. */
export function resolveInterpreter(command: readonly string[], extraVariables: EnvVariables = {}): readonly string[] {
  const [program = '', ...args] = command;
  const interpreterName = path.isAbsolute(program) ? ENV_SHEBANG.exec(readFileHead(program))?.[1] : program;
  if (interpreterName === undefined || interpreterName.includes('/')) return command;
  const key = JSON.stringify([interpreterName, process.env.PATH, extraVariables]);
  if (!interpreterCache.has(key))
    interpreterCache.set(key, findInterpreter(interpreterName, { ...inheritedVariables(), ...extraVariables }));
  const interpreter = interpreterCache.get(key) ?? null;
  if (interpreter === null) return command;
  return [interpreter, ...(interpreterName === program ? args : command)];
}

function findInterpreter(name: string, env: EnvVariables): string | null {
  const candidates = (env.PATH ?? '/bin:/usr/bin').split(':').map((folder) => path.join(folder, name));
  const found = candidates.filter(path.isAbsolute).filter(isFile).find(mayExecute);
  if (found === undefined || path.basename(path.dirname(found)) !== 'shims') return found ?? null;
  const args = PATH_QUERIES.find(({ pattern }) => pattern.test(name))?.args;
  if (args === undefined) return null;
  const answer = spawnSync(found, args, { env, encoding: 'utf8', timeout: TIMEOUT_MS }).stdout?.trim() ?? '';
  return path.isAbsolute(answer) && fs.existsSync(answer) ? answer : null;
}

function readFileHead(file: string): string {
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
