/** A segment tree that counts the intervals covering each position, as intervals are added and removed. */

export interface Coverage {
  /** Adds (1) or removes (-1) the inclusive interval first … last; does nothing if last < first. O(log n). */
  add(first: number, last: number, amount: 1 | -1): void;
  /** The first uncovered position at or after `start`; the number of positions if there is none. O(log n). */
  nextFree(start: number): number;
}

export const createCoverage = (places: number): Coverage => {
  let leaves = 1;
  while (leaves < places) leaves *= 2;
  /** For each node, the number of intervals that cover its whole range, excluding those counted at its ancestors. */
  const whole = new Int32Array(2 * leaves);
  /** For each node, the minimum coverage in its range, also excluding its ancestors. */
  const least = new Int32Array(2 * leaves);

  const addTo = (node: number, amount: number): void => {
    whole[node]! += amount;
    least[node]! += amount;
  };

  const add = (first: number, last: number, amount: 1 | -1): void => {
    if (last < first) return;
    let low = first + leaves;
    let high = last + leaves + 1;
    const leftmost = low;
    const rightmost = high - 1;
    for (; low < high; low >>= 1, high >>= 1) {
      if (low & 1) addTo(low++, amount);
      if (high & 1) addTo(--high, amount);
    }
    for (const leaf of leftmost === rightmost ? [leftmost] : [leftmost, rightmost])
      for (let node = leaf >> 1; node >= 1; node >>= 1)
        least[node] = whole[node]! + Math.min(least[2 * node]!, least[2 * node + 1]!);
  };

  /**
   * Finds the first uncovered position at or after `start` under this node, or returns -1. The node's range starts at
   * `begin`.
   */
  const descend = (node: number, begin: number, size: number, above: number, start: number): number => {
    if (begin + size <= start || above + least[node]! > 0) return -1;
    if (size === 1) return begin;
    const half = size / 2;
    const left = descend(2 * node, begin, half, above + whole[node]!, start);
    return left >= 0 ? left : descend(2 * node + 1, begin + half, half, above + whole[node]!, start);
  };

  return {
    add,
    nextFree(start) {
      if (start >= places) return places;
      const found = descend(1, 0, leaves, 0, start);
      return found < 0 || found >= places ? places : found;
    },
  };
};
