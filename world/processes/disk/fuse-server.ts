/**
 * Answers the kernel's FUSE requests from a disk model. It speaks the protocol itself because the bindings to libfuse
 * have a path-based interface, which gets hard links and deleted open files wrong.
 */

import fs from 'node:fs';
import { Errno, FILE_TYPE, type Inode } from '../../disk/inode.ts';
import type { DiskModel } from '../../disk/model.ts';
import type { FileRange } from '../../disk/undo-log.ts';
import { SYNC_ALL_IOCTL } from './control.ts';
import type { Drive } from './drive.ts';
import { encodeReplyHeader, FUSE_OUT, FuseRequest, OPCODES } from './fuse-protocol.ts';

const FATTR = { mode: 1, uid: 2, gid: 4, size: 8, mtime: 32 } as const;
const RENAME = { noReplace: 1, exchange: 2 } as const;
const FALLOCATE = { keepSize: 1, punchHole: 2, zeroRange: 16 } as const;
const WRITE_FROM_CACHE = 1;
const SYNC_DATA_ONLY = 1;

type Reply = (id: bigint, error: Errno | null, body?: Uint8Array) => void;
/** Returns the body of the reply, or null if the request gets none now. */
type Handler = () => Uint8Array | null;

export interface FuseBackend {
  readonly disk: DiskModel;
  readonly drive: Drive;
  /** Called when a program uses a feature that this file system lacks. */
  unsupported(feature: string): void;
}

/** Serves a mounted descriptor of /dev/fuse until the process ends. */
export function serveFuse(device: number, backend: FuseBackend): void {
  const request = new FuseRequest();
  const reply: Reply = (id, error, body = FUSE_OUT.empty) => {
    try {
      fs.writevSync(device, [encodeReplyHeader(id, error, body.length), body]);
    } catch (failure) {
      // ENOENT: the kernel no longer waits for this reply.
      if ((failure as NodeJS.ErrnoException).code !== 'ENOENT') throw failure;
    }
  };
  const handlersByName = createHandlers(request, reply, backend);
  const byOpcode = new Map<number, Handler>(
    Object.entries(OPCODES).map(([name, opcode]) => [opcode, handlersByName[name as keyof typeof OPCODES]]),
  );
  const handleRequest = (): void => {
    try {
      const handler = byOpcode.get(request.opcode);
      if (handler === undefined) throw new Errno('ENOSYS');
      const body = handler();
      if (body !== null) reply(request.id, null, body);
    } catch (error) {
      if (!(error instanceof Errno)) throw error;
      reply(request.id, error);
    }
  };
  const readNextRequest = (): void =>
    fs.read(device, request.buffer, 0, request.buffer.length, null, (error) => {
      if (error === null) handleRequest();
      else if (!['EINTR', 'EAGAIN', 'ENOENT'].includes(error.code ?? '')) throw error;
      readNextRequest();
    });
  readNextRequest();
}

/** The numbers passed to `request` are byte offsets in the opcode's struct of linux/fuse.h, such as fuse_write_in. */
function createHandlers(
  request: FuseRequest,
  reply: Reply,
  backend: FuseBackend,
): Record<keyof typeof OPCODES, Handler> {
  const { disk, drive } = backend;
  /**
   * Some kernels keep a refused write in their cache, where a recovery would find data that no sync can save. The next
   * open drops it. A notification could do so at once, but may wait for a page that waits for this server.
   */
  const wronglyCached = new WeakSet<Inode>();
  /**
   * By thread: its write with O_SYNC or O_DSYNC, which may come in several requests. The kernel ends that call with a
   * sync, but does not pass on its range.
   */
  const syncedWrites = new Map<number, { readonly file: Inode; readonly range: FileRange }>();
  const takeSyncedRange = (file: Inode): FileRange | undefined => {
    const write = syncedWrites.get(request.thread);
    syncedWrites.delete(request.thread);
    return write?.file === file ? write.range : undefined;
  };
  const noteSyncedWrite = (file: Inode, at: number, end: number): void => {
    const [from, to] = takeSyncedRange(file) ?? [at, end];
    if (request.thread !== 0)
      syncedWrites.set(request.thread, { file, range: [Math.min(from, at), Math.max(to, end)] });
  };
  const requestInode = (): Inode => disk.inode(request.inode);
  const referenceEntry = (inode: Inode): Buffer => {
    inode.references++;
    return FUSE_OUT.entry(inode);
  };
  const forget = (id: number, references: number): null => {
    disk.inode(id).references -= references;
    return null;
  };
  const create = (nameAt: number, mode: number): Inode => {
    drive.write(true);
    return disk.create(requestInode(), request.name(nameAt), { mode, ...request.caller });
  };
  const remove: Handler = () => {
    disk.remove(requestInode(), request.name(0));
    return FUSE_OUT.empty;
  };
  const rename = (namesAt: number, flags: number): Buffer => {
    // The kernel itself enforces `noReplace`.
    if (flags & ~(RENAME.noReplace | RENAME.exchange)) throw new Errno('EINVAL');
    const to = disk.inode(request.u64(0));
    disk.rename(requestInode(), request.name(namesAt), to, request.name(namesAt, 1), flags === RENAME.exchange);
    return FUSE_OUT.empty;
  };
  let lastHandle = 0;
  const sync: Handler = () => {
    const id = request.id;
    const handle = request.u64(0);
    const inode = requestInode();
    const isDataOnly = (request.u32(8) & SYNC_DATA_ONLY) !== 0;
    const range = takeSyncedRange(inode);
    inode.syncs++;
    // Data becomes durable in the same step that answers, so no answered sync can be lost.
    drive.sync(inode, (error) => {
      if (error === null) disk.sync(inode, isDataOnly, range, handle);
      else disk.failSync(inode, range, handle);
      reply(id, error);
    });
    return null;
  };
  const unsupported = (feature: string): never => {
    backend.unsupported(feature);
    throw new Errno('ENOSYS');
  };
  return {
    ...createListingHandlers(request, disk),
    init: () => FUSE_OUT.init(request.u32(8)),
    statfs: () => FUSE_OUT.statfs(drive.isFull),
    interrupt: () => null,
    lookup: () => referenceEntry(disk.find(requestInode(), request.name(0))),
    forget: () => forget(request.inode, request.u64(0)),
    batchForget() {
      for (let at = 0; at < request.u32(0); at++) forget(request.u64(8 + 16 * at), request.u64(16 + 16 * at));
      return null;
    },
    getattr: () => FUSE_OUT.attr(requestInode()),
    setattr() {
      const inode = requestInode();
      const validFields = request.u32(0);
      disk.touch(inode);
      if (validFields & FATTR.mode) inode.mode = request.u32(68);
      if (validFields & FATTR.uid) inode.uid = request.u32(76);
      if (validFields & FATTR.gid) inode.gid = request.u32(80);
      if (validFields & FATTR.size) disk.truncate(inode, request.u64(16));
      if (validFields & FATTR.mtime) inode.modifiedAtMs = request.u64(40) * 1000 + request.u32(60) / 1e6;
      return FUSE_OUT.attr(inode);
    },
    readlink: () => Buffer.from(requestInode().target, 'latin1'),
    symlink() {
      const target = request.name(0, 1);
      return referenceEntry(Object.assign(create(0, FILE_TYPE.symlink | 0o777), { target, size: target.length }));
    },
    mknod: () => referenceEntry(create(16, request.u32(0))),
    mkdir: () => referenceEntry(create(8, request.u32(0) | FILE_TYPE.directory)),
    create: () => Buffer.concat([referenceEntry(create(16, request.u32(4))), FUSE_OUT.open(++lastHandle, true)]),
    link: () => referenceEntry(disk.link(requestInode(), request.name(8), disk.inode(request.u64(0)))),
    unlink: remove,
    rmdir: remove,
    rename: () => rename(8, 0),
    rename2: () => rename(16, request.u32(8)),
    open: () => FUSE_OUT.open(++lastHandle, !wronglyCached.delete(requestInode())),
    release() {
      disk.close(requestInode());
      return FUSE_OUT.empty;
    },
    read: () => disk.read(requestInode(), request.u64(8), request.u32(16)),
    write() {
      const file = requestInode();
      const at = request.u64(8);
      const bytes = request.rest(40);
      const isMapped = (request.u32(20) & WRITE_FROM_CACHE) !== 0;
      try {
        if (isMapped) drive.writeBack(file);
        else drive.write(file.blocks.needSpace(at, at + bytes.length));
      } catch (refusal) {
        wronglyCached.add(file);
        throw refusal;
      }
      if (!isMapped && request.u32(32) & fs.constants.O_DIRECT) disk.writeDirect(file, at, bytes);
      else disk.write(file, at, bytes);
      if (!isMapped && request.u32(32) & fs.constants.O_DSYNC) noteSyncedWrite(file, at, at + bytes.length);
      return FUSE_OUT.write(bytes.length);
    },
    fallocate() {
      const file = requestInode();
      const start = request.u64(8);
      const mode = request.u32(24);
      const end = start + request.u64(16);
      const { keepSize, punchHole, zeroRange } = FALLOCATE;
      if (mode & ~(keepSize | punchHole | zeroRange)) throw new Errno('EOPNOTSUPP');
      drive.write(!(mode & punchHole) && file.blocks.needSpace(start, end));
      if (mode & (punchHole | zeroRange)) disk.punchHole(file, start, end);
      if (!(mode & punchHole)) disk.reserve(file, start, end);
      if (!(mode & keepSize) && end > file.size) disk.truncate(file, end);
      return FUSE_OUT.empty;
    },
    fsync: sync,
    fsyncdir: sync,
    ioctl() {
      if (request.u32(12) !== SYNC_ALL_IOCTL) throw new Errno('ENOSYS');
      const id = request.id;
      drive.sync(null, (error) => {
        if (error === null) disk.syncAll();
        reply(id, error, error === null ? FUSE_OUT.ioctl : FUSE_OUT.empty);
      });
      return null;
    },
    setxattr: () => unsupported('extended attributes'),
    tmpfile: () => unsupported('O_TMPFILE'),
  };
}

/** Each open directory lists a snapshot, so that deleting while listing skips no entry. */
function createListingHandlers(
  request: FuseRequest,
  disk: DiskModel,
): Record<'opendir' | 'readdir' | 'releasedir', Handler> {
  const listings = new Map<number, readonly (readonly [string, Inode])[]>();
  let lastHandle = 0;
  return {
    opendir: () => FUSE_OUT.open(++lastHandle, false),
    readdir() {
      const directory = disk.inode(request.inode);
      const handle = request.u64(0);
      const from = request.u64(8);
      if (from === 0) listings.delete(handle);
      const listing = listings.get(handle) ?? [['.', directory], ['..', directory], ...directory.entries];
      listings.set(handle, listing);
      const parts: Buffer[] = [];
      let bytesLeft = request.u32(16);
      for (const [name, inode] of listing.slice(from)) {
        const part = FUSE_OUT.dirent(name, inode, from + parts.length + 1);
        bytesLeft -= part.length;
        if (bytesLeft < 0) break;
        parts.push(part);
      }
      return Buffer.concat(parts);
    },
    releasedir() {
      listings.delete(request.u64(0));
      return FUSE_OUT.empty;
    },
  };
}
