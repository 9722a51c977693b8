/** Mounts and unmounts through fusermount3, which needs no root. */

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
const program = (name: string): string => (fs.existsSync(`/usr/bin/${name}`) ? `/usr/bin/${name}` : name);

/** The command that mounts `directory` and then becomes `server`. */
export function mountCommand(directory: string, server: readonly string[]): [file: string, arguments: string[]] {
  // Servers that root starts often switch to another user.
  const options = `default_permissions,noatime,fsname=ordeal${process.getuid?.() === 0 ? ',allow_other' : ''}`;
  return [program('python3'), ['-ISc', RECEIVE_DEVICE, program('fusermount3'), options, directory, ...server]];
}

export function unmount(directory: string): void {
  spawnSync(program('fusermount3'), ['-uz', '--', directory], { stdio: 'ignore', timeout: TIMEOUT_MS });
}

/**
 * Says where the nodes' folders will be, to child processes too. AppArmor and fusermount3 allow mounts only in some
 * places.
 */
export function mountIn(store: string): void {
  process.env.ORDEAL_MOUNT_PLACE = path.resolve(store);
}

const refusals = new Map<string, string | null>();

/** Why this user cannot mount in the store, and what to do about it; null if a real mount has worked. */
export function refusalOfMount(): string | null {
  const store = process.env.ORDEAL_MOUNT_PLACE ?? tmpdir();
  if (!refusals.has(store)) refusals.set(store, whyPlatformLacks('fuse') ?? missingPart() ?? refusalIn(store));
  return refusals.get(store) ?? null;
}

function missingPart(): string | null {
  if (endianness() !== 'LE') return 'it needs a little-endian processor';
  for (const [name, debianPackage] of Object.entries({ fusermount3: 'fuse3', python3: 'python3' }))
    if (spawnSync(program(name), ['--version']).error !== undefined)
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

function refusalIn(store: string): string | null {
  const place = nearestFolder(store);
  const failure = tryMount(place);
  if (failure === null) return null;
  if (place !== tmpdir() && tryMount(tmpdir()) === null)
    return `a FUSE mount failed in ${place} (${failure}), but works in ${tmpdir()}: use --store with a folder there or in your home`;
  return `a FUSE mount failed (${failure}); a container needs --cap-add SYS_ADMIN`;
}

/** The store may not exist yet. */
function nearestFolder(place: string): string {
  return fs.existsSync(place) ? place : nearestFolder(path.dirname(place));
}

/** Returns the error, or null. */
function tryMount(place: string): string | null {
  let directory: string;
  try {
    directory = fs.mkdtempSync(path.join(place, '.ordeal-mount-'));
  } catch (error) {
    return (error as Error).message;
  }
  const tried = spawnSync(...mountCommand(directory, ['/bin/sh', '-c', ':']), {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
  });
  unmount(directory);
  fs.rmdirSync(directory);
  return tried.status === 0 ? null : (tried.error?.message ?? tried.stderr.trim());
}
