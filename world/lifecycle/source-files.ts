/** Finds the source that a stack trace names. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';

const FILE_BYTES_MAX = 16 * 2 ** 20;
/** A longer line is minified code, which changes with every build. */
const LINE_CHARACTERS_MAX = 500;
/** One function may have many such lines, so only the call and the condition above tell them apart. */
const BARE_FAILURE = /^\s*(?:(?:std::)?(?:abort|_?exit)|panic|unreachable!|\.unwrap)\([\w-]*\);?\s*$/;
const LEADING_LINES = 2;
const CODE_LINE = /^(?!\s*(?:\/[/*]|\* |#)).*\w/;

/** The path may be relative to any folder of the repository, such as Cargo's workspace. Throws outside git. */
export function findSource(path: string, cwd: string): string | null {
  if (existsSync(resolve(cwd, path))) return path;
  const listing = execFileSync('git', ['ls-files', '-z', `:(top,glob)**/${path}`], { cwd, stdio: 'pipe' });
  const [file, another] = String(listing).split('\0');
  return file && !another ? file : null;
}

/** Undefined if the source is missing. */
export function readStatement(path: string, line: number): string | undefined {
  try {
    const file = isAbsolute(path) ? path : findSource(path.replace(/^\.\//, ''), '.');
    if (file === null || !statSync(file).isFile() || statSync(file).size > FILE_BYTES_MAX) return undefined;
    const lines = readFileSync(file, 'utf8').split('\n');
    const [first = '', next = ''] = lines.slice(line - 1);
    if (BARE_FAILURE.test(first)) {
      const above = lines.slice(0, line - 1).filter((text) => CODE_LINE.test(text));
      return [...above.slice(-LEADING_LINES), first].join('');
    }
    // A formatter moves a long argument to the next line, which leaves only "throw new Error(" in this one.
    const text = first.trimEnd().endsWith('(') ? first + next : first;
    return text !== '' && text.length <= LINE_CHARACTERS_MAX ? text : undefined;
  } catch {
    return undefined;
  }
}
