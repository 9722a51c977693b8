/** What git knows about the project for bisecting and other reruns. Outside a repository, every answer is empty. */

import { lstatSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { isFile } from '../../runtime/optional-files.ts';
import { isInside } from '../../runtime/slashes.ts';
import { splitCommand } from '../../systems/maelstrom/node-programs.ts';
import type { UserFileRecord } from '../spec/definitions.ts';
import { isYaml } from '../spec/file-name.ts';
import { findBuildKey } from './config-file.ts';
import { tryGit } from './git.ts';
import { CONFIG_FILES, projectRoot } from './root.ts';

const SCRIPT = /\.([cm]?[jt]s|py|rb|sh)$/;
const COMPILED = /\.(jar|class|wasm|node|so|dll|exe)$/;
const RELATIVE_PATH = /[\w.-]+(?:\/[\w.-]+)+/g;

/** Installed packages, as in node_modules and .venv, are not built from the project's commits. */
export const isInstalled = (file: string): boolean => /(^|[\\/])(node_modules|\.?venv)([\\/]|$)/.test(file);

/** Returns what git printed, or '' if it failed. */
const runGit = (...args: string[]): string => tryGit(projectRoot(), ...args) ?? '';

function findGitFile(name: string): string | null {
  const file = path.resolve(projectRoot(), runGit('rev-parse', '--git-path', name));
  return isFile(file) ? file : null;
}

function readGitFile(name: string): string {
  const file = findGitFile(name);
  return file === null ? '' : readFileSync(file, 'utf8');
}

/** Whether the bisection already takes the checked-out commit for good. */
export const isMarkedGood = (): boolean => runGit('for-each-ref', '--points-at=HEAD', 'refs/bisect/good-*') !== '';

/**
 * For a commit from before the project had the key `build`: its value where the user started the bisection, or else at
 * the first commit that was marked bad.
 */
export function findLaterBuildCommand(configPath?: string): string | undefined {
  const start = readGitFile('BISECT_START').trim();
  const [, bad = ''] = /^# bad: \[(\w+)\]/m.exec(readGitFile('BISECT_LOG')) ?? [];
  const names = configPath === undefined ? CONFIG_FILES : [path.basename(configPath)];
  return [start, bad]
    .filter((revision) => revision !== '')
    .flatMap((revision) => names.map((name) => findBuildKey(runGit('show', `${revision}:./${name}`))))
    .find((command) => command !== undefined);
}

/** Finds a built program that the files name, and that is older than the checkout, so comes from another commit. */
export function findStaleProgram(files: readonly UserFileRecord[]): string | undefined {
  const head = findGitFile('HEAD');
  if (head === null) return undefined;
  const checkedOutAtMs = statSync(head).mtimeMs;
  return listNamedFiles(files).find((file) => statSync(file).mtimeMs < checkedOutAtMs && isBuildOutput(file));
}

/** Whether a file in git was written after that time, or is missing. */
export function hasTrackedEditSince(timeMs: number): boolean {
  const names = runGit('ls-files', '-z', '--recurse-submodules', ':/').split('\0').filter(Boolean);
  return names.some((name) => isEditedSince(path.resolve(projectRoot(), name), timeMs));
}

/** Whether the files name a script that is not in git yet, and was written after that time. */
export function hasUntrackedEditSince(timeMs: number, files: readonly UserFileRecord[]): boolean {
  // A build may rewrite these unchanged. Their hashes tell whether they differ.
  const hashed = files.flatMap((file) => (file.role === 'node' ? [] : file.path));
  return listNamedFiles(files)
    .filter((file) => !hashed.includes(file) && SCRIPT.test(file) && isEditedSince(file, timeMs))
    .some((file) => runGit('ls-files', '--others', '--exclude-standard', '--', file) !== '');
}

const isEditedSince = (file: string, timeMs: number): boolean =>
  (lstatSync(file, { throwIfNoEntry: false })?.mtimeMs ?? Infinity) > timeMs;

/** Whether the file is, or starts, a program that was built in the repository. */
export const isBuiltProgram = (file: UserFileRecord): boolean => listNamedFiles([file]).some(isBuildOutput);

/** The files and all that they name, directly or not, within the repository. */
function listNamedFiles(files: readonly UserFileRecord[]): string[] {
  const repository = path.resolve(projectRoot(), runGit('rev-parse', '--show-cdup'));
  const isInRepository = (file: string) => isInside(repository, file) && !isInstalled(file) && isFile(file);
  const entryFiles = files.flatMap((file) => (file.role === 'node' ? splitCommand(file.path) : file.path));
  const reachable = new Set(entryFiles.filter(isFile));
  // Iterating over a Set also visits elements added during the loop.
  for (const file of reachable) for (const next of listNamedPaths(file).filter(isInRepository)) reachable.add(next);
  return [...reachable].filter(isInRepository);
}

/** The paths in a script or a YAML file, resolved from its folder. */
function listNamedPaths(file: string): string[] {
  if (!(SCRIPT.test(file) || isYaml(file) || (isExecutable(file) && !isBinary(file)))) return [];
  const text = readFileSync(file, 'utf8').replace(/\$\w+\//g, './');
  return (text.match(RELATIVE_PATH) ?? []).map((name) => path.resolve(path.dirname(file), name));
}

/** An untracked script counts only if git ignores it, because users keep their tests untracked while they bisect. */
function isBuildOutput(file: string): boolean {
  if (SCRIPT.test(file)) return runGit('check-ignore', '--', file) !== '';
  return isBinary(file) && runGit('ls-files', '--', file) === '';
}

const isExecutable = (file: string): boolean => (statSync(file).mode & 0o111) !== 0;
const isBinary = (file: string): boolean =>
  COMPILED.test(file) || (isExecutable(file) && readFileSync(file).includes(0));
