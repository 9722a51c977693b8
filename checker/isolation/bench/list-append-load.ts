/** Generates a load like Jepsen's list-append workload on the fly, by default against a strictly serializable store. */

/** Returns a seeded generator of random numbers in [0, limit). */
const createRandom = (seed: number): ((limit: number) => number) => {
  let state = seed | 0;
  return (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    return Math.floor(((state >>> 8) / 0x1000000) * limit);
  };
};

export interface ListAppendLoad {
  readonly transactions: number;
  readonly clients: number;
  /** The number of keys in use at a time. A key is replaced after a fixed number of appends. */
  readonly keys?: number;
  readonly appendsPerKey?: number;
  /**
   * strict: a transaction takes effect when it ends. snapshot: it reads the state from when it began, and fails if
   * another transaction has since appended to its lists. lossy: like snapshot, but transactions never fail, so updates
   * get lost.
   */
  readonly store?: 'strict' | 'snapshot' | 'lossy';
  readonly seed?: number;
}

/** An append, or a read of a list's first elements. In an invocation, the length is unused. */
export interface LoadStep {
  readonly isRead: boolean;
  readonly key: number;
  /** What is appended. */
  readonly element: number;
  readonly list: readonly number[];
  readonly length: number;
}

export interface LoadEvents {
  invoke(client: number, steps: readonly LoadStep[]): void;
  /** @param steps null if it failed */
  complete(client: number, steps: readonly LoadStep[] | null): void;
}

interface List {
  readonly key: number;
  readonly list: number[];
  /** Appends that are done or under way. */
  planned: number;
}

export const runLoad = (load: ListAppendLoad, events: LoadEvents): void => {
  const { transactions, clients, keys = 10, appendsPerKey = 62, store = 'strict', seed = 1 } = load;
  const draw = createRandom(seed);
  let nextKey = 0;
  const newList = (): List => ({ key: nextKey++, list: [], planned: 0 });
  const lists = Array.from({ length: keys }, newList);
  /** Half of all steps go to the first key, half of the rest to the next, and so on. */
  const drawStep = () => {
    const isRead = draw(2) === 0;
    const at = Math.min(keys - 1, Math.floor(-Math.log2(1 - draw(1 << 20) / (1 << 20))));
    if (!isRead && lists[at]!.planned >= appendsPerKey) lists[at] = newList();
    const chosen = lists[at]!;
    if (!isRead) chosen.planned++;
    return { isRead, key: chosen.key, element: chosen.planned, list: chosen.list, length: chosen.list.length };
  };
  const inFlight = new Map<number, ReturnType<typeof drawStep>[]>();
  for (let begun = 0; begun < transactions || inFlight.size > 0;) {
    const client = draw(clients);
    const steps = inFlight.get(client);
    if (steps === undefined) {
      if (begun === transactions) continue;
      const chosen = Array.from({ length: 1 + draw(4) }, drawStep);
      if (store !== 'strict') chosen.sort((a, b) => Number(b.isRead) - Number(a.isRead));
      inFlight.set(client, chosen);
      events.invoke(client, chosen);
      begun++;
      continue;
    }
    inFlight.delete(client);
    const hasWriteConflict = steps.some(({ isRead, list, length }) => !isRead && list.length > length);
    if (store === 'snapshot' && hasWriteConflict) events.complete(client, null);
    else
      events.complete(
        client,
        steps.map(({ isRead, key, element, list, length }) => {
          if (!isRead) list.push(element);
          return { isRead, key, element, list, length: isRead && store !== 'strict' ? length : list.length };
        }),
      );
  }
};
