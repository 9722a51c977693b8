/**
 * Locates, copies and moves the folder, beside the results database, that holds the data and output of a trial's nodes.
 */

import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { readWrittenBlocks } from '../../runtime/written-blocks.ts';

const SECTOR_BYTES = 512;
const HOLE_BYTES_MIN = 64 * 1024;

export const nodeFilesOf = (resultsDirectory: string, id: string): string => join(resultsDirectory, 'nodes', id);

/** Whether a path in that folder is Ordeal's copy of a program's output, and not a file that a node wrote. */
export const isOutputCopy = (name: string): boolean => /^(nodes\/)?[^/]+\.log$/.test(name);

/** Leaves out sockets and pipes, and follows no link. */
export function copyNodeFiles(from: string, to: string): void {
  const filter = (file: string, copy: string): boolean => {
    const entry = fs.lstatSync(file);
    if (!entry.isFile()) return entry.isDirectory() || entry.isSymbolicLink();
    const isSparse = entry.size > entry.blocks * SECTOR_BYTES + HOLE_BYTES_MIN;
    if (isSparse) copySparseFile(file, copy, entry);
    return !isSparse;
  };
  fs.cpSync(from, to, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter });
}

/** Keeps the file's holes. Servers preallocate large logs, which a plain copy would fill with zeros. */
function copySparseFile(from: string, to: string, { size, mode, atime, mtime }: fs.Stats): void {
  const target = fs.openSync(to, 'w', mode);
  try {
    for (const { start, bytes } of readWrittenBlocks(from)) fs.writeSync(target, bytes, 0, bytes.length, start);
    fs.ftruncateSync(target, size);
    fs.futimesSync(target, atime, mtime);
  } finally {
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
