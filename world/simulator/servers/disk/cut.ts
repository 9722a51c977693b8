/** Cuts the power in the model, and changes the real files to match. Files that lose nothing are left alone. */

import fs from 'node:fs';
import { collectPaths, hasType, type Inode, joinPathBytes } from '../../../disk/inode.ts';
import type { PowerCutLoss } from '../../../disk/loss.ts';
import type { DiskModel } from '../../../disk/model.ts';
import type { SurvivorDraw } from '../../../disk/undo-log.ts';
import { remove, withAccess } from './access.ts';
import type { Pages } from './pages.ts';

/** The model must equal the folder. */
export function cutFolder(folder: Buffer, model: DiskModel, pages: Pages, surviving: SurvivorDraw): PowerCutLoss {
  const entriesBefore = new Map([...collectPaths(model.root).keys()].map((inode) => [inode, new Map(inode.entries)]));
  pages.changed.clear();
  const loss = model.cutPower(surviving);
  const realPaths = new Map<Inode, Buffer>();
  /** They are created last, because a hard link needs to know the names that stay. */
  const missing: { parent: Buffer; name: string; inode: Inode }[] = [];

  function update(inode: Inode, path: Buffer): void {
    realPaths.set(inode, path);
    if (pages.changed.delete(inode.id)) withAccess(path, () => save(inode, path, pages));
    if (hasType('directory', inode)) withAccess(path, () => updateEntries(inode, path));
  }

  function updateEntries(directory: Inode, parent: Buffer): void {
    const before = entriesBefore.get(directory) ?? new Map<string, Inode>();
    for (const name of new Set([...before.keys(), ...directory.entries.keys()])) {
      const inode = directory.entries.get(name);
      if (inode !== undefined && inode === before.get(name)) update(inode, joinPathBytes(parent, name));
      else {
        remove(joinPathBytes(parent, name));
        if (inode !== undefined) missing.push({ parent, name, inode });
      }
    }
  }

  function create(inode: Inode, path: Buffer): void {
    const linked = realPaths.get(inode);
    realPaths.set(inode, path);
    if (linked !== undefined) fs.linkSync(linked, path);
    else if (hasType('symlink', inode)) fs.symlinkSync(Buffer.from(inode.target, 'latin1'), path);
    else {
      if (hasType('file', inode)) save(inode, path, pages);
      else fs.mkdirSync(path);
      for (const [name, child] of inode.entries) create(child, joinPathBytes(path, name));
      fs.chmodSync(path, inode.mode);
    }
  }

  update(model.root, folder);
  for (const { parent, name, inode } of missing) withAccess(parent, () => create(inode, joinPathBytes(parent, name)));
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
