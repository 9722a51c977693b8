/** A growable list of numbers, backed by a typed array. */
export class GrowingArray<T extends Int32Array | Uint8Array> {
  values: T;
  length = 0;
  private readonly allocate: (length: number) => T;

  constructor(allocate: (length: number) => T, capacity = 1024) {
    this.allocate = allocate;
    this.values = allocate(capacity);
  }

  push(value: number): void {
    if (this.length === this.values.length) {
      const longer = this.allocate(2 * this.length + 1);
      longer.set(this.values);
      this.values = longer;
    }
    this.values[this.length++] = value;
  }

  /** A view of the pushed values, not a copy. */
  get used(): T {
    return this.values.subarray(0, this.length) as T;
  }
}

export const createInt32List = (capacity?: number): GrowingArray<Int32Array> =>
  new GrowingArray((length) => new Int32Array(length), capacity);

export const createByteList = (capacity?: number): GrowingArray<Uint8Array> =>
  new GrowingArray((length) => new Uint8Array(length), capacity);
