/** Tells whether two names stand for the same thing, however their paths are spelled. */

import { realpathSync } from 'node:fs';
import path from 'node:path';
import { wordsOf } from '../../systems/maelstrom/node-programs.ts';
import type { FileRole } from '../spec/definitions.ts';
import { isFileName } from '../spec/file-name.ts';
import { CONFIG_FILES, configsIn, projectRoot } from './root.ts';

/** Names of files are relative to the project. */
export function isSameName(role: FileRole, one: string | undefined, other: string | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  return one === other || identityOf(role, one) === identityOf(role, other);
}

function identityOf(role: FileRole, name: string): string {
  const words = role === 'node' ? wordsOf(name, projectRoot()) : [name];
  return JSON.stringify(words.map((word) => (isFileName(word) ? realPathOf(word) : word)));
}

function realPathOf(name: string): string {
  const root = projectRoot();
  // A system that the configuration describes stays the same when that file gets its other name.
  const [renamed = name] = CONFIG_FILES.includes(path.normalize(name)) ? configsIn(root) : [];
  const file = path.resolve(root, renamed);
  try {
    return realpathSync.native(file);
  } catch {
    // Whoever loads the file says what is wrong with it.
    return file;
  }
}
