/**
 * Holds the contents of the disk model's files in memory, as sparse pages by inode id. Pages of zeros are not stored.
 */

import { isZeros } from '../../../../runtime/written-blocks.ts';
import { BLOCK_BYTES } from '../../../disk/blocks.ts';
import type { FileContents } from '../../../disk/inode.ts';

/** Pages are cut from slabs, because a buffer for each keeps the garbage collector busy. */
const SLAB_BYTES = 16 * BLOCK_BYTES;

const startOfPage = (offset: number): number => offset - (offset % BLOCK_BYTES);

export class PageStore implements FileContents {
  /** The files that changed since somebody cleared this set. */
  readonly changed = new Set<number>();
  readonly #files = new Map<number, Map<number, Uint8Array>>();
  #slab = new Uint8Array();

  /** A file's pages that are not all zeros, by their offsets. */
  pagesOf(id: number): Map<number, Uint8Array> {
    const pages = this.#files.get(id) ?? new Map();
    this.#files.set(id, pages);
    return pages;
  }

  read(id: number, offset: number, length: number): Uint8Array {
    const pages = this.pagesOf(id);
    const bytes = new Uint8Array(length);
    const end = offset + length;
    for (let start = startOfPage(offset); start < end; start += BLOCK_BYTES) {
      const page = pages.get(start);
      const from = Math.max(offset, start);
      if (page !== undefined) bytes.set(page.subarray(from - start, end - start), from - offset);
    }
    return bytes;
  }

  /** The end of the file's last stored page, clamped between `offset` and `end`. Only zeros follow in that range. */
  endOfData(id: number, offset: number, end: number): number {
    let found = offset;
    for (const start of this.pagesOf(id).keys()) found = Math.max(found, start + BLOCK_BYTES);
    return Math.min(found, end);
  }

  write(id: number, offset: number, bytes: Uint8Array): void {
    const pages = this.pagesOf(id);
    this.changed.add(id);
    for (let start = startOfPage(offset); start < offset + bytes.length; start += BLOCK_BYTES) {
      const from = Math.max(offset, start);
      const part = bytes.subarray(from - offset, start + BLOCK_BYTES - offset);
      const isBlank = isZeros(part);
      if (isBlank && !pages.has(start)) continue;
      const page = pages.getOrInsertComputed(start, this.#allocatePage);
      page.set(part, from - start);
      if (isBlank && isZeros(page)) pages.delete(start);
    }
  }

  resize(id: number, size: number): void {
    const pages = this.pagesOf(id);
    for (const start of pages.keys()) if (start >= size) pages.delete(start);
    // Zero the rest of the last page, in case the file grows again.
    this.write(id, size, new Uint8Array(BLOCK_BYTES - (size % BLOCK_BYTES)));
  }

  free(id: number): void {
    this.#files.delete(id);
    this.changed.delete(id);
  }

  readonly #allocatePage = (): Uint8Array => {
    const slab = this.#slab.length > 0 ? this.#slab : new Uint8Array(SLAB_BYTES);
    this.#slab = slab.subarray(BLOCK_BYTES);
    return slab.subarray(0, BLOCK_BYTES);
  };
}
