/** Writes zip files for tests, also ones that no tool would write. They have no checksums. */

import { deflateRawSync } from 'node:zlib';

export interface ZipEntry {
  readonly name: string;
  readonly data: string | Buffer;
  /** The size that the entry claims. Default: its real one. */
  readonly size?: number;
}

const DEFLATE = 8;

/** Little-endian numbers of 16 bits. */
const encode = (...words: number[]): Buffer => Buffer.from(words.flatMap((word) => [word & 0xff, word >>> 8]));
const split = (value: number): number[] => [value & 0xffff, value >>> 16];

export function buildZip(entries: readonly ZipEntry[]): Buffer {
  let files = Buffer.alloc(0);
  let directory = Buffer.alloc(0);
  for (const { name, data, size = Buffer.byteLength(data) } of entries) {
    const packed = deflateRawSync(data);
    const fields = [20, 0, DEFLATE, 0, 0, 0, 0, ...split(packed.length), ...split(size), name.length, 0];
    const listing = encode(0x4b50, 0x0201, 20, ...fields, 0, 0, 0, 0, 0, ...split(files.length));
    directory = Buffer.concat([directory, listing, Buffer.from(name)]);
    files = Buffer.concat([files, encode(0x4b50, 0x0403, ...fields), Buffer.from(name), packed]);
  }
  const count = entries.length;
  const end = encode(0x4b50, 0x0605, 0, 0, count, count, ...split(directory.length), ...split(files.length), 0);
  return Buffer.concat([files, directory, end]);
}
