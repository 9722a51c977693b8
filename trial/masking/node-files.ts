/**
 * Masks secrets in the files that a trial's nodes have left, once the verdict is in. The files are evidence, so only
 * the bytes of a secret change, and all others keep their positions.
 */

import fs from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { copyNodeFiles, isOutputCopy } from '../../history/store/node-files.ts';
import { knowsSecrets, maskBytes, maskPrivateKeyBytes } from '../../runtime/secrets/mask.ts';
import { KEY_CHARS_MAX } from '../../runtime/secrets/private-keys.ts';
import { BLOCK_BYTES, readWrittenBlocks } from '../../runtime/written-blocks.ts';

const WINDOW_BYTES = 64 * BLOCK_BYTES;
const OVERLAP_BYTES = KEY_CHARS_MAX + BLOCK_BYTES;
const UNPACKED_BYTES_MAX = 64 * 2 ** 20;

type Mask = (bytes: string) => string;

function chooseMask(name: string): Mask {
  if (isOutputCopy(name)) return maskBytes;
  return knowsSecrets() ? (bytes) => maskBytes(bytes, { onlyKnownValues: true }) : maskPrivateKeyBytes;
}

/** Follows no link. */
export function maskNodeFiles(folder: string, name = '.'): void {
  const file = path.join(folder, name);
  try {
    const entry = fs.lstatSync(file);
    if (entry.isDirectory())
      for (const child of fs.readdirSync(file)) maskNodeFiles(folder, path.posix.join(name, child));
    else if (entry.isFile()) {
      const mask = chooseMask(name);
      if (!(/\.t?gz$/.test(name) && maskGzipFile(file, mask))) maskPlainFile(file, mask);
    }
  } catch (error) {
    // A trial may have no files, and a server that runs as another user leaves some that we cannot open.
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
  }
}

/** False if the file cannot be unpacked. */
function maskGzipFile(file: string, mask: Mask): boolean {
  let bytes: string;
  try {
    bytes = gunzipSync(fs.readFileSync(file), { maxOutputLength: UNPACKED_BYTES_MAX }).toString('latin1');
  } catch {
    return false;
  }
  const masked = mask(bytes);
  if (masked !== bytes) {
    makeOwnFile(file);
    fs.writeFileSync(file, gzipSync(Buffer.from(masked, 'latin1')));
  }
  return true;
}

function maskPlainFile(file: string, mask: Mask): void {
  const patches: { start: number; length: number }[] = [];
  for (const { start, bytes } of readWindows(file)) {
    const masked = mask(bytes);
    if (masked !== bytes)
      for (const stars of masked.matchAll(/\*+/g))
        patches.push({ start: start + stars.index, length: stars[0].length });
  }
  if (patches.length === 0) return;
  makeOwnFile(file);
  const descriptor = fs.openSync(file, 'r+');
  try {
    for (const { start, length } of patches) fs.writeSync(descriptor, '*'.repeat(length), start);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** The written parts of a file. Neighbouring windows overlap, so that one of them has a secret on the border whole. */
function* readWindows(file: string): Generator<{ start: number; bytes: string }> {
  let start = 0;
  let bytes = '';
  for (const block of readWrittenBlocks(file)) {
    const isAdjacent = block.start === start + bytes.length;
    if (!isAdjacent || bytes.length >= WINDOW_BYTES) {
      yield { start, bytes };
      bytes = isAdjacent ? bytes.slice(-OVERLAP_BYTES) : '';
      start = block.start - bytes.length;
    }
    bytes += block.bytes.toString('latin1');
  }
  yield { start, bytes };
}

/** Makes the file writable. It may be a hard link to the user's real key, which must stay intact. */
function makeOwnFile(file: string): void {
  const { nlink, mode } = fs.statSync(file);
  if (nlink > 1) {
    copyNodeFiles(file, `${file}.unlinked`);
    fs.renameSync(`${file}.unlinked`, file);
  }
  fs.chmodSync(file, mode | 0o200);
}
