/** The bytes of the model's files, in memory. Pages of zeros take none. */

import { BLOCK_BYTES } from '../../../disk/blocks.ts';
import type { FileContents } from '../../../disk/inode.ts';
import { isZeros } from '../../../disk/written-blocks.ts';

const startOfPage = (at: number): number => at - (at % BLOCK_BYTES);

export class Pages implements FileContents {
  /** The files that changed since somebody cleared this set. */
  readonly changed = new Set<number>();
  readonly #files = new Map<number, Map<number, Uint8Array>>();

  /** A file's pages that are not all zeros, by their offsets. */
  of(id: number): Map<number, Uint8Array> {
    const pages = this.#files.get(id) ?? new Map();
    this.#files.set(id, pages);
    return pages;
  }

  read(id: number, at: number, length: number): Uint8Array {
    const pages = this.of(id);
    const bytes = new Uint8Array(length);
    const end = at + length;
    for (let start = startOfPage(at); start < end; start += BLOCK_BYTES) {
      const page = pages.get(start);
      const from = Math.max(at, start);
      if (page !== undefined) bytes.set(page.subarray(from - start, end - start), from - at);
    }
    return bytes;
  }

  endOfData(id: number, at: number, end: number): number {
    let found = at;
    for (const start of this.of(id).keys()) found = Math.max(found, start + BLOCK_BYTES);
    return Math.min(found, end);
  }

  write(id: number, at: number, bytes: Uint8Array): void {
    const pages = this.of(id);
    this.changed.add(id);
    for (let start = startOfPage(at); start < at + bytes.length; start += BLOCK_BYTES) {
      const from = Math.max(at, start);
      const part = bytes.subarray(from - at, start + BLOCK_BYTES - at);
      if (!pages.has(start) && isZeros(part)) continue;
      const page = pages.get(start) ?? new Uint8Array(BLOCK_BYTES);
      page.set(part, from - start);
      if (isZeros(page)) pages.delete(start);
      else pages.set(start, page);
    }
  }

  resize(id: number, size: number): void {
    const pages = this.of(id);
    for (const start of pages.keys()) if (start >= size) pages.delete(start);
    this.write(id, size, new Uint8Array(BLOCK_BYTES - (size % BLOCK_BYTES)));
  }

  free(id: number): void {
    this.#files.delete(id);
    this.changed.delete(id);
  }
}
