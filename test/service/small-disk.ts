/** A real file system that a test can fill: a tmpfs in a mount namespace of its own. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, statfsSync } from 'node:fs';

export async function mountSmallDisk(folder: string, megabytes: number) {
  const script = `mount -t tmpfs -o size=${megabytes}m tmpfs "$0" && echo && exec cat`;
  const holder = spawn('unshare', ['-rm', 'sh', '-c', script, folder]);
  await once(holder.stdout, 'data');
  const fromOutside = `/proc/${holder.pid}/root${folder}`;
  return {
    /** The start of a command line whose program sees the disk. */
    through: ['nsenter', `--target=${holder.pid}`, '--user', '--mount', '--preserve-credentials', '--wd'],
    fromOutside,
    fill: () => spawnSync('dd', ['if=/dev/zero', `of=${fromOutside}/filler`, 'bs=64k', 'oflag=append', 'conv=notrunc']),
    free: () => rmSync(`${fromOutside}/filler`, { force: true }),
    measureFreeBytes(): number {
      const { bavail, bsize } = statfsSync(fromOutside);
      return bavail * bsize;
    },
    unmount: () => void holder.stdin.end(),
  };
}
