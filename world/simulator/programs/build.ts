/**
 * Compiles the tracer, the simulator's ptrace program in C, and its vDSO at their first use on a machine. The results
 * are cached in a folder that is named after a digest of the sources.
 */

import fs from 'node:fs';
import path from 'node:path';
import { digestOfSources, ensureCacheFolder, runCompiler, WARNINGS_AS_ERRORS } from '../../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { requirePlatformFeature } from '../../../runtime/platform.ts';
import { createTemporaryFolder } from '../../../runtime/temporary-folder.ts';

export interface TracerBinaries {
  readonly tracer: string;
  readonly vdso: string;
}

/** Only these files enter the digest that names a build, and that a trial stores as the simulator's version. */
const SOURCE_EXTENSIONS = ['.c', '.h', '.lds'];
const VDSO_OPTIONS = ['-fPIC', '-shared', '-nostdlib', '-fno-stack-protector', '-fno-asynchronous-unwind-tables', '-s'];
/**
 * For `ORDEAL_SANITIZE=1`. Linked statically, because gcc's shared UBSan ignores `log_path` beside AddressSanitizer.
 */
const SANITIZER_OPTIONS = [
  ...WARNINGS_AS_ERRORS,
  '-O1',
  '-g1',
  '-fsanitize=address,undefined',
  '-fno-sanitize-recover=all',
  '-static-libasan',
  '-static-libubsan',
];

const sourceFolder = (): string => path.join(ordealDirectory(), 'world/simulator/tracer');
const binariesIn = (folder: string): TracerBinaries => ({
  // A Maelstrom node can read its parent's name in /proc, so renaming this file could change its trace.
  tracer: path.join(folder, 'ordeal-supervisor'),
  vdso: path.join(folder, 'vdso.so'),
});

/** Throws an Error that says why the tracer cannot be built on this machine. */
export function ensureTracerBuilt(): TracerBinaries {
  requirePlatformFeature('simulator');
  const sources = fs
    .readdirSync(sourceFolder(), { recursive: true, encoding: 'utf8' })
    .filter((name) => SOURCE_EXTENSIONS.includes(path.extname(name)))
    .sort()
    .map((name) => path.join(sourceFolder(), name));
  const isSanitized = process.env.ORDEAL_SANITIZE === '1';
  const folder = path.join(ensureCacheFolder('tracer'), digestOfSources(sources) + (isSanitized ? '-sanitized' : ''));
  if (!isComplete(folder)) compileTracer(sources, folder, isSanitized);
  return binariesIn(folder);
}

const isComplete = (folder: string): boolean => Object.values(binariesIn(folder)).every(fs.existsSync);

/** Builds in a folder of its own, because several trials may do so at once. */
function compileTracer(sources: readonly string[], folder: string, isSanitized: boolean): void {
  using stagingFolder = createTemporaryFolder(path.dirname(folder));
  const staged = binariesIn(stagingFolder.path);
  const final = binariesIn(folder);
  const vdso = path.join(sourceFolder(), 'time/vdso.c');
  const linkerScript = path.join(sourceFolder(), 'time/vdso.lds');
  const tracerSources = sources.filter((file) => file.endsWith('.c') && file !== vdso);
  runCompiler('the tracer', [
    '-std=gnu11',
    ...(isSanitized ? SANITIZER_OPTIONS : []),
    '-o',
    staged.tracer,
    ...tracerSources,
  ]);
  const linkerOptions = ['-T', linkerScript, '-Wl,--hash-style=both,-soname,linux-vdso.so.1,--build-id=none'];
  runCompiler('the tracer', [
    ...VDSO_OPTIONS,
    ...(isSanitized ? WARNINGS_AS_ERRORS : []),
    ...linkerOptions,
    '-o',
    staged.vdso,
    vdso,
  ]);
  fs.mkdirSync(folder, { recursive: true });
  for (const name of ['tracer', 'vdso'] as const) fs.renameSync(staged[name], final[name]);
}

let syscallMacros: string | undefined;

/** The name of a system call, from the machine's own headers. */
export function findSyscallName(number: number): string {
  try {
    syscallMacros ??= runCompiler('sys/syscall.h', ['-E', '-dM', '-include', 'sys/syscall.h', '-x', 'c', '/dev/null']);
    return new RegExp(`^#define __NR(?:3264)?_(\\w+) ${number}$`, 'm').exec(syscallMacros)?.[1] ?? `number ${number}`;
  } catch {
    return `number ${number}`;
  }
}
