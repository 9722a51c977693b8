/**
 * Makes all of Ordeal's temporary folders. A folder's name says which process owns it, so that a later run can remove
 * what a killed one has left.
 */

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { readMachineName } from './process/private-network.ts';
import { processExists } from './process/process-exists.ts';

export const MEMORY_FOLDER = '/dev/shm';

const sweptParents = new Set<string>();

/** Only this user can enter the folder. The first call in a thread also removes the folders of dead processes. */
export function createTemporaryFolder(parent = tmpdir()): fs.DisposableTempDir {
  const prefix = `ordeal-${hashPidScope()}-`;
  for (const folder of [parent, tmpdir(), MEMORY_FOLDER]) {
    if (!sweptParents.has(folder)) removeOrphans(folder, prefix);
    sweptParents.add(folder);
  }
  return fs.mkdtempDisposableSync(path.resolve(parent, `${prefix}${process.pid}-`));
}

/** Machines and containers may share a folder, but cannot see each other's processes. The path of a socket is short. */
function hashPidScope(): string {
  const namespace = fs.statSync('/proc/self/ns/pid', { throwIfNoEntry: false })?.ino;
  return createHash('sha256').update(`${readMachineName()} ${namespace}`).digest('hex').slice(0, 6);
}

function removeOrphans(parent: string, prefix: string): void {
  const pattern = new RegExp(String.raw`^${prefix}(\d+)-\w{6}$`);
  for (const name of ignoreErrors(() => fs.readdirSync(parent)) ?? []) {
    const [, pid] = pattern.exec(name) ?? [];
    if (pid === undefined || processExists(Number(pid))) continue;
    const folder = path.join(parent, name);
    ignoreErrors(() => {
      // Windows has no user ids, and gives each user a temporary folder.
      if (fs.lstatSync(folder).uid === (process.getuid?.() ?? 0)) fs.rmSync(folder, { recursive: true, force: true });
    });
  }
}

/** A parent may be missing, and another run may be removing the same folder. */
function ignoreErrors<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
