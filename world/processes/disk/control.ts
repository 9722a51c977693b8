/**
 * The messages between the trial (mounted-disk.ts) and a disk process (disk-main.ts), which serves one node's directory
 * over FUSE. They are lines of JSON. The process replies once when the mount is ready, and once to each command.
 */

import type { PowerCutLoss } from '../../disk/loss.ts';
import type { DiskCounts, FileSystemFault, TearSeed } from '../../world.ts';

/** An ioctl on the mount's root that stands for sync and syncfs: _IO('O', 1). A node's reaper sends it. */
export const SYNC_ALL_IOCTL = 0x4f01;

export type DiskCommand =
  /** Sets or clears the injected disk fault. */
  | { readonly order: 'trouble'; readonly trouble: FileSystemFault }
  /** Holds back syncs for this long. 'release' completes those that are waiting. */
  | { readonly order: 'stall'; readonly ms: number }
  | { readonly order: 'release' }
  | { readonly order: 'sync' }
  /** The node is about to start. */
  | { readonly order: 'start' }
  /**
   * Cuts the power. `tearSeed` selects unsynced data that survives; with null, none does. This command and 'unmount'
   * end the process and leave a plain folder.
   */
  | { readonly order: 'cut'; readonly tearSeed: TearSeed }
  | { readonly order: 'unmount' };

export interface DiskReply {
  /** Since the mount began. */
  readonly counts: DiskCounts;
  readonly loss?: PowerCutLoss;
}

export type DiskMessage = DiskReply | { readonly unsupported: string };

/**
 * Where a node's files really are while its directory is mounted. `root` holds the other two: `plainFolder` is the
 * directory just before and after the mount, and `pool` has the files' contents in between.
 */
export function backingPathsOf(directory: string): Record<'root' | 'plainFolder' | 'pool', string> {
  const root = `${directory}.disk`;
  return { root, plainFolder: `${root}/folder`, pool: `${root}/pool` };
}
