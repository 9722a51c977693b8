/** A set of byte ranges. Each includes its start, but not its end. */
export class RangeSet {
  /** Alternating starts and ends, ascending. An offset is in the set if an odd number of bounds are at or below it. */
  private readonly bounds: number[] = [];

  /** Adds a range to the set, or removes it if `isMember` is false. */
  set(at: number, end: number, isMember: boolean): void {
    if (at >= end) return;
    const first = this.countBoundsUpTo(at - 1);
    const last = this.countBoundsUpTo(end);
    // After an odd number of bounds, the neighbouring bytes are in the set. A bound is needed where they differ from
    // the range.
    const needsBound = (index: number): boolean => (index % 2 === 1) !== isMember;
    this.bounds.splice(first, last - first, ...(needsBound(first) ? [at] : []), ...(needsBound(last) ? [end] : []));
  }

  /** Whether the whole range is in the set, or with `isMember` false, none of it. */
  isAll(at: number, end: number, isMember: boolean): boolean {
    const index = this.countBoundsUpTo(at);
    return (index % 2 === 1) === isMember && (this.bounds[index] ?? end) >= end;
  }

  /** The starts and ends that lie strictly inside a range. */
  boundsIn(at: number, end: number): number[] {
    return this.bounds.slice(this.countBoundsUpTo(at), this.countBoundsUpTo(end - 1));
  }

  private countBoundsUpTo(offset: number): number {
    let low = 0;
    let high = this.bounds.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.bounds[middle] as number) <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
