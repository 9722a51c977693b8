/**
 * A panic in Rust names a line but no function, and every failed `unwrap` has the same message. The function is looked
 * up in the source, so that two panics in one file can be told apart.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

const PANIC = /panicked at (?:'.*', )?(?<path>\S+\.rs):(?<line>\d+)/;
const FUNCTION = /^[\w\s()":]*?\bfn (\w+)/;

/** Undefined if the output has no panic in a file of this name, or the source is not in the project. */
export function findPanickedFunction(output: readonly string[], file: string | undefined): string | undefined {
  const { path, line } = output.map((text) => PANIC.exec(text)).findLast(Boolean)?.groups ?? {};
  if (file === undefined || !path?.endsWith(file)) return undefined;
  const linesAbove = readSource(path).split('\n').slice(0, Number(line));
  return linesAbove.map((text) => FUNCTION.exec(text)?.[1]).findLast(Boolean);
}

/** The path is relative to Cargo's workspace, which may be any folder of the repository. */
function readSource(path: string): string {
  try {
    if (existsSync(path)) return readFileSync(path, 'utf8');
    const listing = execFileSync('git', ['ls-files', '-z', `:(top,glob)**/${path}`], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
    const [file, another] = listing.split('\0');
    return file && !another ? readFileSync(file, 'utf8') : '';
  } catch {
    return '';
  }
}
