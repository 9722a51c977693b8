/**
 * Corrupts one file of a stopped node, by flipping a bit or truncating it. Only blocks that hold non-zero bytes are
 * candidates, because logs are often preallocated and almost all zeros.
 */

import fs from 'node:fs';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { below, pick } from '../../runtime/draw.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { readWrittenBlocks } from '../../runtime/written-blocks.ts';
import type { Evidence, FileDamage } from '../world.ts';
import { BLOCK_BYTES } from './blocks.ts';

/** Only the most recently changed files are candidates: they hold the trial's data. */
export const RECENT_FILES_MAX = 8;
const SCANNED_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Ordeal gives this modification time to the configuration files that it writes, so that they are skipped here.
 * Damaging them would test other settings, not the store.
 */
export const CONFIG_FILE_MTIME = new Date('2000-01-01');

interface Block {
  readonly file: string;
  readonly start: number;
}

/**
 * Chooses among the files with the latest modification times. Yields between files, so that the trial's timers can
 * fire.
 */
export async function damageFiles(directory: string, damage: FileDamage): Promise<Evidence> {
  const recent = listDataFiles(directory).sort((a, b) => b.changedAtMs - a.changedAtMs);
  const blocks: Block[][] = [];
  for (const { file } of recent.slice(0, RECENT_FILES_MAX)) blocks.push(await setImmediate(listWrittenBlocks(file)));
  return damageOneBlock(blocks.flat(), directory, damage);
}

/** The deterministic variant, for the simulator. It prefers the files in `recent`, and orders the others by name. */
export function damageRecentFiles(directory: string, recent: readonly string[], damage: FileDamage): Evidence {
  const all = listDataFiles(directory).map(({ file }) => file);
  const first = recent.map((name) => path.join(directory, name)).filter((file) => all.includes(file));
  const files = [...new Set([...first, ...all.sort()])];
  return damageOneBlock(files.slice(0, RECENT_FILES_MAX).flatMap(listWrittenBlocks), directory, damage);
}

const listWrittenBlocks = (file: string): Block[] =>
  Array.from(readWrittenBlocks(file, SCANNED_BYTES_MAX), ({ start }) => ({ file, start }));

/**
 * `block` and `bit` are random 32-bit numbers. The first picks a block, each equally likely, and the second a position
 * up to its last non-zero byte.
 */
function damageOneBlock(blocks: readonly Block[], directory: string, { truncate, block, bit }: FileDamage): Evidence {
  if (blocks.length === 0) return { damaged: false, note: 'the node has written nothing to its directory' };
  const { file, start } = pick(block, blocks);
  const { mode, size } = fs.statSync(file);
  fs.chmodSync(file, 0o600);
  const descriptor = fs.openSync(file, 'r+');
  try {
    const bytes = Buffer.alloc(BLOCK_BYTES);
    fs.readSync(descriptor, bytes, 0, BLOCK_BYTES, start);
    const offsetInBlock = below(bit, bytes.findLastIndex((byte) => byte !== 0) + 1);
    const evidence = { damaged: true, file: relativePath(directory, file), offset: start + offsetInBlock };
    if (truncate) {
      fs.ftruncateSync(descriptor, evidence.offset);
      return { ...evidence, removedBytes: size - evidence.offset };
    }
    fs.writeSync(descriptor, Buffer.of(bytes.readUInt8(offsetInBlock) ^ (1 << (bit % 8))), 0, 1, evidence.offset);
    return { ...evidence, bit: bit % 8 };
  } finally {
    fs.closeSync(descriptor);
    fs.chmodSync(file, mode);
  }
}

/** Skips symbolic and hard links, which may lead to files outside the trial. */
function listDataFiles(directory: string): { file: string; changedAtMs: number }[] {
  return fs.readdirSync(directory).flatMap((name) => {
    const file = path.join(directory, name);
    const stat = fs.lstatSync(file, { throwIfNoEntry: false });
    if (stat?.isDirectory()) return listDataFiles(file);
    if (!stat?.isFile() || stat.mtimeMs === CONFIG_FILE_MTIME.getTime()) return [];
    return stat.size > 0 && stat.nlink === 1 ? [{ file, changedAtMs: stat.mtimeMs }] : [];
  });
}
