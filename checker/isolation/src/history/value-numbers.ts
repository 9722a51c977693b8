/** Numbers values in the order of their first appearance. */
export class ValueNumbers<Value> {
  readonly values: Value[] = [];
  /**
   * For each small integer, its number plus one, or 0 if it has none. Most tests count their keys and values up, and a
   * Map of a million entries is several times slower.
   */
  private readonly ofSmallIntegers: Int32Array;
  private readonly ofOthers = new Map<Value, number>();

  /** @param smallIntegers how many integers, from 0 up, to keep in a table */
  constructor(smallIntegers: number) {
    this.ofSmallIntegers = new Int32Array(smallIntegers);
  }

  get(value: Value): number | undefined {
    if (!this.isSmallInteger(value)) return this.ofOthers.get(value);
    const entry = this.ofSmallIntegers[value]!;
    return entry === 0 ? undefined : entry - 1;
  }

  /** Returns the value's number, which is new if the value is. */
  intern(value: Value): number {
    const known = this.get(value);
    if (known !== undefined) return known;
    const number = this.values.length;
    // Like a Map, this keeps -0 as 0.
    this.values.push(value === 0 ? (0 as Value) : value);
    if (this.isSmallInteger(value)) this.ofSmallIntegers[value] = number + 1;
    else this.ofOthers.set(value, number);
    return number;
  }

  private isSmallInteger(value: Value): value is Value & number {
    return typeof value === 'number' && value >>> 0 === value && value < this.ofSmallIntegers.length;
  }
}
