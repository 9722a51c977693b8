/** The data that the disk model shares with those who feed it: the FUSE server and the simulator. */

import type { Blocks } from './blocks.ts';

export const TYPE = { mask: 0o170000, directory: 0o040000, file: 0o100000, symlink: 0o120000 } as const;

export interface Ownership {
  mode: number;
  uid: number;
  gid: number;
}

/** Names and link targets are bytes, kept as Latin-1 text because they need not be valid UTF-8. */
export interface Inode extends Ownership {
  readonly id: number;
  size: number;
  links: number;
  modifiedAtMs: number;
  syncedAtMs: number | null;
  /** How often a sync was called for, even if it failed or still waits. */
  syncs: number;
  readonly blocks: Blocks;
  /** The kernel's references. They keep an open file alive after it is deleted. */
  references: number;
  /** Empty unless this is a directory. */
  readonly entries: Map<string, Inode>;
  /** Empty unless this is a symbolic link. */
  target: string;
}

export const is = (type: keyof typeof TYPE, { mode }: Ownership): boolean => (mode & TYPE.mask) === TYPE[type];

/** Holds the current bytes of each file, by inode number. */
export interface Contents {
  read(id: number, at: number, length: number): Uint8Array;
  /** An offset between `at` and `end`, from which the range holds only zeros. */
  endOfData(id: number, at: number, end: number): number;
  write(id: number, at: number, bytes: Uint8Array): void;
  resize(id: number, size: number): void;
  free(id: number): void;
}

type Code = 'ENOENT' | 'EEXIST' | 'ENOTEMPTY' | 'ENAMETOOLONG' | 'EINVAL' | 'ENOSPC' | 'EIO' | 'ENOSYS' | 'EOPNOTSUPP';

/** An error for the node to see. Any other exception is Ordeal's own failure, and must never look like a disk fault. */
export class Errno extends Error {
  readonly code: Code;

  constructor(code: Code) {
    super(code);
    this.code = code;
  }
}

/** The real path of a name in a real folder. */
export const inside = (folder: Buffer, name: string): Buffer =>
  Buffer.concat([folder, Buffer.from(`/${name}`, 'latin1')]);

/** A path for each inode below a directory. */
export function pathsBelow(root: Inode): Map<Inode, string> {
  const paths = new Map([[root, '']]);
  for (const [directory, path] of paths)
    for (const [name, inode] of directory.entries) paths.set(inode, path === '' ? name : `${path}/${name}`);
  return paths;
}
