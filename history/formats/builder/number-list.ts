/** A growable list of numbers, which the garbage collector does not need to scan. */
export class NumberList {
  #items = new Float64Array(8);
  length = 0;

  push(item: number): void {
    if (this.length === this.#items.length) this.#grow();
    this.#items[this.length++] = item;
  }

  at(position: number): number | undefined {
    return position < this.length ? this.#items[position] : undefined;
  }

  set(position: number, item: number): void {
    this.#items[position] = item;
  }

  /** Room that is never written takes no memory. */
  #grow(): void {
    const items = new Float64Array(4 * this.length);
    items.set(this.#items);
    this.#items = items;
  }
}
