/** Compiles the supervisor at its first use on a machine. */

import fs from 'node:fs';
import path from 'node:path';
import { digestOfSources, ensureCacheFolder, runCompiler, WARNINGS_AS_ERRORS } from '../../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../../runtime/compiled.ts';
import { requirePlatformFeature } from '../../../runtime/platform.ts';

export interface Built {
  readonly supervisor: string;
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
const filesIn = (folder: string): Built => ({
  supervisor: path.join(folder, 'ordeal-supervisor'),
  vdso: path.join(folder, 'vdso.so'),
});

/** Throws an Error that says why this machine cannot have it. */
export function builtSupervisor(): Built {
  requirePlatformFeature('simulator');
  const sources = fs
    .readdirSync(sourceFolder(), { recursive: true, encoding: 'utf8' })
    .filter((name) => SOURCE_EXTENSIONS.includes(path.extname(name)))
    .sort()
    .map((name) => path.join(sourceFolder(), name));
  const isSanitized = process.env.ORDEAL_SANITIZE === '1';
  const folder = path.join(
    ensureCacheFolder('supervisor'),
    digestOfSources(sources) + (isSanitized ? '-sanitized' : ''),
  );
  if (!isComplete(folder)) build(sources, folder, isSanitized);
  return filesIn(folder);
}

const isComplete = (folder: string): boolean => Object.values(filesIn(folder)).every(fs.existsSync);

/** Builds in a folder of its own, because several trials may do so at once. */
function build(sources: readonly string[], folder: string, isSanitized: boolean): void {
  const drafts = fs.mkdtempSync(`${folder}-`);
  try {
    const draft = filesIn(drafts);
    const final = filesIn(folder);
    const vdso = path.join(sourceFolder(), 'time/vdso.c');
    const layout = path.join(sourceFolder(), 'time/vdso.lds');
    const own = sources.filter((file) => file.endsWith('.c') && file !== vdso);
    runCompiler('the supervisor', [
      '-std=gnu11',
      ...(isSanitized ? SANITIZER_OPTIONS : []),
      '-o',
      draft.supervisor,
      ...own,
    ]);
    const linking = ['-T', layout, '-Wl,--hash-style=both,-soname,linux-vdso.so.1,--build-id=none'];
    runCompiler('the supervisor', [
      ...VDSO_OPTIONS,
      ...(isSanitized ? WARNINGS_AS_ERRORS : []),
      ...linking,
      '-o',
      draft.vdso,
      vdso,
    ]);
    fs.mkdirSync(folder, { recursive: true });
    for (const name of ['supervisor', 'vdso'] as const) fs.renameSync(draft[name], final[name]);
  } finally {
    fs.rmSync(drafts, { recursive: true, force: true });
  }
}

/** The name of a system call, from the machine's own headers. */
export function nameOfCall(number: number): string {
  try {
    const macros = runCompiler('sys/syscall.h', ['-E', '-dM', '-include', 'sys/syscall.h', '-x', 'c', '/dev/null']);
    return new RegExp(`^#define __NR_(\\w+) ${number}$`, 'm').exec(macros)?.[1] ?? `number ${number}`;
  } catch {
    return `number ${number}`;
  }
}
