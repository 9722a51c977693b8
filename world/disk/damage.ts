/**
 * Damages a stopped program's files. It aims at written bytes, because logs are often preallocated and almost all
 * zeros.
 */

import fs from 'node:fs';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { relativePath } from '../../runtime/slashes.ts';
import { below, pick } from '../../seed/draw.ts';
import type { Damage, Evidence } from '../world.ts';
import { BLOCK_BYTES } from './blocks.ts';
import { writtenBlocks } from './written-blocks.ts';

/** Only the most recently changed files are candidates: they hold the trial's data. */
const FILES_MAX = 8;
const SCANNED_BYTES_MAX = 64 * 1024 * 1024;
/** The date of a configuration that Ordeal wrote. Damage to it would test other settings, not the store. */
export const NOT_DATA = new Date('2000-01-01');

interface Block {
  readonly file: string;
  readonly start: number;
}

/** Goes by the files' own times, and lets the trial's timers fire between two files. */
export async function damageFiles(directory: string, damage: Damage): Promise<Evidence> {
  const recent = filesBelow(directory).sort((a, b) => b.changedAtMs - a.changedAtMs);
  const blocks: Block[][] = [];
  for (const { file } of recent.slice(0, FILES_MAX)) blocks.push(await setImmediate(blocksOf(file)));
  return damageOneOf(blocks.flat(), directory, damage);
}

/** Takes the files in `recent` first, and others by name, so that the same damage always hits the same place. */
export function damageRecentFiles(directory: string, recent: readonly string[], damage: Damage): Evidence {
  const all = filesBelow(directory).map(({ file }) => file);
  const first = recent.map((name) => path.join(directory, name)).filter((file) => all.includes(file));
  const files = [...new Set([...first, ...all.sort()])];
  return damageOneOf(files.slice(0, FILES_MAX).flatMap(blocksOf), directory, damage);
}

const blocksOf = (file: string): Block[] =>
  Array.from(writtenBlocks(file, SCANNED_BYTES_MAX), ({ start }) => ({ file, start }));

/** Each block is equally likely to be hit. */
function damageOneOf(blocks: readonly Block[], directory: string, { truncate, block, bit }: Damage): Evidence {
  if (blocks.length === 0) return { damaged: false, note: 'the node has written nothing to its directory' };
  const { file, start } = pick(block, blocks);
  const { mode, size } = fs.statSync(file);
  fs.chmodSync(file, 0o600);
  const descriptor = fs.openSync(file, 'r+');
  try {
    const bytes = Buffer.alloc(BLOCK_BYTES);
    fs.readSync(descriptor, bytes, 0, BLOCK_BYTES, start);
    const at = below(bit, bytes.findLastIndex((byte) => byte !== 0) + 1);
    const place = { damaged: true, file: relativePath(directory, file), offset: start + at };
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
    if (!stat?.isFile() || stat.mtimeMs === NOT_DATA.getTime()) return [];
    return stat.size > 0 && stat.nlink === 1 ? [{ file, changedAtMs: stat.mtimeMs }] : [];
  });
}
