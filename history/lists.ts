/** Groups and searches lists. */

export function pushToGroup<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

export function groupBy<Key, Item>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  let previousKey: Key | undefined;
  let group: Item[] | undefined;
  for (const item of items) {
    const key = keyOf(item);
    // Neighbours often have the same key.
    if (group === undefined || key !== previousKey) {
      group = groups.get(key) ?? [];
      if (group.length === 0) groups.set(key, group);
      previousKey = key;
    }
    group.push(item);
  }
  return groups;
}

export function keepFirstByKey<Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): Item[] {
  return [...groupBy(items, keyOf).values()].flatMap((group) => group.slice(0, 1));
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
  groupBy(items, ({ key }) => key);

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
