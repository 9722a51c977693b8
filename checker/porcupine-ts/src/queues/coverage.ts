/** A segment tree that counts the intervals covering each position, as intervals are added and removed. */

export interface Coverage {
  /** Adds (1) or removes (-1) the inclusive interval first … last; does nothing if last < first. O(log n). */
  add(first: number, last: number, amount: 1 | -1): void;
  /** The first uncovered position at or after `start`; the number of positions if there is none. O(log n). */
  nextFree(start: number): number;
}

export const createCoverage = (positions: number): Coverage => {
  let leaves = 1;
  while (leaves < positions) leaves *= 2;
  /** For each node, the number of intervals that cover its whole range, excluding those counted at its ancestors. */
  const coverCount = new Int32Array(2 * leaves);
  /** For each node, the minimum coverage in its range, also excluding its ancestors. */
  const minCoverage = new Int32Array(2 * leaves);

  const addTo = (node: number, amount: number): void => {
    coverCount[node]! += amount;
    minCoverage[node]! += amount;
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
        minCoverage[node] = coverCount[node]! + Math.min(minCoverage[2 * node]!, minCoverage[2 * node + 1]!);
  };

  /**
   * Finds the first uncovered position at or after `start` under this node, or returns -1. The node's range starts at
   * `begin`.
   */
  const descend = (node: number, begin: number, size: number, ancestorCover: number, start: number): number => {
    if (begin + size <= start || ancestorCover + minCoverage[node]! > 0) return -1;
    if (size === 1) return begin;
    const half = size / 2;
    const left = descend(2 * node, begin, half, ancestorCover + coverCount[node]!, start);
    return left >= 0 ? left : descend(2 * node + 1, begin + half, half, ancestorCover + coverCount[node]!, start);
  };

  return {
    add,
    nextFree(start) {
      if (start >= positions) return positions;
      const found = descend(1, 0, leaves, 0, start);
      return found < 0 || found >= positions ? positions : found;
    },
  };
};
