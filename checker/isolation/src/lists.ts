/** Searches lists. This package imports nothing from the rest of Ordeal. */

/** Binary search: how many items at the start of a list pass a test that all later ones fail. */
export function countLeading<Item>(list: ArrayLike<Item>, passes: (item: Item) => boolean): number {
  let low = 0;
  for (let high = list.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (passes(list[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
