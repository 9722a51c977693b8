/** Groups and searches lists. */

export function keepFirstByKey<Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): Item[] {
  return [...Map.groupBy(items, keyOf).values()].flatMap((group) => group.slice(0, 1));
}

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

export const groupByKey = <Item extends { readonly key: string | null }>(items: Iterable<Item>) =>
  Map.groupBy(items, ({ key }) => key);

/** Lists the first names, with an ellipsis for the rest. */
export const formatNames = (names: readonly string[], max = 8): string =>
  names.slice(0, max).join(', ') + (names.length > max ? ', …' : '');

/** The `max` items of lowest rank, in their original order. */
export function keepLowestRanked<T>(items: readonly T[], max: number, rank: (item: T) => number): T[] {
  if (items.length <= max) return [...items];
  const ranked = items.map((item, i) => ({ item, i, rank: rank(item) }));
  ranked.sort((a, b) => a.rank - b.rank || a.i - b.i);
  return ranked
    .slice(0, max)
    .sort((a, b) => a.i - b.i)
    .map((entry) => entry.item);
}
