/** The files that describe the machine. The supervisor adds those about processors and processes. */

import fs from 'node:fs';
import path from 'node:path';
import { type Mount, SHOWN } from './mounts.ts';

/** supervisor/files/ answers calls with the same names and numbers. */
export const USER = 'ordeal';
const USER_ID = 1000;
const HOST = 'ordeal';
const RELEASE = '5.8.0';
/** In the supervisor's folder. */
const ROOT = '.machine';

const MEMORY_MB = {
  MemTotal: 8192,
  MemFree: 4096,
  MemAvailable: 4096,
  Buffers: 0,
  Cached: 0,
  Active: 4096,
  Inactive: 0,
  SwapTotal: 0,
  SwapFree: 0,
  Shmem: 0,
  Hugepagesize: 2,
};

/** Their lines. These hide the host's files even if there are none, and the rest of /etc is the host's. */
const ETC = {
  '/etc/passwd': [
    'root:x:0:0::/root:/bin/sh',
    `${USER}:x:${USER_ID}:${USER_ID}::${SHOWN.home}:/bin/sh`,
    'nobody:x:65534:65534::/nonexistent:/bin/false',
  ],
  '/etc/group': ['root:x:0:', `${USER}:x:${USER_ID}:`, 'nogroup:x:65534:'],
  '/etc/hostname': [HOST],
  '/etc/hosts': [`127.0.0.1 localhost ${HOST}`],
  '/etc/resolv.conf': ['nameserver 127.0.0.1'],
  '/etc/nsswitch.conf': ['passwd: files', 'group: files', 'hosts: files dns', 'services: files', 'protocols: files'],
  '/etc/machine-id': ['0123456789abcdef0123456789abcdef'],
  '/etc/timezone': ['Etc/UTC'],
  '/etc/localtime': [],
  '/etc/host.conf': [],
  '/etc/gai.conf': [],
};

const KERNEL = {
  '/proc/meminfo': Object.entries(MEMORY_MB).map(([name, megabytes]) => `${name}: ${1024 * megabytes} kB`),
  '/proc/loadavg': ['0.00 0.00 0.00 1/1 1'],
  '/proc/version': [`Linux version ${RELEASE}`],
  '/proc/filesystems': ['\text4', 'nodev\tproc'],
  '/proc/sys/fs/file-max': ['1048576'],
  '/proc/sys/kernel/hostname': [HOST],
  '/proc/sys/kernel/osrelease': [RELEASE],
  '/proc/sys/kernel/random/boot_id': ['01234567-89ab-4def-8123-456789abcdef'],
  '/proc/sys/net/core/somaxconn': ['4096'],
  '/proc/sys/vm/max_map_count': ['262144'],
  '/proc/sys/vm/overcommit_memory': ['1'],
};

/** Returns the mounts that they need. /proc and /sys need none. */
export function writeMachineFiles(folder: string): Mount[] {
  const real = (shown: string): string => path.join(folder, ROOT, shown);
  for (const [shown, lines] of Object.entries({ ...ETC, ...KERNEL })) {
    fs.mkdirSync(path.dirname(real(shown)), { recursive: true });
    if (lines.length > 0) fs.writeFileSync(real(shown), `${lines.join('\n')}\n`);
  }
  // The C library would look for a missing one whenever it formats a time.
  fs.symlinkSync('/usr/share/zoneinfo/Etc/UTC', real('/etc/localtime'));
  return Object.keys(ETC).map((shown) => ({ shown, real: real(shown) }));
}
