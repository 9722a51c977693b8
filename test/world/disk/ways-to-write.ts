import { fileURLToPath } from 'node:url';

export const WRITE_SCRIPT = fileURLToPath(new URL('ways-to-write.py', import.meta.url));
export const [OLD, NEW, ZEROS] = ['O', 'N', '\0'].map((byte) => byte.repeat(4096)) as [string, string, string];

/**
 * What the file holds after each case and a power cut. ext4 also keeps the data of sync_file_range. A mount
 * sees syncfs only under a node's reaper.
 */
const CASES = [
  [NEW, 'fsync fdatasync fsync_other_descriptor O_SYNC O_DSYNC RWF_DSYNC O_DIRECT O_DIRECT_O_DSYNC'],
  [NEW, 'mmap_msync mmap_fsync new_fsync new_fsync_dirsync copy_file_range hard_link_read'],
  [NEW, 'fsync_rename_dirsync rename_dirsync rename_across'],
  [OLD, 'write_close mmap fsync_rename unlink unlinked_open locks unix_socket syncfs sync_file_range'],
  [NEW, 'O_DIRECT_append_fdatasync O_DIRECT_append_dirsync rewrite_close_other_fsync rename_append_fdatasync'],
  [OLD, 'rewrite_close unlink_overwrite_fdatasync'],
  ['', 'new_dirsync truncate_fsync O_DIRECT_append rewrite_other_fsync'],
  [OLD + NEW, 'O_DSYNC_other_page O_SYNC_other_page O_DIRECT_O_DSYNC_other_page'],
  [NEW + NEW, 'O_DSYNC_then_fsync O_DSYNC_after_direct_append'],
  [NEW, 'O_DSYNC_same_page O_SYNC_header'],
  [NEW + ZEROS, 'fallocate_fdatasync'],
  [ZEROS, 'punch_fsync O_DIRECT_hole O_DIRECT_preallocated'],
] as const;

export const DURABLE_CONTENT_BY_CASE = CASES.flatMap(([left, names]) =>
  names.split(' ').map((name) => [name, left] as const),
);
