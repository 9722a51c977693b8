/**
 * Tracks which blocks of one file are allocated and written, as ext4's extents do. The disk model (model.ts) uses this
 * to decide whether a write needs free space, and whether it needs a journal commit. Ranges are in bytes, from `at` up
 * to but not including `end`.
 */

import { BLOCK_BYTES } from '../../runtime/written-blocks.ts';
import { RangeSet } from './ranges.ts';

export { BLOCK_BYTES };

const roundDown = (offset: number): number => Math.floor(offset / BLOCK_BYTES) * BLOCK_BYTES;
const roundUp = (offset: number): number => Math.ceil(offset / BLOCK_BYTES) * BLOCK_BYTES;

export class FileBlocks {
  /** Written or reserved. */
  private readonly allocated = new RangeSet();
  private readonly written = new RangeSet();
  /** Written for the first time, which a power cut can still undo. */
  private readonly newlyWritten = new RangeSet();

  /** Gives a structured clone its methods back. That is why no field here or in `RangeSet` is #private. */
  static revive(clone: FileBlocks): void {
    Object.setPrototypeOf(clone, FileBlocks.prototype);
    for (const ranges of [clone.allocated, clone.written, clone.newlyWritten])
      Object.setPrototypeOf(ranges, RangeSet.prototype);
  }

  needSpace(at: number, end: number): boolean {
    return !this.allocated.isAll(at, end, true);
  }

  /** Whether a write here only replaces bytes that are on the drive, and so changes no metadata. */
  areDurable(at: number, end: number): boolean {
    return this.written.isAll(at, end, true) && this.newlyWritten.isAll(at, end, false);
  }

  /** The offsets inside a range at which `areDurable` may change. */
  boundsIn(at: number, end: number): number[] {
    return [...this.written.boundsIn(at, end), ...this.newlyWritten.boundsIn(at, end)];
  }

  reserve(at: number, end: number): void {
    this.allocated.set(roundDown(at), roundUp(end), true);
  }

  /** Records a write that does not merely overwrite durable bytes. */
  markWritten(at: number, end: number): void {
    if (this.written.isAll(at, end, true)) this.newlyWritten.set(at, end, true);
    else this.newlyWritten.set(roundDown(at), roundUp(end), true);
    this.written.set(roundDown(at), roundUp(end), true);
    this.reserve(at, end);
  }

  /** Records that the write which was passed to `markWritten` has become durable. */
  markDurable(at: number, end: number): void {
    this.newlyWritten.set(roundDown(at), roundUp(end), false);
  }

  /** Frees the whole blocks inside a range. */
  free(at: number, end: number): void {
    for (const ranges of [this.allocated, this.written, this.newlyWritten])
      ranges.set(roundUp(at), roundDown(end), false);
  }
}
