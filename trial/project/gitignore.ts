/** Keeps Ordeal's output out of a project's repository. */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const OUTPUT_FOLDERS = ['ordeal-data', 'ordeal-nightly', 'ordeal-isolation'];

/**
 * Appends the folders that .gitignore does not mention yet, and leaves every existing byte as it is. Returns notes for
 * the user.
 */
export function ignoreOutput(directory: string): string[] {
  const file = path.join(directory, '.gitignore');
  try {
    const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
    if (text.includes('\0')) throw new Error('it is not UTF-8');
    // Reduce each pattern to its folder's name. A negated one ("!") counts too: the user chose to commit that folder.
    const mentioned = text.split('\n').map((line) => line.trim().replace(/^!?(?:\*\*)?\/?|\/\**$/g, ''));
    // A project in another language may have this folder only for Ordeal.
    const hasPackages = existsSync(path.join(directory, 'node_modules'));
    const wanted = hasPackages ? ['node_modules', ...OUTPUT_FOLDERS] : OUTPUT_FOLDERS;
    const missing = wanted.filter((name) => !mentioned.includes(name)).map((name) => `${name}/`);
    if (missing.length === 0) return [];
    const isAtLineStart = /(?:^|\n)$/.test(text);
    const lines = [...(isAtLineStart ? [] : ['']), ...missing, ''];
    appendFileSync(file, lines.join(text.includes('\r\n') ? '\r\n' : '\n'));
    return [`Added to ${file}: ${missing.join(' ')}`];
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return [`${file} was not changed (${code ?? message}). Have git ignore ${OUTPUT_FOLDERS.join(', ')}.`];
  }
}
