/**
 * Runs the C compiler and provides the cache folder for Ordeal's C files, which are compiled at their first use on a
 * machine.
 */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const COMPILE_TIMEOUT_MS = 120_000;
const INSTALL_HINT =
  'on Debian and Ubuntu: apt-get install gcc libc6-dev; on Alpine: apk add gcc musl-dev linux-headers';

/** Only the tests compile with these. A warning of a newer compiler must not take a feature from a user. */
export const WARNINGS_AS_ERRORS = ['-Wall', '-Wextra', '-Werror'];

/** For ASAN_OPTIONS. AddressSanitizer otherwise refuses to run behind a preloaded library. */
export const ASAN_ALLOWS_PRELOAD = 'verify_asan_link_order=0';

/** TMPDIR, unless LD_PRELOAD would split or expand its path, which cannot be quoted there. */
export function cacheParent(): string {
  const folder = path.resolve(tmpdir());
  return /[\s:$]/.test(folder) ? '/tmp' : folder;
}

/**
 * Creates a folder that only this user can change. It is not in the home folder, because a server that switches to
 * another user must still be able to load a library from it.
 */
export function ensureCacheFolder(name: string): string {
  const folder = path.join(cacheParent(), `ordeal-${name}-${process.getuid?.()}`);
  fs.mkdirSync(folder, { recursive: true, mode: 0o755 });
  const { uid, mode } = fs.lstatSync(folder);
  // 0o022 is write permission for the group and for others.
  if (uid !== process.getuid?.() || (mode & 0o022) !== 0)
    throw new Error(`another user can change ${folder}: remove it, or set TMPDIR`);
  fs.chmodSync(folder, 0o755);
  return folder;
}

/** The cache key for what is compiled from these files on this architecture. */
export function digestOfSources(files: readonly string[]): string {
  const hash = createHash('sha256').update(process.arch);
  for (const file of files) hash.update(fs.readFileSync(file));
  return hash.digest('hex').slice(0, 16);
}

/** Returns what the compiler printed. Throws an Error that says why `what` could not be compiled. */
export function runCompiler(what: string, args: readonly string[]): string {
  const { status, error, stdout, stderr } = spawnSync('cc', ['-O2', ...args], {
    encoding: 'utf8',
    timeout: COMPILE_TIMEOUT_MS,
    // Without a PATH, the compiler does not find its own parts.
    env: { PATH: '/usr/bin:/bin', ...process.env, LC_ALL: 'C' },
  });
  if (status === 0) return stdout;
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT')
    throw new Error(`it needs the C compiler cc; ${INSTALL_HINT}`);
  const reason = error?.message ?? /error: .*/.exec(stderr)?.[0] ?? stderr.trim();
  throw new Error(`cc could not compile ${what} (${reason}); if headers are missing, ${INSTALL_HINT}`);
}
