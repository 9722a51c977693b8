/** Damages a stopped program's files. It aims at written bytes, because logs are often preallocated and almost all zeros. */

import fs from 'node:fs';
import path from 'node:path';
import { below, pick } from '../../../seed/draw.ts';
import type { Damage, Evidence } from '../../world.ts';

const BLOCK_BYTES = 4096;
const ZEROS = Buffer.alloc(BLOCK_BYTES);
/** Only the most recently changed files are candidates: they hold the trial's data. */
const FILES_MAX = 8;
const SCANNED_BYTES_MAX = 64 * 1024 * 1024;
/** The date of a configuration that Ordeal wrote. Damage to it would test other settings, not the store. */
export const NOT_DATA = new Date('2000-01-01');

/** Each written block is equally likely to be hit. */
export async function damageFiles(directory: string, { truncate, block, bit }: Damage): Promise<Evidence> {
  const recent = filesBelow(directory)
    .filter(({ changedAtMs }) => changedAtMs !== NOT_DATA.getTime())
    .sort((a, b) => b.changedAtMs - a.changedAtMs);
  const blocks = (await Promise.all(recent.slice(0, FILES_MAX).map(({ file }) => writtenBlocks(file)))).flat();
  if (blocks.length === 0) return { damaged: false, note: 'the node has written nothing to its directory' };
  const { file, start } = pick(block, blocks);
  const { mode, size } = fs.statSync(file);
  fs.chmodSync(file, 0o600);
  const descriptor = fs.openSync(file, 'r+');
  try {
    const bytes = Buffer.alloc(BLOCK_BYTES);
    fs.readSync(descriptor, bytes, 0, BLOCK_BYTES, start);
    const at = below(bit, bytes.findLastIndex((byte) => byte !== 0) + 1);
    const place = { damaged: true, file: path.relative(directory, file), offset: start + at };
    if (truncate) {
      fs.ftruncateSync(descriptor, place.offset);
      return { ...place, removedBytes: size - place.offset };
    }
    fs.writeSync(descriptor, Buffer.of(bytes.readUInt8(at) ^ (1 << (bit % 8))), 0, 1, place.offset);
    return { ...place, bit: bit % 8 };
  } finally {
    fs.closeSync(descriptor);
    fs.chmodSync(file, mode);
  }
}

/** Skips symbolic and hard links, which may lead to files outside the trial. */
function filesBelow(directory: string): { file: string; changedAtMs: number }[] {
  return fs.readdirSync(directory).flatMap((name) => {
    const file = path.join(directory, name);
    const stat = fs.lstatSync(file, { throwIfNoEntry: false });
    if (stat?.isDirectory()) return filesBelow(file);
    return stat?.isFile() && stat.size > 0 && stat.nlink === 1 ? [{ file, changedAtMs: stat.mtimeMs }] : [];
  });
}

async function writtenBlocks(file: string): Promise<{ file: string; start: number }[]> {
  const blocks = [];
  let position = 0;
  const chunks = fs.createReadStream(file, { end: SCANNED_BYTES_MAX - 1, highWaterMark: 256 * BLOCK_BYTES });
  for await (const chunk of chunks as AsyncIterable<Buffer>) {
    for (let at = 0; at < chunk.length; at += BLOCK_BYTES) {
      const bytes = chunk.subarray(at, at + BLOCK_BYTES);
      if (!bytes.equals(ZEROS.subarray(0, bytes.length))) blocks.push({ file, start: position + at });
    }
    position += chunk.length;
  }
  return blocks;
}
