/**
 * What ext4 would know about a file's blocks. That decides whether a write needs free space, and whether it needs the
 * journal.
 */

import { Ranges } from './ranges.ts';

export const BLOCK_BYTES = 4096;

const down = (offset: number): number => Math.floor(offset / BLOCK_BYTES) * BLOCK_BYTES;
const up = (offset: number): number => Math.ceil(offset / BLOCK_BYTES) * BLOCK_BYTES;

export class Blocks {
  /** Written or reserved. */
  readonly #allocated = new Ranges();
  readonly #written = new Ranges();
  /** Written for the first time, which a power cut can still undo. */
  readonly #fresh = new Ranges();

  needSpace(at: number, end: number): boolean {
    return !this.#allocated.isAll(at, end, true);
  }

  /** Whether a write here only replaces bytes that are on the drive, and so changes no metadata. */
  areDurable(at: number, end: number): boolean {
    return this.#written.isAll(at, end, true) && this.#fresh.isAll(at, end, false);
  }

  /** The offsets inside a range at which `areDurable` may change. */
  boundsIn(at: number, end: number): number[] {
    return [...this.#written.boundsIn(at, end), ...this.#fresh.boundsIn(at, end)];
  }

  reserve(at: number, end: number): void {
    this.#allocated.set(down(at), up(end), true);
  }

  /** For a write that is not in place. */
  fill(at: number, end: number): void {
    if (this.#written.isAll(at, end, true)) this.#fresh.set(at, end, true);
    else this.#fresh.set(down(at), up(end), true);
    this.#written.set(down(at), up(end), true);
    this.reserve(at, end);
  }

  /** The write that filled this range has become durable. */
  settle(at: number, end: number): void {
    this.#fresh.set(down(at), up(end), false);
  }

  /** Frees the whole blocks inside a range. */
  free(at: number, end: number): void {
    for (const ranges of [this.#allocated, this.#written, this.#fresh]) ranges.set(up(at), down(end), false);
  }
}
