/**
 * A panic in Rust names a line but no function, and every failed `unwrap` has the same message. The function is looked
 * up in the source, so that two panics in one file can be told apart.
 */

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { findSource } from './source-files.ts';

const PANIC = /panicked at (?:'.*', )?(?<path>\S+\.rs):(?<line>\d+)/;
const FUNCTION = /^[\w\s()":]*?\bfn (\w+)/;

/** Undefined if the output has no panic in a file of this name, or the source is not in the project. */
export function findPanickedFunction(output: readonly string[], file: string | undefined): string | undefined {
  const { path, line } = output.map((text) => PANIC.exec(text)).findLast(Boolean)?.groups ?? {};
  if (file === undefined || !path?.endsWith(file)) return undefined;
  return locateRustLine(path, Number(line), '.')?.function || undefined;
}

/** Returns the file as seen from `folder`, and the function around the line. Null if the source is missing. */
export function locateRustLine(path: string, line: number, folder: string): { file: string; function: string } | null {
  try {
    const file = findSource(path.replace(/^\.\//, ''), folder);
    if (file === null) return null;
    const linesAbove = readFileSync(resolve(folder, file), 'utf8').split('\n').slice(0, line);
    return { file, function: linesAbove.map((text) => FUNCTION.exec(text)?.[1]).findLast(Boolean) ?? '' };
  } catch {
    return null;
  }
}
