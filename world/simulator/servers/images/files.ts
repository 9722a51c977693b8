/** Lists the files of an image, and copies them into another world's folder. Sockets do not outlast their programs. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { BLOCK_BYTES, readWrittenBlocks } from '../../../../runtime/written-blocks.ts';
import { withAccess } from '../disk/access.ts';
import { ensureSeal, setSeal } from '../disk/seals.ts';

const PERMISSIONS = 0o7777;
/** The kernel copies a file with no more holes than this. Others are preallocated, and often almost all zeros. */
const COPIED_HOLE_BYTES_MAX = 256 * 1024;
const SECTOR_BYTES = 512;

/** `path` is a virtual one. Folders come before their entries. */
export type ImageFile = { readonly path: string; readonly mode: number } & (
  | { readonly kind: 'folder' | 'pipe' }
  /** The `target` of a hard link is the path of an earlier entry. */
  | { readonly kind: 'symbolic link' | 'hard link'; readonly target: string }
  /** `source` is the real file that has its contents. Two files with the same `seal` have the same. */
  | { readonly kind: 'file'; readonly source: string; readonly seal?: number | undefined }
);

/** Seals the files in `sealedFolders`. Throws if a name is not UTF-8, or a folder cannot be read. */
export function listImageFiles(
  root: string,
  folders: readonly string[],
  sealedFolders: readonly string[] = [],
): ImageFile[] {
  const files: ImageFile[] = [];
  const firstPaths = new Map<bigint, string>();
  function visit(path: string): void {
    const source = root + path;
    const stat = fs.lstatSync(source, { bigint: true });
    const entry = { path, mode: Number(stat.mode) & PERMISSIONS };
    const target = firstPaths.get(stat.ino);
    firstPaths.set(stat.ino, target ?? path);
    if (target !== undefined) files.push({ ...entry, kind: 'hard link', target });
    else if (stat.isFile()) {
      const isSealed = sealedFolders.some((folder) => path.startsWith(`${folder}/`));
      const seal = isSealed ? ensureSeal(source, Number(stat.mtimeMs)) : undefined;
      files.push({ ...entry, kind: 'file', source, seal });
    } else if (stat.isSymbolicLink()) files.push({ ...entry, kind: 'symbolic link', target: fs.readlinkSync(source) });
    else if (stat.isFIFO()) files.push({ ...entry, kind: 'pipe' });
    else if (stat.isDirectory()) {
      files.push({ ...entry, kind: 'folder' });
      for (const name of fs.readdirSync(source).sort()) visit(`${path}/${name}`);
    }
  }
  for (const folder of folders) visit(folder);
  return files;
}

export function restoreImageFiles(files: readonly ImageFile[], root: string): void {
  for (const file of files) {
    const copy = root + file.path;
    if (file.kind === 'file') copyContents(file.source, copy);
    else if (file.kind === 'symbolic link') fs.symlinkSync(file.target, copy);
    else if (file.kind === 'hard link') fs.linkSync(root + file.target, copy);
    else if (file.kind === 'pipe') execFileSync('mkfifo', [copy]);
    else fs.mkdirSync(copy, { recursive: true });
    if (file.kind === 'file' && file.seal !== undefined) setSeal(copy, file.seal);
  }
  // A folder may be read-only, so its entries come first.
  for (const { kind, path, mode } of files.toReversed()) if (!kind.endsWith('link')) fs.chmodSync(root + path, mode);
}

export function copyContents(from: string, to: string): void {
  withAccess(Buffer.from(from), () => {
    const { size, blocks } = fs.statSync(from);
    if (size - blocks * SECTOR_BYTES <= COPIED_HOLE_BYTES_MAX) return fs.copyFileSync(from, to);
    const copy = fs.openSync(to, 'w');
    try {
      for (const { start, bytes } of readWrittenBlocks(from)) fs.writeSync(copy, bytes, 0, bytes.length, start);
      fs.ftruncateSync(copy, size);
    } finally {
      fs.closeSync(copy);
    }
  });
}

/** For a file that has no seal. */
export function haveSameContents(copy: string, file: string): boolean {
  if (fs.statSync(copy).size !== fs.statSync(file).size) return false;
  const descriptor = fs.openSync(copy, 'r');
  try {
    const block = Buffer.alloc(BLOCK_BYTES);
    let count = 0;
    for (const { start, bytes } of readWrittenBlocks(file)) {
      if (!bytes.equals(block.subarray(0, fs.readSync(descriptor, block, 0, BLOCK_BYTES, start)))) return false;
      count++;
    }
    for (const _ of readWrittenBlocks(copy)) count--;
    return count === 0;
  } finally {
    fs.closeSync(descriptor);
  }
}
