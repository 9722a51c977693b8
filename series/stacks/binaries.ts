/** Tells the programs and libraries of a store from those of its runtime, by their paths. */

import path from 'node:path';
import { isInside } from '../../runtime/slashes.ts';
import { toProjectPath } from '../../trial/project/root.ts';
import { findSymbols } from './elf-symbols.ts';

export interface OwnBinary {
  readonly file: string;
  /** Whether gdb can name its functions. */
  readonly hasSymbols: boolean;
}

const INTERPRETER = /^(?:python|pypy|node|nodejs|deno|bun|java|ruby|perl|php|lua|luajit|dotnet|beam\.smp)[\d.]*t?$/;
/** What a script that starts a node may run on its data folder. */
const SHELL_TOOL =
  /\/bin\/(?:(?:ba|da|z)?sh|busybox|coreutils|cat|cp|dd|find|grep|ln|ls|mkdir|mv|rm|sed|sync|tee|touch)$/;
const RUNTIME_LIBRARY = new RegExp(
  '^(?:ld|lib(?:c|m|dl|rt|util|pthread|resolv|nsl|nss_\\w+|gcc_s|atomic|unwind|(?:std)?c\\+\\+(?:abi)?|std|[almt]san|ubsan' +
    '|(?:je|tc|mi)malloc|ssl|crypto?|z|ffi|uv|node|python\\d|ruby|perl))[-.](?:.*\\.)?so',
);
const STANDARD_MODULE = /\/(?:lib-dynload|gconv|jvm|Microsoft\.NETCore\.App)\//;
const INSTALLED_PACKAGE = /\/(?:site-packages|dist-packages|node_modules|gems)\//;
const SYSTEM_LIBRARY = /^(?:\/usr)?\/lib(?:64)?\//;
const SHARED_PREFIXES = ['/', '/usr', '/usr/local'];

/** A store's own program may be called "node" too. */
const isBuiltHere = (executable: string): boolean =>
  /^(?:\.\/(?:bin\/|build\/)?|.*\/target\/\w+\/)[^/]+$/.test(toProjectPath(executable));

/** `executable` is that of the process which has loaded `file`. */
export function isRuntimeBinary(file: string, executable: string): boolean {
  const isInterpreted = INTERPRETER.test(path.basename(executable)) && !isBuiltHere(executable);
  if (file === executable) return isInterpreted || SHELL_TOOL.test(file);
  if (RUNTIME_LIBRARY.test(path.basename(file)) || STANDARD_MODULE.test(file)) return true;
  // An interpreter in a folder of its own, such as a JDK, brings its libraries along.
  const prefix = path.join(executable, '../..');
  const isBundled = isInterpreted && !SHARED_PREFIXES.includes(prefix) && isInside(path.join(prefix, 'lib'), file);
  return isBundled && !INSTALLED_PACKAGE.test(file);
}

/** Every program loads libraries of the system. These count only if somebody has installed their symbols. */
export function listOwnBinaries(executable: string, libraries: Iterable<string>): OwnBinary[] {
  if (SHELL_TOOL.test(executable)) return [];
  return [executable, ...libraries]
    .filter((file) => !isRuntimeBinary(file, executable))
    .flatMap((file) => {
      const symbols = findSymbols(file);
      const isIgnored = symbols === null || (symbols !== 'all' && file !== executable && SYSTEM_LIBRARY.test(file));
      return isIgnored ? [] : { file, hasSymbols: symbols !== 'none' };
    });
}
