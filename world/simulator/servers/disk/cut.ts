/** Cuts the power in the model, and changes the real files to match. Files that lose nothing are left alone. */

import fs from 'node:fs';
import { type Inode, inside, is, pathsBelow } from '../../../disk/inode.ts';
import type { Loss } from '../../../disk/loss.ts';
import type { DiskModel } from '../../../disk/model.ts';
import type { Surviving } from '../../../disk/undo-log.ts';
import { remove, withAccess } from './access.ts';
import type { Pages } from './pages.ts';

/** The model must equal the folder. */
export function cutFolder(folder: Buffer, model: DiskModel, pages: Pages, surviving: Surviving): Loss {
  const entriesBefore = new Map([...pathsBelow(model.root).keys()].map((inode) => [inode, new Map(inode.entries)]));
  pages.changed.clear();
  const loss = model.cut(surviving);
  const realPaths = new Map<Inode, Buffer>();
  /** They are created last, because a hard link needs to know the names that stay. */
  const missing: { parent: Buffer; name: string; inode: Inode }[] = [];

  function update(inode: Inode, path: Buffer): void {
    realPaths.set(inode, path);
    if (pages.changed.delete(inode.id)) withAccess(path, () => save(inode, path, pages));
    if (is('directory', inode)) withAccess(path, () => updateEntries(inode, path));
  }

  function updateEntries(directory: Inode, parent: Buffer): void {
    const before = entriesBefore.get(directory) ?? new Map<string, Inode>();
    for (const name of new Set([...before.keys(), ...directory.entries.keys()])) {
      const inode = directory.entries.get(name);
      if (inode !== undefined && inode === before.get(name)) update(inode, inside(parent, name));
      else {
        remove(inside(parent, name));
        if (inode !== undefined) missing.push({ parent, name, inode });
      }
    }
  }

  function create(inode: Inode, path: Buffer): void {
    const linked = realPaths.get(inode);
    realPaths.set(inode, path);
    if (linked !== undefined) fs.linkSync(linked, path);
    else if (is('symlink', inode)) fs.symlinkSync(Buffer.from(inode.target, 'latin1'), path);
    else {
      if (is('file', inode)) save(inode, path, pages);
      else fs.mkdirSync(path);
      for (const [name, child] of inode.entries) create(child, inside(path, name));
      fs.chmodSync(path, inode.mode);
    }
  }

  update(model.root, folder);
  for (const { parent, name, inode } of missing) withAccess(parent, () => create(inode, inside(parent, name)));
  return loss;
}

function save(file: Inode, path: Buffer, pages: Pages): void {
  const descriptor = fs.openSync(path, 'w');
  try {
    for (const [start, page] of pages.of(file.id)) fs.writeSync(descriptor, page, 0, page.length, start);
    fs.ftruncateSync(descriptor, file.size);
  } finally {
    fs.closeSync(descriptor);
  }
}
