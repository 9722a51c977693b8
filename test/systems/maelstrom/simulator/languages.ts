/** One correct Maelstrom node for each runtime, since each has its own way to wait, tell the time and draw numbers. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import type { Program } from '../../../needs.ts';
import { writeRaft } from './mistakes.ts';

export interface Language<Need = Program> {
  readonly name: string;
  readonly needs: readonly Need[];
  readonly workload: 'lin-kv' | 'broadcast';
  /** Builds into an existing folder if needed, and returns the command line for --node, with absolute paths. */
  build(folder: string): string;
}

export const LANGUAGES: readonly Language[] = [
  { name: 'python-threads', needs: ['python3'], workload: 'lin-kv', build: (folder) => writeRaft('python', folder) },
  { name: 'python-asyncio', needs: ['python3'], workload: 'broadcast', build: () => source('gossip-asyncio.py') },
  { name: 'go', needs: ['go'], workload: 'lin-kv', build: (folder) => writeRaft('go', folder) },
  { name: 'node', needs: [], workload: 'broadcast', build: () => source('gossip.mjs') },
  { name: 'ruby', needs: ['ruby'], workload: 'broadcast', build: () => source('gossip.rb') },
  { name: 'java', needs: ['javac'], workload: 'broadcast', build: buildJava },
  { name: 'c', needs: ['cc'], workload: 'broadcast', build: (folder) => compile('cc', 'gossip.c', folder) },
  { name: 'c++', needs: ['c++'], workload: 'broadcast', build: (folder) => compile('c++', 'gossip.cpp', folder) },
];

const GOSSIP = quoteForPosixShell(source('gossip.mjs'));

/**
 * Only bench/world/simulated-programs.ts runs these. Debian has neither Deno nor Bun, and tokio takes long to compile.
 */
export const OTHER_LANGUAGES: readonly Language<string>[] = [
  { name: 'tokio', needs: ['cargo'], workload: 'broadcast', build: buildTokio },
  { name: 'deno', needs: ['deno'], workload: 'broadcast', build: () => `deno run ${GOSSIP}` },
  { name: 'bun', needs: ['bun'], workload: 'broadcast', build: () => `bun ${GOSSIP}` },
];

function source(name: string): string {
  return fileURLToPath(new URL(`./nodes/${name}`, import.meta.url));
}

/** Makes a jar because the command line for --node must name a file, and a class path is a folder. */
function buildJava(folder: string): string {
  const classes = resolve(folder, 'classes');
  const jar = resolve(folder, 'gossip.jar');
  execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', '-d', classes, source('Gossip.java')]);
  execFileSync('jar', ['--create', '--file', jar, '--main-class', 'Gossip', '-C', classes, '.']);
  return `java -jar ${quoteForPosixShell(jar)}`;
}

function compile(compiler: Program, file: string, folder: string): string {
  const program = resolve(folder, file.replace('.', '-'));
  execFileSync(compiler, ['-O2', '-Wall', '-Wextra', '-Werror', '-pthread', '-o', program, source(file)]);
  return program;
}

function buildTokio(folder: string): string {
  const manifest = `
    package = { name = "gossip", version = "0.0.0", edition = "2021" }
    bin = [{ name = "gossip", path = ${JSON.stringify(source('gossip.rs'))} }]
    dependencies.serde_json = "1"
    dependencies.tokio = { version = "1", features = ["macros", "rt-multi-thread", "sync", "time"] }`;
  writeFileSync(resolve(folder, 'Cargo.toml'), manifest);
  execFileSync('cargo', ['build', '--quiet', '--target-dir', 'target'], { cwd: folder });
  return resolve(folder, 'target/debug/gossip');
}
