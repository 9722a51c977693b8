/**
 * Builds and caches the kernel and the initramfs of the arm64 guest in which main.ts runs tests. The guest has no disk.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ensureCacheFolder } from '../../runtime/c-compiler.ts';
import { DebianPackages } from '../debian-packages.ts';

export const KERNEL_RELEASE = 'trixie';
/** No Debian release has Node 26. This one has 24, which is enough for the bundled tests. */
const RELEASE = 'forky';
const PACKAGES = ['busybox', 'coreutils', 'dash', 'nodejs', 'python3'];
const UNUSED_FOLDERS = ['usr/share/doc', 'usr/share/locale', 'usr/share/man', 'usr/lib/aarch64-linux-gnu/gconv'];

export const CACHE = ensureCacheFolder('arm64');

/** `make` gets an empty folder, and returns the file in it that is to be kept. */
function ensureCached(name: string, make: (folder: string) => string): string {
  const file = path.join(CACHE, name);
  if (fs.existsSync(file)) return file;
  console.log(`making ${file}`);
  using folder = fs.mkdtempDisposableSync(`${file}-`);
  fs.renameSync(make(folder.path), file);
  return file;
}

export function ensureKernel(release: string, name: string): string {
  return ensureCached(`${release}-${name}`, (folder) =>
    new DebianPackages(folder, release, 'arm64').downloadKernel(name),
  );
}

export function ensureSystemArchive(): string {
  return ensureCached([RELEASE, ...PACKAGES].join('-'), (folder) => {
    const root = path.join(folder, 'root');
    new DebianPackages(path.join(folder, 'apt'), RELEASE, 'arm64').unpack(PACKAGES, root);
    for (const name of UNUSED_FOLDERS) fs.rmSync(path.join(root, name), { recursive: true, force: true });
    for (const name of ['bin', 'lib']) fs.symlinkSync(`usr/${name}`, path.join(root, name));
    fs.writeFileSync(`${root}.cpio`, createCpioArchive(root));
    return `${root}.cpio`;
  });
}

export function createCpioArchive(root: string): Buffer {
  const command = 'find . | cpio --create --format=newc --owner=0:0 --quiet';
  return execFileSync('sh', ['-c', command], { cwd: root, maxBuffer: Number.POSITIVE_INFINITY });
}
