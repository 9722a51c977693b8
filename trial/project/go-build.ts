/** The commands that build a repository's Go programs at the paths where the project's systems start them. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { sourceFiles } from './find-system.ts';
import { foldersUp } from './root.ts';

/** A package `main`. */
interface GoProgram {
  readonly folder: string;
  /** The folder of its go.mod. */
  readonly module: string;
  /** What Go and its authors call it. */
  readonly names: readonly string[];
}

/** `named` holds the absolute paths that the systems mention, the likeliest program first. Commands run in `root`. */
export function goBuilds(root: string, top: string, named: readonly string[]): string[] {
  const programs = programsIn(top);
  if (programs.length === 0) return [];
  const outputs = [...new Set(named)].filter(mayBeBuilt);
  const builds = outputs.flatMap((output) => {
    const namesakes = programs.filter(({ names }) => names.includes(path.basename(output)));
    const program = namesakes.find(({ folder }) => folder === path.dirname(output)) ?? namesakes[0];
    return program === undefined ? [] : [build(root, program, output)];
  });
  if (builds.length > 0) return builds;
  // No name matches. The folder of the output, or else the project's only program, may still tell which is meant.
  const own = programs.filter(({ module }) => foldersUp(root).includes(module));
  const [output] = outputs;
  if (output !== undefined) {
    const beside = programs.find(({ folder }) => folder !== root && folder === path.dirname(output));
    const program = beside ?? (own.length === 1 ? own[0] : undefined);
    if (program !== undefined) return [build(root, program, output)];
  }
  return existsSync(path.join(root, 'go.mod')) ? ['go build -o bin/ ./...'] : [];
}

function build(root: string, { folder, module }: GoProgram, output: string): string {
  const inModule = module === root ? [] : ['-C', relativePath(root, module)];
  const source = folder === module ? '.' : `./${relativePath(module, folder)}`;
  return ['go', 'build', ...inModule, '-o', relativePath(module, output), source].map(quoteForPosixShell).join(' ');
}

/** Rules out folders, scripts, data and Cargo's output. */
function mayBeBuilt(file: string): boolean {
  if (/\/target\/(?:debug|release)\//.test(file)) return false;
  if (!existsSync(file)) return ['', '.bin', '.out'].includes(path.extname(file));
  const stats = statSync(file);
  return stats.isFile() && (stats.mode & 0o111) !== 0 && readFileSync(file).subarray(0, 100).includes(0);
}

function programsIn(top: string): GoProgram[] {
  const files = sourceFiles(top);
  const modules = files.filter((file) => path.basename(file) === 'go.mod').map((file) => path.dirname(file));
  const folders = new Set(files.filter(isMain).map((file) => path.dirname(file)));
  return [...folders].flatMap((folder) => {
    const module = foldersUp(folder).find((one) => modules.includes(one));
    if (module === undefined) return [];
    const [, name = ''] = /^module\s+"?([^\s"]+)/m.exec(readFileSync(path.join(module, 'go.mod'), 'utf8')) ?? [];
    const names = folder === module ? [name.replace(/\/v\d+$/, ''), folder] : [folder];
    return [{ folder, module, names: names.map((one) => path.basename(one)) }];
  });
}

function isMain(file: string): boolean {
  if (!file.endsWith('.go') || /_test\.go$|\/testdata\//.test(file)) return false;
  const text = readFileSync(file, 'utf8');
  return /^package main\b/m.test(text) && !/^\/\/go:build ignore/m.test(text);
}
