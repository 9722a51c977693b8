/**
 * Tells whether two names of a system, workload, model or node program mean the same, however their paths are spelled.
 */

import { realpathSync } from 'node:fs';
import path from 'node:path';
import { splitCommand } from '../../systems/maelstrom/node-programs.ts';
import type { FileRole } from '../spec/definitions.ts';
import { isFileName } from '../spec/file-name.ts';
import { CONFIG_FILES, findConfigFiles, projectRoot } from './root.ts';

/** Names of files are relative to the project. */
export function isSameName(role: FileRole, name: string | undefined, other: string | undefined): boolean {
  if (name === undefined || other === undefined) return false;
  return name === other || canonicalize(role, name) === canonicalize(role, other);
}

function canonicalize(role: FileRole, name: string): string {
  const args = role === 'node' ? splitCommand(name, projectRoot()) : [name];
  return JSON.stringify(args.map((arg) => (isFileName(arg) ? realPathOf(arg) : arg)));
}

function realPathOf(name: string): string {
  const root = projectRoot();
  // A system that is described inline stays the same when ordeal.yaml is renamed to ordeal.yml, or back.
  const [renamed = name] = CONFIG_FILES.includes(path.normalize(name)) ? findConfigFiles(root) : [];
  const file = path.resolve(root, renamed);
  try {
    return realpathSync.native(file);
  } catch {
    // The error is reported when the file is loaded.
    return file;
  }
}
