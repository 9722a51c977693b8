/**
 * Updates the disk model, which knows what a power cut would undo, to match a node's real files. This catches changes
 * that the tracer did not report, such as writes to standard error. It is unknown whether those were synced, so they
 * count as durable. That can hide a loss of data, but never invent one.
 */

import fs from 'node:fs';
import { readWrittenBlocks } from '../../../../runtime/written-blocks.ts';
import { FILE_TYPE, type Inode, joinPathBytes } from '../../../disk/inode.ts';
import type { DiskModel } from '../../../disk/model.ts';
import { listNames, withAccess } from './access.ts';
import type { PageStore } from './pages.ts';
import { ensureSeal } from './seals.ts';

/** Returns the paths that differed. `seals` has each file's seal from when it last matched the model. */
export function adoptFolder(
  folder: Buffer,
  model: DiskModel,
  pages: PageStore,
  seals?: WeakMap<Inode, number | undefined>,
): string[] {
  const differing = new Set<string>();
  const hardLinks = new Map<bigint, Inode>();
  const visited = new Set<Inode>();

  function dropEntry(directory: Inode, name: string): void {
    const inode = directory.entries.get(name);
    if (inode === undefined) return;
    for (const child of [...inode.entries.keys()]) dropEntry(inode, child);
    model.remove(directory, name);
    model.makeDurable(inode);
  }

  function adoptDirectory(directory: Inode, prefix: string): void {
    for (const name of new Set([...listNames(joinPathBytes(folder, prefix)), ...directory.entries.keys()])) {
      const before = directory.entries.get(name);
      const stat = fs.lstatSync(joinPathBytes(folder, prefix + name), { throwIfNoEntry: false });
      if (stat?.isFile() || stat?.isDirectory() || stat?.isSymbolicLink()) {
        const inode = adoptName(directory, name, prefix + name, stat);
        if (!visited.has(inode)) adoptInode(inode, prefix + name, stat);
      } else dropEntry(directory, name);
      if (directory.entries.get(name) !== before) differing.add(prefix + name);
    }
  }

  function adoptName(directory: Inode, name: string, path: string, stat: fs.Stats): Inode {
    const inodeNumber = stat.nlink > 1 ? fs.lstatSync(joinPathBytes(folder, path), { bigint: true }).ino : null;
    const linked = inodeNumber === null ? undefined : hardLinks.get(inodeNumber);
    const isSameInode = (known: Inode): boolean =>
      linked === undefined
        ? !visited.has(known) && ((known.mode ^ stat.mode) & FILE_TYPE.mask) === 0
        : known === linked;
    let inode = directory.entries.get(name);
    if (inode === undefined || !isSameInode(inode)) {
      dropEntry(directory, name);
      inode = linked === undefined ? model.create(directory, name, stat) : model.link(directory, name, linked);
      model.makeDurable(inode);
    }
    if (inodeNumber !== null) hardLinks.set(inodeNumber, inode);
    return inode;
  }

  function adoptInode(inode: Inode, path: string, stat: fs.Stats): void {
    const realPath = joinPathBytes(folder, path);
    visited.add(inode);
    inode.mode = stat.mode;
    if (stat.isSymbolicLink()) inode.target = fs.readlinkSync(realPath, 'latin1');
    else if (stat.isDirectory()) withAccess(realPath, () => adoptDirectory(inode, `${path}/`), stat);
    else if (stat.size !== inode.size || !matchesModel(inode, realPath, stat)) {
      differing.add(path);
      withAccess(realPath, () => loadContents(inode, realPath, stat.size), stat);
    }
    if (stat.isFile()) seals?.set(inode, ensureSeal(realPath, stat.mtimeMs));
  }

  function matchesModel(file: Inode, realPath: Buffer, stat: fs.Stats): boolean {
    if (seals?.get(file) === stat.mtimeMs) return true;
    return withAccess(realPath, () => hasSameContents(realPath, pages.pagesOf(file.id)), stat);
  }

  function loadContents(file: Inode, realPath: Buffer, size: number): void {
    model.makeDurable(file);
    pages.free(file.id);
    for (const { start, bytes } of readWrittenBlocks(realPath)) {
      pages.write(file.id, start, bytes);
      file.blocks.markWritten(start, start + bytes.length);
    }
    // Only a file that has changed in place, as through a mapping, is known to keep its other holes.
    if (size !== file.size) file.blocks.markWritten(0, size);
    file.size = size;
    file.blocks.markDurable(0, size);
  }

  fs.mkdirSync(folder, { recursive: true });
  withAccess(folder, () => adoptDirectory(model.root, ''));
  return [...differing];
}

function hasSameContents(file: Buffer, pages: ReadonlyMap<number, Uint8Array>): boolean {
  let count = 0;
  for (const { start, bytes } of readWrittenBlocks(file)) {
    const page = pages.get(start);
    if (page === undefined || bytes.compare(page, 0, bytes.length) !== 0) return false;
    count++;
  }
  return count === pages.size;
}
