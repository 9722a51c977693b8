/**
 * Python, Ruby, Perl and C hold back their standard output unless it is a terminal. Their lines would get a later time,
 * or be lost in a kill. These variables make them write each line at once.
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
export function unbuffered(own: Environment = {}): Environment {
  // Perl's option needs a module or a version, after which it takes any code.
  additions ??= { PERL5OPT: '-M5;$|=1', ...ifPossible(forRuby), ...ifPossible(forC) };
  const extended = Object.entries(additions)
    .filter(([name]) => !(name in own) || own[name])
    .map(([name, added]) => [name, `${own[name] ?? process.env[name] ?? ''} ${added}`.trim()]);
  return { PYTHONUNBUFFERED: '1', ...own, ...Object.fromEntries(extended) };
}

/** A trial can do without, for example on a machine that has no compiler. */
function ifPossible(make: () => Environment): Environment {
  try {
    return make();
  } catch {
    return {};
  }
}

function forRuby(): Environment {
  if (IS_WINDOWS) return {};
  return { RUBYOPT: `-r${cachedFile('sync.rb', (file) => fs.writeFileSync(file, '$stdout.sync = true\n'))}` };
}

function forC(): Environment {
  if (process.platform !== 'linux') return {};
  const source = path.join(ordealDirectory(), 'world/processes/supervisor/line-buffer.c');
  const library = cachedFile(`line-buffer-${digestOfSources([source])}.so`, (file) => {
    // Unlike the library of stdbuf, it is linked to no C library, so a program that brings its own can load it.
    runCompiler('line-buffer.c', ['-shared', '-fPIC', '-nostdlib', '-o', file, source]);
    const { status, stderr } = spawnSync('/bin/sh', ['-c', ':'], { env: { LD_PRELOAD: file } });
    if (status !== 0 || stderr.length > 0) throw new Error(`${file} cannot be loaded`);
  });
  return { LD_PRELOAD: library, ASAN_OPTIONS: ASAN_ALLOWS_PRELOAD };
}

/** Writes a draft first, because several trials may do so at once. */
function cachedFile(name: string, write: (file: string) => void): string {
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
