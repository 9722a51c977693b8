/** A growable list of 32-bit integers, which the garbage collector does not need to scan. */
export class Integers {
  #items = new Int32Array(1024);
  length = 0;

  push(item: number): void {
    if (this.length === this.#items.length) {
      const more = new Int32Array(2 * this.length);
      more.set(this.#items);
      this.#items = more;
    }
    this.#items[this.length++] = item;
  }

  at(position: number): number | undefined {
    return position < this.length ? this.#items[position] : undefined;
  }

  set(position: number, item: number): void {
    this.#items[position] = item;
  }
}
