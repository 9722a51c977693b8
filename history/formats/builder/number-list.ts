const BLOCK_BITS = 12;
const OFFSET_MASK = 2 ** BLOCK_BITS - 1;

type Block = Int32Array | Float64Array;

/**
 * A growable list of numbers, which the garbage collector does not need to scan. It grows by blocks, so nothing is
 * copied. A block holds 32-bit integers until it gets another number.
 */
export class NumberList {
  readonly #blocks: Block[] = [];
  length = 0;

  push(item: number): void {
    if ((this.length & OFFSET_MASK) === 0) this.#blocks.push(new Int32Array(OFFSET_MASK + 1));
    this.set(this.length++, item);
  }

  at(position: number): number | undefined {
    return position < this.length ? this.#blocks[position >> BLOCK_BITS]?.[position & OFFSET_MASK] : undefined;
  }

  set(position: number, item: number): void {
    const index = position >> BLOCK_BITS;
    if (item !== (item | 0) && this.#blocks[index] instanceof Int32Array)
      this.#blocks[index] = Float64Array.from(this.#blocks[index]);
    (this.#blocks[index] as Block)[position & OFFSET_MASK] = item;
  }
}
