/**
 * Lists a project's source files, and finds those that define a system under test. It matches text, and runs nothing.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { toProjectPath } from './root.ts';

const DEPTH_MAX = 5;
const FILES_MAX = 20_000;
const FILE_BYTES_MAX = 200_000;
const NOT_SOURCE = /^(\..*|node_modules|vendor|dist|build|target|coverage|ordeal-(data|nightly).*)$/;

/** Returns names such as "./test/my-store.js". */
export function findSystemFiles(root: string): string[] {
  const files = listSourceFiles(root).filter((file) => /\.[cm]?[jt]s$/.test(file) && isSystemFile(file));
  return files.map((file) => toProjectPath(file, root));
}

/** The paths of the files below `root`, without dependencies and output. */
export function listSourceFiles(root: string): string[] {
  const found: string[] = [];
  const folders = [{ folder: root, depth: 0 }];
  let seen = 0;
  for (const { folder, depth } of folders)
    for (const entry of tryReadDirectory(folder)) {
      const file = path.join(folder, entry.name);
      if (++seen > FILES_MAX) return found;
      if (entry.isDirectory() && depth < DEPTH_MAX && !NOT_SOURCE.test(entry.name))
        folders.push({ folder: file, depth: depth + 1 });
      else if (entry.isFile()) found.push(file);
    }
  return found;
}

function tryReadDirectory(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // A server's data directory may be unreadable.
    return [];
  }
}

function isSystemFile(file: string): boolean {
  if (statSync(file).size > FILE_BYTES_MAX) return false;
  const text = readFileSync(file, 'utf8');
  const has = (field: string): boolean => new RegExp(`\\b(${field})\\s*[:(]`).test(text);
  const usesDefineFunction = /['"]ordeal['"]/.test(text) && /\bdefine(System|Node)\b/.test(text);
  const hasSystemFields =
    has('name') && ((has('client') && has('command|urls')) || (has('operations') && has('start')));
  return /^\s*export default\b|\bas default\b/m.test(text) && (usesDefineFunction || hasSystemFields);
}
