/**
 * Simulates a power cut for a server. The disk model undoes unsynced changes, and this file then rewrites the node's
 * real files to match it. Files that lose nothing are left alone.
 */

import fs from 'node:fs';
import { collectPaths, hasType, type Inode, joinPathBytes } from '../../../disk/inode.ts';
import type { PowerCutLoss } from '../../../disk/loss.ts';
import type { DiskModel } from '../../../disk/model.ts';
import type { TearSeed } from '../../../world.ts';
import { removeRecursively, withAccess } from './access.ts';
import type { PageStore } from './pages.ts';

/** The model must match the real folder beforehand. `tearSeed` chooses which unsynced changes are kept. */
export function applyPowerCut(folder: Buffer, model: DiskModel, pages: PageStore, tearSeed: TearSeed): PowerCutLoss {
  const entriesBefore = new Map([...collectPaths(model.root).keys()].map((inode) => [inode, new Map(inode.entries)]));
  pages.changed.clear();
  const loss = model.cutPower(tearSeed);
  const realPaths = new Map<Inode, Buffer>();
  /** Missing entries are created last, because a hard link needs the path of a name that has survived. */
  const missing: { parent: Buffer; name: string; inode: Inode }[] = [];

  function updateInode(inode: Inode, path: Buffer): void {
    realPaths.set(inode, path);
    if (pages.changed.delete(inode.id)) withAccess(path, () => writeContents(inode, path, pages));
    if (hasType('directory', inode)) withAccess(path, () => updateEntries(inode, path));
  }

  function updateEntries(directory: Inode, parent: Buffer): void {
    const before = entriesBefore.get(directory) ?? new Map<string, Inode>();
    for (const name of new Set([...before.keys(), ...directory.entries.keys()])) {
      const inode = directory.entries.get(name);
      if (inode !== undefined && inode === before.get(name)) updateInode(inode, joinPathBytes(parent, name));
      else {
        removeRecursively(joinPathBytes(parent, name));
        if (inode !== undefined) missing.push({ parent, name, inode });
      }
    }
  }

  function createInode(inode: Inode, path: Buffer): void {
    const linked = realPaths.get(inode);
    realPaths.set(inode, path);
    if (linked !== undefined) fs.linkSync(linked, path);
    else if (hasType('symlink', inode)) fs.symlinkSync(Buffer.from(inode.target, 'latin1'), path);
    else {
      if (hasType('file', inode)) writeContents(inode, path, pages);
      else fs.mkdirSync(path);
      for (const [name, child] of inode.entries) createInode(child, joinPathBytes(path, name));
      fs.chmodSync(path, inode.mode);
    }
  }

  updateInode(model.root, folder);
  for (const { parent, name, inode } of missing)
    withAccess(parent, () => createInode(inode, joinPathBytes(parent, name)));
  return loss;
}

function writeContents(file: Inode, path: Buffer, pages: PageStore): void {
  const descriptor = fs.openSync(path, 'w');
  try {
    for (const [start, page] of pages.pagesOf(file.id)) fs.writeSync(descriptor, page, 0, page.length, start);
    fs.ftruncateSync(descriptor, file.size);
  } finally {
    fs.closeSync(descriptor);
  }
}
