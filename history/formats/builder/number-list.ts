const BLOCK_BITS = 12;
const OFFSET_MASK = 2 ** BLOCK_BITS - 1;

type Block = Int32Array | Float64Array;

/**
 * A growable list of numbers, which the garbage collector does not need to scan. It grows by blocks, so nothing is
 * copied.
 */
export class NumberList {
  readonly #blocks: Block[] = [];
  readonly #Block: new (
    length: number,
  ) => Block;
  length = 0;

  constructor(Block: new (length: number) => Block = Int32Array) {
    this.#Block = Block;
  }

  push(item: number): void {
    if ((this.length & OFFSET_MASK) === 0) this.#blocks.push(new this.#Block(OFFSET_MASK + 1));
    this.set(this.length++, item);
  }

  at(position: number): number | undefined {
    return position < this.length ? this.#blocks[position >> BLOCK_BITS]?.[position & OFFSET_MASK] : undefined;
  }

  set(position: number, item: number): void {
    (this.#blocks[position >> BLOCK_BITS] as Block)[position & OFFSET_MASK] = item;
  }
}
