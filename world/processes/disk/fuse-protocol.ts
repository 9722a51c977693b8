/** The wire format of FUSE 7.31 on little-endian machines; see fuse(4) and linux/fuse.h. */

import { constants } from 'node:os';
import { BLOCK_BYTES } from '../../disk/blocks.ts';
import type { Errno, Inode } from '../../disk/inode.ts';

export const OPCODES = {
  lookup: 1,
  forget: 2,
  getattr: 3,
  setattr: 4,
  readlink: 5,
  symlink: 6,
  mknod: 8,
  mkdir: 9,
  unlink: 10,
  rmdir: 11,
  rename: 12,
  link: 13,
  open: 14,
  read: 15,
  write: 16,
  statfs: 17,
  release: 18,
  fsync: 20,
  setxattr: 21,
  init: 26,
  opendir: 27,
  readdir: 28,
  releasedir: 29,
  fsyncdir: 30,
  create: 35,
  interrupt: 36,
  ioctl: 39,
  batchForget: 42,
  fallocate: 43,
  rename2: 45,
  tmpfile: 51,
} as const;

const WRITE_BYTES_MAX = 1024 * 1024;
const HEADER_BYTES = 40;
/** The kernel may cache for long: every change passes through it, and a power cut ends the mount. */
const CACHE_SECONDS = 3600;
const BIG_WRITES = 1 << 5;
const MAX_PAGES = 1 << 22;
const KEEP_CACHE = 1 << 1;

/** The request that was read last. The getters read fuse_in_header, and the methods' offsets count from its end. */
export class FuseRequest {
  readonly buffer = Buffer.alloc(WRITE_BYTES_MAX + BLOCK_BYTES);

  get opcode(): number {
    return this.buffer.readUInt32LE(4);
  }
  get id(): bigint {
    return this.buffer.readBigUInt64LE(8);
  }
  get inode(): number {
    return this.buffer.readUIntLE(16, 6);
  }
  /** 0 if the calling thread is in a namespace that this process cannot see. */
  get thread(): number {
    return this.buffer.readUInt32LE(32);
  }

  get caller(): { readonly uid: number; readonly gid: number } {
    return { uid: this.buffer.readUInt32LE(24), gid: this.buffer.readUInt32LE(28) };
  }
  u32(at: number): number {
    return this.buffer.readUInt32LE(HEADER_BYTES + at);
  }
  u64(at: number): number {
    return this.u32(at) + this.u32(at + 4) * 2 ** 32;
  }
  rest(at: number): Buffer {
    return this.buffer.subarray(HEADER_BYTES + at, this.buffer.readUInt32LE(0));
  }
  name(at: number, index = 0): string {
    return this.rest(at).toString('latin1').split('\0')[index] ?? '';
  }
}

export function encodeReplyHeader(id: bigint, error: Errno | null, bodyBytes: number): Buffer {
  const header = Buffer.allocUnsafe(16);
  header.writeUInt32LE(header.length + bodyBytes, 0);
  header.writeInt32LE(error === null ? 0 : -constants.errno[error.code], 4);
  header.writeBigUInt64LE(id, 8);
  return header;
}

const u64 = (value: number): number[] => [value % 2 ** 32, Math.floor(value / 2 ** 32)];
const zeros = (count: number): number[] => new Array<number>(count).fill(0);

function packUint32s(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.length * 4);
  for (const [at, value] of values.entries()) bytes.writeUInt32LE(value >>> 0, at * 4);
  return bytes;
}

/** struct fuse_attr, as 32-bit words. */
function encodeAttributes({ id, size, modifiedAtMs, mode, links, uid, gid }: Inode): number[] {
  const seconds = u64(Math.floor(modifiedAtMs / 1000));
  const ns = (modifiedAtMs % 1000) * 1e6;
  const times = [...seconds, ...seconds, ...seconds, ns, ns, ns];
  return [...u64(id), ...u64(size), ...u64(Math.ceil(size / 512)), ...times, mode, links, uid, gid, 0, BLOCK_BYTES, 0];
}

/** Bodies of replies, named after their structures: `entry` is fuse_entry_out. */
export const FUSE_OUT = {
  empty: packUint32s(),
  /**
   * Leaves the writeback cache off, so that each write arrives before it returns. Locks stay in the kernel. The words
   * are major, minor, max_readahead, flags, the background limits, max_write, time_gran and max_pages.
   */
  init: (readAhead: number) =>
    packUint32s(
      7,
      31,
      readAhead,
      BIG_WRITES | MAX_PAGES,
      0,
      WRITE_BYTES_MAX,
      1,
      WRITE_BYTES_MAX / BLOCK_BYTES,
      ...zeros(8),
    ),
  /** nodeid, generation, entry_valid and attr_valid (64 bits each), their nanoseconds, and the attributes. */
  entry: (inode: Inode) =>
    packUint32s(...u64(inode.id), 0, 0, CACHE_SECONDS, 0, CACHE_SECONDS, 0, 0, 0, ...encodeAttributes(inode)),
  attr: (inode: Inode) => packUint32s(CACHE_SECONDS, 0, 0, 0, ...encodeAttributes(inode)),
  open: (handle: number, keepsCache: boolean) => packUint32s(...u64(handle), keepsCache ? KEEP_CACHE : 0, 0),
  ioctl: packUint32s(...zeros(4)),
  write: (bytes: number) => packUint32s(bytes, 0),
  /** A disk of 64 GiB that is half empty, or full: blocks, bfree, bavail, files, ffree, bsize, namelen and frsize. */
  statfs(isFull: boolean) {
    const free = u64(isFull ? 0 : 2 ** 23);
    const inodes = u64(1_000_000);
    return packUint32s(
      ...u64(2 ** 24),
      ...free,
      ...free,
      ...inodes,
      ...inodes,
      BLOCK_BYTES,
      255,
      BLOCK_BYTES,
      ...zeros(7),
    );
  },
  /** ino, off, namelen, type (the top bits of the mode), and the name, padded to 8 bytes. */
  dirent(name: string, inode: Inode, next: number) {
    const head = packUint32s(...u64(inode.id), ...u64(next), name.length, inode.mode >> 12);
    return Buffer.concat([head, Buffer.from(name, 'latin1')], Math.ceil((head.length + name.length) / 8) * 8);
  },
};
