/**
 * What the trial and a disk process say to each other. The process replies once when it serves, and once to each order.
 */

import type { PowerCutLoss } from '../../disk/loss.ts';
import type { DiskCounts, FileSystemFault } from '../../world.ts';

export type DiskOrder =
  | { readonly order: 'trouble'; readonly trouble: FileSystemFault }
  | { readonly order: 'stall'; readonly ms: number }
  | { readonly order: 'release' }
  | { readonly order: 'sync' }
  /** The last two orders end the process and leave a plain folder. */
  | { readonly order: 'cut'; readonly tearSeed: number | null }
  | { readonly order: 'unmount' };

export interface DiskReply {
  /** Since the mount began. */
  readonly counts: DiskCounts;
  readonly loss?: PowerCutLoss;
}

export type DiskMessage = DiskReply | { readonly unsupported: string };

/** Where a node's files really are while its directory is mounted. */
export function backingOf(directory: string): Record<'home' | 'folder' | 'pool', string> {
  const home = `${directory}.disk`;
  return { home, folder: `${home}/folder`, pool: `${home}/pool` };
}
