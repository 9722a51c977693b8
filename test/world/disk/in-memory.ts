/** A disk model whose files are buffers. */

import { FILE_TYPE, type FileContents, type Inode } from '../../../world/disk/inode.ts';
import { DiskModel } from '../../../world/disk/model.ts';

export const resized = (bytes: Buffer, size: number): Buffer => Buffer.concat([bytes], size);

export function written(before: Buffer, at: number, bytes: Uint8Array): Buffer {
  const after = resized(before, Math.max(before.length, at + bytes.length));
  after.set(bytes, at);
  return after;
}

export function inMemory(undoBytesMax?: number) {
  const files = new Map<number, Buffer>();
  const bytesOf = (id: number): Buffer => files.get(id) ?? Buffer.alloc(0);
  const contents: FileContents = {
    read: (id, at, length) => bytesOf(id).subarray(at, at + length),
    endOfData: (id, at, end) => at + 1 + bytesOf(id).subarray(at, end).findLastIndex(Boolean),
    write: (id, at, bytes) => files.set(id, written(bytesOf(id), at, bytes)),
    resize: (id, size) => files.set(id, resized(bytesOf(id), size)),
    free: (id) => files.delete(id),
  };
  const clock = { ms: 0 };
  const disk = new DiskModel({ mode: FILE_TYPE.directory, uid: 0, gid: 0 }, contents, () => clock.ms, undoBytesMax);
  const open = (name: string): Inode =>
    disk.root.entries.get(name) ?? disk.create(disk.root, name, { mode: FILE_TYPE.file, uid: 0, gid: 0 });
  return { disk, files, clock, open, read: (file: Inode) => Buffer.from(disk.read(file, 0, file.size)) };
}
