/** Finds the user's project, and spells paths relative to it so that they hold in every copy. */

import { existsSync, lstatSync } from 'node:fs';
import path from 'node:path';
import { isFile, listFolderOrEmpty } from '../../runtime/optional-files.ts';
import { isInside, relativePath } from '../../runtime/slashes.ts';
import { InputError } from '../input-error.ts';

export const CONFIG_FILE = 'ordeal.yaml';
export const CONFIG_FILES = [CONFIG_FILE, 'ordeal.yml'];

/** The names of a folder's configurations. A broken link counts, so that it is reported and not passed over. */
export function findConfigFiles(folder: string): string[] {
  // The workflow that `init` writes is called ordeal.yml too.
  if (path.resolve(folder).endsWith(path.join('.github', 'workflows'))) return [];
  const exact = CONFIG_FILES.filter((name) => hasDirectoryEntry(path.join(folder, name)));
  return exact.length > 0
    ? exact
    : listFolderOrEmpty(folder).filter((name) => CONFIG_FILES.includes(name.toLowerCase()));
}

function hasDirectoryEntry(file: string): boolean {
  try {
    return lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  } catch {
    // The folder is unreadable, or is a file.
    return false;
  }
}

/** The name that a folder's configuration has, or would have. Throws InputError if it has two. */
export function configName(folder = projectRoot()): string {
  const [name = CONFIG_FILE, second] = findConfigFiles(folder);
  if (second !== undefined)
    throw new InputError(
      `${path.resolve(folder)} has both ${name} and ${second}: keep one, and remove or rename the other`,
    );
  return name;
}

/** The root of the project that this process works on. */
export const projectRoot = (): string => process.env.ORDEAL_PROJECT ?? findProjectRoot(process.cwd());

/** For a configuration that the user names: its folder is the root, in child processes too. */
export function setProjectRoot(folder: string): void {
  process.env.ORDEAL_PROJECT = path.resolve(folder);
}

/**
 * The nearest folder with a configuration or, failing that, a package.json. The search stays inside the repository or
 * package, because a configuration chooses code to run, and one in a shared folder above may be a stranger's.
 */
export function findProjectRoot(folder: string): string {
  const ancestors = listAncestors(path.resolve(folder));
  const contains = (name: string) => (ancestor: string) => existsSync(path.join(ancestor, name));
  const boundary = ancestors.find(contains('.git')) ?? ancestors.find(contains('package.json')) ?? path.resolve(folder);
  const inside = ancestors.slice(0, ancestors.indexOf(boundary) + 1);
  return (
    inside.find((ancestor) => findConfigFiles(ancestor).length > 0) ?? inside.find(contains('package.json')) ?? boundary
  );
}

/**
 * Printed commands name files from a folder higher up in the repository, and get pasted into any other. Returns the
 * path from the working directory, or `file` itself if it is there or nowhere.
 */
export function findFromAbove(file: string): string {
  const ancestors = listAncestors(process.cwd());
  const top = ancestors.findIndex((folder) => existsSync(path.join(folder, '.git')));
  const found = ancestors.slice(0, top + 1).find((folder) => existsSync(path.resolve(folder, file)));
  return found === undefined || found === ancestors[0] ? file : relativePath('.', path.resolve(found, file));
}

/** Names a configuration from the top of its repository, for `findFromAbove`. The default needs no flag. */
export function buildConfigFlag(file: string | null | undefined): string[] {
  if (!file || !isFile(file)) return [];
  const ancestors = listAncestors(path.dirname(path.resolve(file)));
  const top = ancestors.find((folder) => existsSync(path.join(folder, '.git'))) ?? findProjectRoot('.');
  const name = isInside(top, file) ? relativePath(top, file) : file;
  return CONFIG_FILES.includes(name) ? [] : ['--config', name];
}

/** A folder and all folders above it, nearest first. */
export function listAncestors(folder: string): string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...listAncestors(parent)];
}

/** Spells an absolute path inside the project as "./test/store.js". Anything else is returned unchanged. */
export function toProjectPath(file: string, root = projectRoot()): string {
  return path.isAbsolute(file) && isInside(root, file) ? `./${relativePath(root, file)}` : file;
}

/** Like `toProjectPath`. A file outside the project keeps an absolute path only if the user `typed` one. */
export function toProjectName(file: string, typed: string): string {
  const projectPath = toProjectPath(file);
  return path.isAbsolute(projectPath) && !typed.split(/["' ]/).some(path.isAbsolute)
    ? relativePath(projectRoot(), file)
    : projectPath;
}
