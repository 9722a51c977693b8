/** The emulated machine's kernel and files. It has no disk: the kernel unpacks archives into memory. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ensureCacheFolder } from '../../runtime/c-compiler.ts';
import { Debian } from './debian.ts';

/** The first whose Node is new enough. */
export const RELEASE = 'trixie';
const PACKAGES = ['busybox', 'coreutils', 'dash', 'nodejs', 'python3'];
const UNUSED = ['usr/share/doc', 'usr/share/locale', 'usr/share/man', 'usr/lib/aarch64-linux-gnu/gconv'];

export const CACHE = ensureCacheFolder('arm64');

/** `make` gets an empty folder, and returns the file in it that is to be kept. */
function cached(name: string, make: (folder: string) => string): string {
  const file = path.join(CACHE, name);
  if (fs.existsSync(file)) return file;
  console.log(`making ${file}`);
  const folder = fs.mkdtempSync(`${file}-`);
  try {
    fs.renameSync(make(folder), file);
    return file;
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

export function kernelFile(release: string, name: string): string {
  return cached(`${release}-${name}`, (folder) => new Debian(folder, release).kernel(name));
}

export function systemArchive(): string {
  return cached([RELEASE, ...PACKAGES].join('-'), (folder) => {
    const root = path.join(folder, 'root');
    new Debian(path.join(folder, 'apt'), RELEASE).unpack(PACKAGES, root);
    for (const name of UNUSED) fs.rmSync(path.join(root, name), { recursive: true, force: true });
    for (const name of ['bin', 'lib']) fs.symlinkSync(`usr/${name}`, path.join(root, name));
    fs.writeFileSync(`${root}.cpio`, archiveOf(root));
    return `${root}.cpio`;
  });
}

export function archiveOf(root: string): Buffer {
  const command = 'find . | cpio --create --format=newc --owner=0:0 --quiet';
  return execFileSync('sh', ['-c', command], { cwd: root, maxBuffer: Number.POSITIVE_INFINITY });
}
