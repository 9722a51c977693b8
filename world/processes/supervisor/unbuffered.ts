/**
 * Builds the environment variables that make a node's program write each line of its standard output at once. Python,
 * Ruby, Perl and C buffer it unless it is a terminal, so their log lines would get a later time, or be lost in a kill.
 */

import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { ASAN_ALLOWS_PRELOAD, digestOfSources, ensureCacheFolder, runCompiler } from '../../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { IS_WINDOWS } from '../../../runtime/platform.ts';

type Environment = { readonly [name: string]: string | undefined };

let additions: Environment | undefined;

/** A program's own variables, extended. One that it sets to "" or removes is left alone. */
export function buildUnbufferedEnv(programEnv: Environment = {}): Environment {
  // Perl's -M needs a module or a version (5), after which it takes any code. `$|=1` turns on autoflush.
  additions ??= { PERL5OPT: '-M5;$|=1', ...buildOrEmpty(buildRubyEnv), ...buildOrEmpty(buildLibcEnv) };
  const extended = Object.entries(additions)
    .filter(([name]) => !(name in programEnv) || programEnv[name])
    .map(([name, added]) => [name, `${programEnv[name] ?? process.env[name] ?? ''} ${added}`.trim()]);
  return { PYTHONUNBUFFERED: '1', ...programEnv, ...Object.fromEntries(extended) };
}

/** Ignores errors, such as a missing compiler, because a trial also works with buffered output. */
function buildOrEmpty(build: () => Environment): Environment {
  try {
    return build();
  } catch {
    return {};
  }
}

function buildRubyEnv(): Environment {
  if (IS_WINDOWS) return {};
  return { RUBYOPT: `-r${ensureCachedFile('sync.rb', (file) => fs.writeFileSync(file, '$stdout.sync = true\n'))}` };
}

function buildLibcEnv(): Environment {
  if (process.platform !== 'linux') return {};
  const source = path.join(ordealDirectory(), 'world/processes/supervisor/line-buffer.c');
  const library = ensureCachedFile(`line-buffer-${digestOfSources([source])}.so`, (file) => {
    // Unlike the library of stdbuf, it is linked to no C library, so a program that brings its own can load it.
    runCompiler('line-buffer.c', ['-shared', '-fPIC', '-nostdlib', '-o', file, source]);
    const { status, stderr } = spawnSync('/bin/sh', ['-c', ':'], { env: { LD_PRELOAD: file } });
    if (status !== 0 || stderr.length > 0) throw new Error(`${file} cannot be loaded`);
  });
  return { LD_PRELOAD: library, ASAN_OPTIONS: ASAN_ALLOWS_PRELOAD };
}

/** Writes a draft first, because several trials may do so at once. */
function ensureCachedFile(name: string, write: (file: string) => void): string {
  const file = path.join(ensureCacheFolder('output'), name);
  if (fs.existsSync(file)) return file;
  const draft = `${file}-${randomUUID()}`;
  try {
    write(draft);
    fs.chmodSync(draft, 0o755);
    fs.renameSync(draft, file);
    return file;
  } finally {
    fs.rmSync(draft, { force: true });
  }
}
