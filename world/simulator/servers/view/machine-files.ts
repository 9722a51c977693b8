/**
 * Writes the fixed files in /etc and /proc that simulated servers see in place of the host's, so that a run does not
 * depend on the host. The tracer adds those about CPUs, processes and a machine's own boot.
 */

import fs from 'node:fs';
import path from 'node:path';
import { listHostEntries, NSSWITCH_HOSTS } from '../../../hosts.ts';
import type { NodeId } from '../../../world.ts';
import {
  BACKLOG_MAX,
  FREE_MEMORY_BYTES,
  HOST_NAME,
  KERNEL_RELEASE,
  MACHINE_FOLDER,
  TOTAL_MEMORY_BYTES,
  USER_ID,
} from '../../protocol/constants.ts';
import { VIRTUAL_PATHS, type VirtualMount } from './mounts.ts';

export const USER = 'ordeal';

const MB = 2 ** 20;
const MEMORY_MB = {
  MemTotal: TOTAL_MEMORY_BYTES / MB,
  MemFree: FREE_MEMORY_BYTES / MB,
  MemAvailable: FREE_MEMORY_BYTES / MB,
  Buffers: 0,
  Cached: 0,
  Active: (TOTAL_MEMORY_BYTES - FREE_MEMORY_BYTES) / MB,
  Inactive: 0,
  SwapTotal: 0,
  SwapFree: 0,
  Shmem: 0,
  Hugepagesize: 2,
};

const listNameServices = (hosts: string): string[] => [
  'passwd: files',
  'group: files',
  hosts,
  'services: files',
  'protocols: files',
];

/** The lines of each file. An empty list hides the host's file without writing one. The rest of /etc is the host's. */
const ETC_FILES = {
  '/etc/passwd': [
    'root:x:0:0::/root:/bin/sh',
    `${USER}:x:${USER_ID}:${USER_ID}::${VIRTUAL_PATHS.home}:/bin/sh`,
    'nobody:x:65534:65534::/nonexistent:/bin/false',
  ],
  '/etc/group': ['root:x:0:', `${USER}:x:${USER_ID}:`, 'nogroup:x:65534:'],
  '/etc/hostname': [HOST_NAME],
  '/etc/hosts': [`127.0.0.1 localhost ${HOST_NAME}`],
  '/etc/resolv.conf': ['nameserver 127.0.0.1'],
  '/etc/nsswitch.conf': listNameServices('hosts: files dns'),
  '/etc/machine-id': ['0123456789abcdef0123456789abcdef'],
  '/etc/timezone': ['Etc/UTC'],
  '/etc/localtime': [],
  '/etc/host.conf': [],
  '/etc/gai.conf': [],
};

const PROC_FILES = {
  '/proc/meminfo': Object.entries(MEMORY_MB).map(([name, megabytes]) => `${name}: ${1024 * megabytes} kB`),
  '/proc/loadavg': ['0.00 0.00 0.00 1/1 1'],
  '/proc/version': [`Linux version ${KERNEL_RELEASE}`],
  '/proc/filesystems': ['\text4', 'nodev\tproc'],
  '/proc/sys/fs/file-max': ['1048576'],
  '/proc/sys/kernel/hostname': [HOST_NAME],
  '/proc/sys/kernel/osrelease': [KERNEL_RELEASE],
  '/proc/sys/kernel/random/boot_id': ['01234567-89ab-4def-8123-456789abcdef'],
  '/proc/sys/net/core/somaxconn': [String(BACKLOG_MAX)],
  '/proc/sys/vm/max_map_count': ['262144'],
  '/proc/sys/vm/overcommit_memory': ['1'],
};

/**
 * Returns the mounts for the files in /etc. The tracer mounts /proc and /sys itself. `hosts` are the nodes, if each is
 * a host of its own.
 */
export function writeMachineFiles(folder: string, hosts?: readonly NodeId[]): VirtualMount[] {
  const toRealPath = (virtual: string): string => path.join(folder, MACHINE_FOLDER, virtual);
  const hostFiles = hosts && {
    '/etc/hosts': listHostEntries(hosts),
    '/etc/hostname': [],
    '/etc/nsswitch.conf': listNameServices(NSSWITCH_HOSTS),
  };
  for (const [virtual, lines] of Object.entries({ ...ETC_FILES, ...PROC_FILES, ...hostFiles })) {
    fs.mkdirSync(path.dirname(toRealPath(virtual)), { recursive: true });
    if (lines.length > 0) fs.writeFileSync(toRealPath(virtual), `${lines.join('\n')}\n`);
  }
  // The C library would look for a missing one whenever it formats a time.
  fs.symlinkSync('/usr/share/zoneinfo/Etc/UTC', toRealPath('/etc/localtime'));
  // The tracer shows each host its own name there.
  if (hosts !== undefined) fs.symlinkSync('/proc/sys/kernel/hostname', toRealPath('/etc/hostname'));
  return Object.keys(ETC_FILES).map((virtual) => ({ virtual, real: toRealPath(virtual) }));
}
