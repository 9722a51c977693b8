/**
 * When a value is written to a register more than once, a read does not identify its write, so there are no edges to
 * follow. Instead, search for a total order that explains every read and respects real time (Wing and Gong, 1993; Lowe,
 * 2017). If one exists, all levels hold. If not, strict serializability is broken and the other levels are undecided.
 */

import type { Budget } from '../../budget.ts';
import type { Certificate } from '../../certificate/certificate.ts';
import { FAIL, type TransactionHistory, WRITE } from '../../history/history.ts';
import { STRONG } from '../../levels/levels.ts';
import { AwaitedValues, OmittedWriters } from './awaited-values.ts';
import { computeEffects, type Effect, keysOf, NEVER_ENDED, partitionBySharedKeys } from './effects.ts';

/** Whether any register received the same value twice. The initial value counts as already written. */
export const hasRepeatedValues = ({
  outcome,
  stepsFrom,
  stepsTo,
  stepKind,
  stepKey,
  stepValue,
  ...history
}: TransactionHistory): boolean => {
  const initial = history.valueNumbers.get(null) ?? -1;
  /** Most values go to one key only, and never reach the slower set. */
  const firstKey = new Int32Array(history.values.length).fill(-1);
  const written = new Set<number>();
  for (let transaction = 0; transaction < history.size; transaction++)
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      if (stepKind[step] !== WRITE || outcome[transaction] === FAIL) continue;
      const value = stepValue[step]!;
      const write = stepKey[step]! * history.values.length + value;
      if (value === initial || firstKey[value] === stepKey[step]) return true;
      if (firstKey[value] === -1) firstKey[value] = stepKey[step]!;
      else if (written.has(write)) return true;
      else written.add(write);
    }
  return false;
};

export type SerialOrderResult =
  | { readonly outcome: 'holds'; readonly certificate: Certificate }
  /**
   * The core is a small set of transactions that no order explains, whatever the others did. `keys` are the registers
   * involved (null means all).
   */
  | { readonly outcome: 'broken'; readonly core: readonly number[]; readonly keys: readonly number[] | null }
  | { readonly outcome: 'unknown' };

/** An estimate of the memory that one visited state takes. */
const VISITED_BYTES = 60;
/** A Map holds little more than this. */
const VISITED_MAX = 16_000_000;
/** A try is one step of the search. Each independent part gets this many, before any gets the rest of the budget. */
const FIRST_ROUND_TRIES = 5_000_000;
/** This many tries are enough to find an order in most valid histories. */
const QUICK_TRIES_PER_TRANSACTION = 300;
/** Maximum number of register pairs to check in isolation. */
const PAIRS_MAX = 200;
/** The tries for shrinking a violation to a few transactions. */
const CORE_TRIES_MAX = 2_000_000;

/**
 * Tries the cheap methods first: a short search, then a violation within one or two registers, and only then the full
 * search.
 */
export const searchSerialOrder = (history: TransactionHistory, budget: Budget): SerialOrderResult => {
  const certificate = findCertificate(history, QUICK_TRIES_PER_TRANSACTION * history.size, budget);
  if (certificate !== null) return { outcome: 'holds', certificate };
  const initial = initialValueOf(history);
  const parts = partitionBySharedKeys(computeEffects(history), history.keys.length);
  for (const part of parts) {
    const found = findCoreInProjections(part, initial, budget);
    if (found !== null) return { outcome: 'broken', ...found };
  }
  const orders = parts.map((): ReturnType<typeof linearize> => 'unknown');
  for (const left of [FIRST_ROUND_TRIES, Number.MAX_SAFE_INTEGER])
    for (const [at, part] of parts.entries()) {
      if (orders[at] === 'unknown') orders[at] = linearize(part, initial, { left, budget });
      if (orders[at] === null) return { outcome: 'broken', core: minimiseCore(part, initial, budget), keys: null };
    }
  const merged = mergeIntoCertificate(orders);
  return merged === null ? { outcome: 'unknown' } : { outcome: 'holds', certificate: merged };
};

/**
 * An order of all transactions that explains every read; null if none was found.
 * @param triesMax placement attempts per independent part before the search gives up
 */
const findCertificate = (history: TransactionHistory, triesMax: number, budget: Budget): Certificate | null =>
  mergeIntoCertificate(
    partitionBySharedKeys(computeEffects(history), history.keys.length).map((part) =>
      linearize(part, initialValueOf(history), { left: triesMax, budget }),
    ),
  );

const mergeIntoCertificate = (orders: readonly ReturnType<typeof linearize>[]): Certificate | null => {
  const moments: { readonly transaction: number; readonly at: number }[] = [];
  for (const order of orders) {
    if (order === null || order === 'unknown') return null;
    // Give each transaction its earliest possible time, so that the orders of all parts can be merged.
    let at = -1;
    for (const { transaction, begin } of order) {
      at = Math.max(at, begin);
      moments.push({ transaction, at });
    }
  }
  moments.sort((a, b) => a.at - b.at);
  // A certificate lists the snapshot of transaction t as t, and its commit as ~t.
  const events = Int32Array.from(moments.flatMap(({ transaction }) => [transaction, ~transaction]));
  return { level: 'serializable', strength: STRONG, events };
};

/** The history's number for null, which every register holds at first. If null never occurs, -1 matches no read. */
const initialValueOf = ({ valueNumbers }: TransactionHistory): number => valueNumbers.get(null) ?? -1;

interface CoreInRegisters {
  readonly core: readonly number[];
  readonly keys: readonly number[];
}

/**
 * A valid order stays valid when the history is projected onto one or two registers. Most violations appear in such a
 * projection, which has far fewer transactions to order.
 */
const findCoreInProjections = (part: readonly Effect[], initial: number, budget: Budget): CoreInRegisters | null => {
  const byKey = new Map<number, Effect[]>();
  for (const effect of part) for (const key of keysOf(effect)) byKey.getOrInsert(key, []).push(effect);
  const findCoreOnKeys = (keys: readonly number[], effects: readonly Effect[]): CoreInRegisters | null => {
    const projected = effects.map(
      (effect): Effect => ({
        ...effect,
        reads: projectPairs(keys, effect.reads),
        writes: projectPairs(keys, effect.writes),
      }),
    );
    const tries = { left: QUICK_TRIES_PER_TRANSACTION * projected.length, budget };
    return linearize(projected, initial, tries) === null
      ? { core: minimiseCore(projected, initial, budget), keys }
      : null;
  };
  for (const [key, effects] of byKey) {
    const core = findCoreOnKeys([key], effects);
    if (core !== null) return core;
  }
  const keys = [...byKey.keys()];
  let pairs = 0;
  for (const [at, firstKey] of keys.entries())
    for (const secondKey of keys.slice(at + 1)) {
      if (pairs++ >= PAIRS_MAX) return null;
      const effects = new Set([...byKey.get(firstKey)!, ...byKey.get(secondKey)!]);
      const core = findCoreOnKeys([firstKey, secondKey], [...effects]);
      if (core !== null) return core;
    }
  return null;
};

/** Keeps the given keys in a list of alternating keys and values. */
const projectPairs = (keys: readonly number[], pairs: readonly number[]): readonly number[] =>
  pairs.filter((_, at) => keys.includes(pairs[at - (at % 2)]!));

/**
 * Finds a core: a few transactions that have no valid order, whatever the others did. Adds the writers they may have
 * read from.
 */
const minimiseCore = (all: readonly Effect[], initial: number, budget: Budget): readonly number[] => {
  const tries = { left: CORE_TRIES_MAX, budget };
  const isBroken = (core: readonly Effect[]): boolean => {
    const inCore = new Set(core);
    return linearize(core, initial, tries, new OmittedWriters(all.filter((effect) => !inCore.has(effect)))) === null;
  };
  let core = [...all].sort((a, b) => a.end - b.end);
  // Binary search for the shortest prefix, by end time, that is still a violation.
  let low = 1;
  let high = core.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBroken(core.slice(0, middle))) high = middle;
    else low = middle + 1;
  }
  core = core.slice(0, high);
  for (let size = core.length >>> 1; size > 0; size >>>= 1)
    for (let from = 0; from < core.length && tries.left > 0;) {
      const smaller = [...core.slice(0, from), ...core.slice(from + size)];
      if (smaller.length > 0 && isBroken(smaller)) core = smaller;
      else from += size;
    }
  const withWriters = new Set([...core, ...core.flatMap((reader) => findPossibleWriters(reader, core, all))]);
  return [...withWriters].map(({ transaction }) => transaction).sort((a, b) => a - b);
};

/**
 * Finds the latest possible writer of each value that `reader` read, unless a core transaction could have written it.
 */
const findPossibleWriters = (reader: Effect, core: readonly Effect[], all: readonly Effect[]): readonly Effect[] =>
  reader.reads.flatMap((key, at) => {
    // `reads` and `writes` alternate keys and values.
    const isKey = at % 2 === 0;
    if (!isKey) return [];
    const hasWritten = (effect: Effect): boolean =>
      effect !== reader &&
      effect.begin < reader.end &&
      effect.writes.some(
        (writtenKey, index) =>
          index % 2 === 0 && writtenKey === key && effect.writes[index + 1] === reader.reads[at + 1],
      );
    if (core.some(hasWritten)) return [];
    const writers = all.filter(hasWritten);
    return writers.length === 0 ? [] : [writers.reduce((last, writer) => (writer.begin > last.begin ? writer : last))];
  });

const NONE_OMITTED = new OmittedWriters([]);

/**
 * Returns a serial order of the transactions, which may omit indeterminate ones; null if there is none.
 *
 * This is a depth-first search over a linked list of the starts and ends of the unplaced transactions. Any transaction
 * that starts before the first end in the list may come next. Each configuration (the placed set and the register
 * values) is explored once.
 * @param omitted transactions whose writes may take effect at any time while they ran, regardless of their other steps
 */
const linearize = (
  effects: readonly Effect[],
  initial: number,
  tries: { left: number; readonly budget: Budget },
  omitted = NONE_OMITTED,
): readonly Effect[] | null | 'unknown' => {
  if (effects.some(({ contradictsItself }) => contradictsItself)) return null;
  if (tries.budget.isSpent) {
    tries.left = 0;
    return 'unknown';
  }
  const count = effects.length;
  /** Nodes of a time-ordered linked list: 0 is the head, 1 to `count` are the starts, and the rest are the ends. */
  const nodes = [...effects.keys()].flatMap((at) => [at + 1, at + 1 + count]);
  const timeOf = (node: number): number => (node <= count ? effects[node - 1]!.begin : effects[node - 1 - count]!.end);
  nodes.sort((a, b) => timeOf(a) - timeOf(b) || a - b);
  const next = new Int32Array(2 * count + 1).fill(-1);
  const previous = new Int32Array(2 * count + 1);
  let last = 0;
  for (const node of nodes) {
    next[last] = node;
    previous[node] = last;
    last = node;
  }
  const unlink = (node: number): void => {
    next[previous[node]!] = next[node]!;
    if (next[node]! >= 0) previous[next[node]!] = previous[node]!;
  };
  const relink = (node: number): void => {
    next[previous[node]!] = node;
    if (next[node]! >= 0) previous[next[node]!] = node;
  };

  const state = new Map<number, number>();
  /** Hashes the configuration: a pair (key, value) for each register, and (-1, node) for each placed transaction. */
  const hash = new PairSetHash();
  const visited = new Map<number, number>();
  const path: {
    readonly node: number;
    /** The overwritten state, as alternating keys and values. */
    readonly replaced: readonly number[];
    /** The placement was not a choice, so backtracking tries no alternative to it. */
    readonly isForced: boolean;
    readonly previousLatestStart: number;
  }[] = [];
  /** The latest start among the placed transactions; the next one takes effect after this time. */
  let latestStart = -1;
  const currentValue = (key: number): number => state.get(key) ?? initial;
  const awaited = new AwaitedValues(effects);
  const canPlace = (node: number): boolean => {
    const { reads, writes } = effects[node - 1]!;
    for (let at = 0; at < reads.length; at += 2)
      if (
        currentValue(reads[at]!) !== reads[at + 1] &&
        !omitted.canWrite(reads[at]!, reads[at + 1]!, latestStart, effects[node - 1]!.end)
      )
        return false;
    for (let at = 0; at < writes.length; at += 2)
      if (
        awaited.wouldLoseValue(writes[at]!, currentValue(writes[at]!), node - 1, writes[at + 1]!, omitted, latestStart)
      )
        return false;
    return true;
  };
  let unplacedCompletedCount = effects.filter(({ end }) => end !== NEVER_ENDED).length;
  /** Appends a transaction to the order. If that leads to a visited configuration, undoes it and returns false. */
  const place = (node: number, isForced: boolean): boolean => {
    const { reads, writes, begin, end } = effects[node - 1]!;
    const replaced: number[] = [];
    hash.toggle(-1, node);
    // Apply the reads too: an omitted transaction may have just written those values.
    for (const pairs of [reads, writes])
      for (let at = 0; at < pairs.length; at += 2) {
        const key = pairs[at]!;
        const value = pairs[at + 1]!;
        if (currentValue(key) === value) continue;
        replaced.push(key, currentValue(key));
        hash.toggle(key, currentValue(key));
        hash.toggle(key, value);
        state.set(key, value);
      }
    path.push({ node, replaced, isForced, previousLatestStart: latestStart });
    latestStart = Math.max(latestStart, begin);
    unlink(node);
    unlink(node + count);
    if (end !== NEVER_ENDED) unplacedCompletedCount--;
    awaited.place(node - 1);
    if (isForced || visited.get(hash.low) !== hash.high) {
      if (!isForced) visited.set(hash.low, hash.high);
      return true;
    }
    unplaceLast();
    return false;
  };
  const unplaceLast = (): { readonly node: number; readonly isForced: boolean } => {
    const { node, replaced, isForced, previousLatestStart } = path.pop()!;
    latestStart = previousLatestStart;
    relink(node + count);
    relink(node);
    for (let at = replaced.length - 2; at >= 0; at -= 2) {
      const key = replaced[at]!;
      const value = replaced[at + 1]!;
      hash.toggle(key, currentValue(key));
      hash.toggle(key, value);
      state.set(key, value);
    }
    hash.toggle(-1, node);
    awaited.unplace(node - 1);
    if (effects[node - 1]!.end !== NEVER_ENDED) unplacedCompletedCount++;
    return { node, isForced };
  };
  const isMatchingReadOnly = ({ reads, writes, begin }: Effect): boolean =>
    writes.length === 0 &&
    // Advancing `latestStart` could rule out the write of an omitted transaction.
    (omitted === NONE_OMITTED || begin <= latestStart) &&
    reads.every((value, at) => at % 2 === 0 || currentValue(reads[at - 1]!) === value);
  /** A read-only transaction that matches the current state can safely be placed at once. */
  const placeReaders = (): void => {
    for (let node = next[0]!; node > 0 && node <= count;) {
      const following = next[node]!;
      if (isMatchingReadOnly(effects[node - 1]!)) {
        place(node, true);
        node = next[0]!;
      } else node = following;
    }
  };

  const visitedMax = Math.min(VISITED_MAX, tries.budget.memoryBytes / VISITED_BYTES);
  placeReaders();
  for (let node = next[0]!; unplacedCompletedCount > 0;) {
    if (tries.left % 256 === 0 && (tries.budget.isSpent || visited.size > visitedMax)) tries.left = 0;
    if (tries.left-- <= 0) return 'unknown';
    if (node > 0 && node <= count) {
      if (canPlace(node) && place(node, false)) {
        placeReaders();
        node = next[0]!;
      } else node = next[node]!;
      continue;
    }
    // Reached the end of an unplaced transaction: backtrack.
    let undone = path.length === 0 ? null : unplaceLast();
    while (undone?.isForced) undone = path.length === 0 ? null : unplaceLast();
    if (undone === null) return null;
    node = next[undone.node]!;
  }
  return path.map(({ node }) => effects[node - 1]!);
};

/** Incremental (Zobrist) hash of a set of pairs. It has two words because one alone could collide. */
class PairSetHash {
  low = 0;
  high = 0;

  toggle(a: number, b: number): void {
    const first = mix(Math.imul(a, 0x9e3779b1) ^ mix(b + 1));
    const second = mix(first ^ Math.imul(b + 7, 0x85ebca6b) ^ a);
    this.low ^= first;
    this.high ^= second;
  }
}

const mix = (number: number): number => {
  let mixed = Math.imul(number ^ (number >>> 16), 0x7feb352d);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x846ca68b);
  return mixed ^ (mixed >>> 16);
};
