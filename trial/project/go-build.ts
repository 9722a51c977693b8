/**
 * Guesses the `go build` commands for the configuration that `ordeal init` writes. Each builds one of the repository's
 * programs at the path from which the system under test starts it.
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { listSourceFiles } from './find-system.ts';
import { listAncestors } from './root.ts';

/** A package `main`. */
interface GoProgram {
  readonly folder: string;
  /** The folder of its go.mod. */
  readonly module: string;
  /** Likely names of its binary: those of its module and its folder. */
  readonly names: readonly string[];
}

/** `mentionedPaths` are the absolute paths that the systems mention, likeliest first. The commands run in `root`. */
export function findGoBuildCommands(root: string, repositoryRoot: string, mentionedPaths: readonly string[]): string[] {
  const programs = findGoPrograms(repositoryRoot, mentionedPaths);
  if (programs.length === 0) return [];
  const outputs = [...new Set(mentionedPaths)].filter(mayBeBuilt);
  const builds = outputs.flatMap((output) => {
    const sameName = programs.filter(({ names }) => names.includes(path.basename(output)));
    const program = sameName.find(({ folder }) => folder === path.dirname(output)) ?? sameName[0];
    return program === undefined ? [] : [formatBuildCommand(root, program, output)];
  });
  if (builds.length > 0) return builds;
  // No name matches. The folder of the output, or else the project's only program, may still tell which is meant.
  const projectPrograms = programs.filter(({ module }) => listAncestors(root).includes(module));
  const [output] = outputs;
  if (output !== undefined) {
    const inOutputFolder = programs.find(({ folder }) => folder !== root && folder === path.dirname(output));
    const program = inOutputFolder ?? (projectPrograms.length === 1 ? projectPrograms[0] : undefined);
    if (program !== undefined) return [formatBuildCommand(root, program, output)];
  }
  return existsSync(path.join(root, 'go.mod')) ? ['go build -o bin/ ./...'] : [];
}

function formatBuildCommand(root: string, { folder, module }: GoProgram, output: string): string {
  const inModule = module === root ? [] : ['-C', relativePath(root, module)];
  const source = folder === module ? '.' : `./${relativePath(module, folder)}`;
  return ['go', 'build', ...inModule, '-o', relativePath(module, output), source].map(quoteForPosixShell).join(' ');
}

/** Rules out folders, scripts, data and Cargo's output. */
function mayBeBuilt(file: string): boolean {
  if (/\/target\/(?:debug|release)\//.test(file)) return false;
  if (!existsSync(file)) return ['', '.bin', '.out'].includes(path.extname(file));
  const stats = statSync(file);
  // An existing file must be executable, and binary: a NUL byte near its start tells it from a script.
  return stats.isFile() && (stats.mode & 0o111) !== 0 && readFileSync(file).subarray(0, 100).includes(0);
}

/** A source file that a system mentions is started with `go run`, so it is not what has to be built. */
function findGoPrograms(repositoryRoot: string, mentionedPaths: readonly string[]): GoProgram[] {
  const files = listSourceFiles(repositoryRoot);
  const modules = files.filter((file) => path.basename(file) === 'go.mod').map((file) => path.dirname(file));
  const folders = new Set(
    files
      .filter((file) => isMain(file) && !isStarterClient(file) && !mentionedPaths.includes(file))
      .map((file) => path.dirname(file)),
  );
  return [...folders].flatMap((folder) => {
    const module = listAncestors(folder).find((candidate) => modules.includes(candidate));
    if (module === undefined) return [];
    const [, name = ''] = /^module\s+"?([^\s"]+)/m.exec(readFileSync(path.join(module, 'go.mod'), 'utf8')) ?? [];
    const names = folder === module ? [name.replace(/\/v\d+$/, ''), folder] : [folder];
    return [{ folder, module, names: names.map((candidate) => path.basename(candidate)) }];
  });
}

const isStarterClient = (file: string): boolean => /^\/\/ A client for Ordeal\./m.test(readFileSync(file, 'utf8'));

function isMain(file: string): boolean {
  if (!file.endsWith('.go') || /_test\.go$|\/testdata\//.test(file)) return false;
  const text = readFileSync(file, 'utf8');
  return /^package main\b/m.test(text) && !/^\/\/go:build ignore/m.test(text);
}
