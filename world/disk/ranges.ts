/** A set of byte ranges. Each includes its start, but not its end. */
export class Ranges {
  /** Starts and ends in turn, ascending. */
  readonly #bounds: number[] = [];

  set(at: number, end: number, isIn: boolean): void {
    if (at >= end) return;
    const first = this.#countUpTo(at - 1);
    const last = this.#countUpTo(end);
    const needs = (index: number): boolean => (index % 2 === 1) !== isIn;
    this.#bounds.splice(first, last - first, ...(needs(first) ? [at] : []), ...(needs(last) ? [end] : []));
  }

  /** Whether the whole range is in the set, or with `isIn` false, none of it. */
  isAll(at: number, end: number, isIn: boolean): boolean {
    const index = this.#countUpTo(at);
    return (index % 2 === 1) === isIn && (this.#bounds[index] ?? end) >= end;
  }

  /** The starts and ends that lie strictly inside a range. */
  boundsIn(at: number, end: number): number[] {
    return this.#bounds.slice(this.#countUpTo(at), this.#countUpTo(end - 1));
  }

  #countUpTo(offset: number): number {
    let low = 0;
    let high = this.#bounds.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#bounds[middle] as number) <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
