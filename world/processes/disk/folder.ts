/**
 * Loads a node's plain folder into a disk model before it is mounted, and writes the model back as a folder afterwards.
 * In between, each file's bytes are in the pool: a directory of real files that are named by inode number.
 */

import fs from 'node:fs';
import { type FileContents, hasType, type Inode, joinPathBytes } from '../../disk/inode.ts';
import { DiskModel } from '../../disk/model.ts';

const OPEN_FILES_MAX = 500;
const SCAN_BYTES = 128 * 1024;
const ZEROS = Buffer.alloc(SCAN_BYTES);
const scanBuffer = Buffer.alloc(SCAN_BYTES);

export class FilePool implements FileContents {
  readonly #directory: string;
  readonly #descriptors = new Map<number, number>();

  constructor(directory: string) {
    this.#directory = directory;
    fs.mkdirSync(directory);
  }

  pathOf(id: number): string {
    return `${this.#directory}/${id}`;
  }

  read(id: number, at: number, length: number): Uint8Array {
    // Not from Buffer's shared pool, where a few bytes in an undo log would keep a whole slab alive.
    const bytes = Buffer.alloc(length);
    fs.readSync(this.#open(id), bytes, 0, length, at);
    return bytes;
  }

  endOfData(id: number, at: number, end: number): number {
    let found = at;
    for (let from = at; from < end; from += SCAN_BYTES) {
      const length = fs.readSync(this.#open(id), scanBuffer, 0, Math.min(SCAN_BYTES, end - from), from);
      if (scanBuffer.compare(ZEROS, 0, length, 0, length) !== 0) found = from + length;
    }
    return found;
  }

  write(id: number, at: number, bytes: Uint8Array): void {
    for (let written = 0; written < bytes.length;)
      written += fs.writeSync(this.#open(id), bytes, written, bytes.length - written, at + written);
  }

  resize(id: number, size: number): void {
    fs.ftruncateSync(this.#open(id), size);
  }

  free(id: number): void {
    this.#close(id);
    fs.rmSync(this.pathOf(id), { force: true });
  }

  #open(id: number): number {
    const known = this.#descriptors.get(id);
    if (known !== undefined) return known;
    const [oldest = 0] = this.#descriptors.keys();
    if (this.#descriptors.size >= OPEN_FILES_MAX) this.#close(oldest);
    const descriptor = fs.openSync(this.pathOf(id), fs.constants.O_RDWR | fs.constants.O_CREAT, 0o600);
    this.#descriptors.set(id, descriptor);
    return descriptor;
  }

  #close(id: number): void {
    const descriptor = this.#descriptors.get(id);
    if (descriptor !== undefined) fs.closeSync(descriptor);
    this.#descriptors.delete(id);
  }
}

/** Moves a folder's files into the pool and removes the folder. Everything in it counts as durable. */
export function loadFolder(folder: string, pool: FilePool): DiskModel {
  const disk = new DiskModel(fs.statSync(folder), pool, Date.now);
  const loaded = new Map<bigint, Inode>();
  const load = (directory: Inode, path: Buffer): void => {
    fs.chmodSync(path, 0o700);
    for (const name of fs.readdirSync(path, 'latin1')) {
      const child = joinPathBytes(path, name);
      const { ino } = fs.lstatSync(child, { bigint: true });
      const hardLink = loaded.get(ino);
      if (hardLink !== undefined) {
        disk.link(directory, name, hardLink);
        continue;
      }
      const stat = fs.lstatSync(child);
      const inode = disk.create(directory, name, stat);
      loaded.set(ino, inode);
      if (stat.isDirectory()) load(inode, child);
      if (stat.isSymbolicLink()) inode.target = fs.readlinkSync(child, 'latin1');
      if (stat.isFile()) {
        fs.chmodSync(child, 0o600);
        fs.renameSync(child, pool.pathOf(inode.id));
      }
      inode.size = stat.size;
      // A plain folder does not tell holes and reserved space from data.
      inode.blocks.markWritten(0, stat.size);
      inode.blocks.markDurable(0, stat.size);
      inode.modifiedAtMs = stat.mtimeMs;
    }
  };
  load(disk.root, Buffer.from(folder));
  disk.syncAll();
  fs.rmSync(folder, { recursive: true });
  return disk;
}

/** Writes a tree as a plain folder. Sockets and pipes are left out. */
export function saveFolder(inode: Inode, path: Buffer, pool: FilePool): void {
  if (hasType('symlink', inode)) {
    fs.symlinkSync(Buffer.from(inode.target, 'latin1'), path);
    return;
  }
  if (hasType('directory', inode)) {
    fs.mkdirSync(path);
    for (const [name, child] of inode.entries) saveFolder(child, joinPathBytes(path, name), pool);
  } else if (hasType('file', inode)) {
    if (!fs.existsSync(pool.pathOf(inode.id))) pool.resize(inode.id, 0);
    fs.linkSync(pool.pathOf(inode.id), path);
  } else return;
  if (process.getuid?.() === 0) fs.chownSync(path, inode.uid, inode.gid);
  fs.chmodSync(path, inode.mode & 0o7777);
  fs.utimesSync(path, inode.modifiedAtMs / 1000, inode.modifiedAtMs / 1000);
}
