const BLOCK_BITS = 12;
const OFFSET_MASK = 2 ** BLOCK_BITS - 1;

/**
 * A growable list of 32-bit integers, which the garbage collector does not need to scan. It grows by blocks, so nothing
 * is copied.
 */
export class Int32List {
  readonly #blocks: Int32Array[] = [];
  length = 0;

  push(item: number): void {
    if ((this.length & OFFSET_MASK) === 0) this.#blocks.push(new Int32Array(OFFSET_MASK + 1));
    this.set(this.length++, item);
  }

  at(position: number): number | undefined {
    return position < this.length ? this.#blocks[position >> BLOCK_BITS]?.[position & OFFSET_MASK] : undefined;
  }

  set(position: number, item: number): void {
    (this.#blocks[position >> BLOCK_BITS] as Int32Array)[position & OFFSET_MASK] = item;
  }
}
