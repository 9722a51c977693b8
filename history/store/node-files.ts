/** The folder in which a store keeps the files and the output of a trial's nodes. */

import fs from 'node:fs';
import { dirname, join } from 'node:path';

const SECTOR_BYTES = 512;
const PIECE_BYTES = 64 * 1024;

export const nodeFilesOf = (storeDirectory: string, id: string): string => join(storeDirectory, 'nodes', id);

/** Leaves out sockets and pipes, and follows no link. */
export function copyNodeFiles(from: string, to: string): void {
  const filter = (file: string, copy: string): boolean => {
    const entry = fs.lstatSync(file);
    if (!entry.isFile()) return entry.isDirectory() || entry.isSymbolicLink();
    const hasHoles = entry.size > entry.blocks * SECTOR_BYTES + PIECE_BYTES;
    if (hasHoles) copyWithHoles(file, copy, entry);
    return !hasHoles;
  };
  fs.cpSync(from, to, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter });
}

/** Servers reserve large logs, which a plain copy would fill with zeros. */
function copyWithHoles(from: string, to: string, { size, mode, atime, mtime }: fs.Stats): void {
  const piece = Buffer.alloc(PIECE_BYTES);
  const zeros = Buffer.alloc(PIECE_BYTES);
  const source = fs.openSync(from, 'r');
  const target = fs.openSync(to, 'w', mode);
  try {
    for (let at = 0; at < size; at += PIECE_BYTES) {
      const length = fs.readSync(source, piece, 0, PIECE_BYTES, at);
      if (!piece.equals(zeros)) fs.writeSync(target, piece, 0, length, at);
    }
    fs.ftruncateSync(target, size);
    fs.futimesSync(target, atime, mtime);
  } finally {
    fs.closeSync(source);
    fs.closeSync(target);
  }
}

export function moveNodeFiles(from: string, to: string): void {
  fs.mkdirSync(dirname(to), { recursive: true });
  try {
    fs.renameSync(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    copyNodeFiles(from, to);
    fs.rmSync(from, { recursive: true, force: true });
  }
}
