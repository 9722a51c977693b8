/** Lets a test meet what Ordeal's watch on connections does to an ordinary user's nodes, even if it runs as root. */

import { chmodSync, chownSync, copyFileSync, rmSync, symlinkSync } from 'node:fs';

const IS_ROOT = process.getuid?.() === 0;
const NOBODY = 65534;

/** A prefix for commands. With CAP_SYS_ADMIN, a seccomp filter would take no privileges away. */
export const AS_ORDINARY_USER = IS_ROOT ? ['setpriv', '--bounding-set=-sys_admin,-sys_ptrace', '--inh-caps=-all'] : [];

/** The program belongs to another user, and does nothing if it gets `--help`. */
export function createSetuidProgram(file: string): void {
  rmSync(file, { force: true });
  // Only root can give a file away. Others take a setuid program of the system.
  if (IS_ROOT) {
    copyFileSync('/usr/bin/id', file);
    chownSync(file, NOBODY, NOBODY);
    chmodSync(file, 0o4755);
  } else symlinkSync('/usr/bin/passwd', file);
}
