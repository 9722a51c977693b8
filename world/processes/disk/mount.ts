/**
 * Mounts and unmounts a node's FUSE directory through fusermount3, which needs no root, and checks whether this machine
 * allows it.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { endianness, tmpdir } from 'node:os';
import path from 'node:path';
import { whyPlatformLacks } from '../../../runtime/platform.ts';

const TIMEOUT_MS = 20_000;

/**
 * fusermount3 hands the device over through a socket, which Node.js cannot receive. The device becomes the command's
 * last argument.
 */
const RECEIVE_DEVICE = `
import os, socket, sys
fusermount, options, directory, *command = sys.argv[1:]
ours, theirs = socket.socketpair()
theirs.set_inheritable(True)
environment = {**os.environ, '_FUSE_COMMFD': str(theirs.fileno())}
if os.spawnvpe(os.P_WAIT, fusermount, [fusermount, '-o', options, '--', directory], environment): sys.exit(1)
theirs.close()
device = int.from_bytes(ours.recvmsg(1, socket.CMSG_LEN(4))[1][0][2], sys.byteorder)
os.set_inheritable(device, True)
os.execvp(command[0], command + [str(device)])`;

/** Prefers the distribution's program: a copy of fusermount3 earlier on PATH may lack the setuid bit. */
const resolveProgram = (name: string): string => (fs.existsSync(`/usr/bin/${name}`) ? `/usr/bin/${name}` : name);

/** The command that mounts `directory` and then becomes `server`. */
export function buildMountCommand(directory: string, server: readonly string[]): [file: string, arguments: string[]] {
  // Servers that root starts often switch to another user.
  const options = `default_permissions,noatime,fsname=ordeal${process.getuid?.() === 0 ? ',allow_other' : ''}`;
  return [
    resolveProgram('python3'),
    ['-ISc', RECEIVE_DEVICE, resolveProgram('fusermount3'), options, directory, ...server],
  ];
}

export function unmount(directory: string): void {
  spawnSync(resolveProgram('fusermount3'), ['-uz', '--', directory], { stdio: 'ignore', timeout: TIMEOUT_MS });
}

/**
 * Says where the nodes' folders will be, to child processes too. AppArmor and fusermount3 allow mounts only in some
 * places.
 */
export function setMountRoot(mountRoot: string): void {
  process.env.ORDEAL_MOUNT_PLACE = path.resolve(mountRoot);
}

const reasonsByRoot = new Map<string, string | null>();

/** Why this user cannot mount under the mount root, and what to do about it; null if a real mount has worked. */
export function whyCannotMount(): string | null {
  const mountRoot = process.env.ORDEAL_MOUNT_PLACE ?? tmpdir();
  if (!reasonsByRoot.has(mountRoot))
    reasonsByRoot.set(mountRoot, whyPlatformLacks('fuse') ?? findMissingPrerequisite() ?? whyMountFailsIn(mountRoot));
  return reasonsByRoot.get(mountRoot) ?? null;
}

function findMissingPrerequisite(): string | null {
  if (endianness() !== 'LE') return 'it needs a little-endian processor';
  for (const [name, debianPackage] of Object.entries({ fusermount3: 'fuse3', python3: 'python3' }))
    if (spawnSync(resolveProgram(name), ['--version']).error !== undefined)
      return `it needs ${name}; on Debian and Ubuntu: apt-get install ${debianPackage}`;
  if (!fs.existsSync('/dev/fuse'))
    return 'it needs /dev/fuse: run modprobe fuse, or start the container with --device /dev/fuse --cap-add SYS_ADMIN';
  try {
    fs.accessSync('/dev/fuse', fs.constants.R_OK | fs.constants.W_OK);
    return null;
  } catch {
    return 'this user may not open /dev/fuse; an administrator can allow it: chmod 666 /dev/fuse';
  }
}

function whyMountFailsIn(mountRoot: string): string | null {
  const folder = findExistingAncestor(mountRoot);
  const failure = tryMount(folder);
  if (failure === null) return null;
  if (folder !== tmpdir() && tryMount(tmpdir()) === null)
    return `a FUSE mount failed in ${folder} (${failure}), but works in ${tmpdir()}: use --store with a folder there or in your home`;
  return `a FUSE mount failed (${failure}); a container needs --cap-add SYS_ADMIN`;
}

/** The mount root may not exist yet. */
function findExistingAncestor(folder: string): string {
  return fs.existsSync(folder) ? folder : findExistingAncestor(path.dirname(folder));
}

/** Returns the error, or null. */
function tryMount(folder: string): string | null {
  let directory: string;
  try {
    directory = fs.mkdtempSync(path.join(folder, '.ordeal-mount-'));
  } catch (error) {
    return (error as Error).message;
  }
  const result = spawnSync(...buildMountCommand(directory, ['/bin/sh', '-c', ':']), {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
  });
  unmount(directory);
  fs.rmdirSync(directory);
  return result.status === 0 ? null : (result.error?.message ?? result.stderr.trim());
}
