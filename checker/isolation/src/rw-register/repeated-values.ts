/**
 * When a value is written to a register more than once, a read does not identify its write, so there are no edges to
 * follow. Instead, search for a total order that explains every read and respects real time (Wing and Gong, 1993; Lowe,
 * 2017). If one exists, all levels hold. If not, strict serializability is broken and the other levels are undecided.
 */

import { Awaited, Others } from '../awaited-values.ts';
import type { Budget } from '../budget.ts';
import type { Certificate } from '../certificate.ts';
import { connected, type Effect, effectsOf, keysOf, NEVER_ENDED } from '../effects.ts';
import { FAIL, type TransactionHistory, WRITE } from '../history.ts';
import { STRONG } from '../levels.ts';
import { push } from '../lists.ts';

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

export type Search =
  | { readonly outcome: 'holds'; readonly certificate: Certificate }
  /** The transactions that no order explains, whatever the others did, and the registers involved (null means all). */
  | { readonly outcome: 'broken'; readonly core: readonly number[]; readonly keys: readonly number[] | null }
  | { readonly outcome: 'unknown' };

/** An estimate of the memory that one visited state takes. */
const SEEN_BYTES = 60;
/** A Map holds little more than this. */
const SEEN_MAX = 16_000_000;
/** Each independent part gets this many tries, before any gets the rest of the budget. */
const FIRST_TRIES = 5_000_000;
/** This many tries are enough to find an order in most valid histories. */
const QUICK_TRIES_PER_TRANSACTION = 300;
/** Maximum number of register pairs to check in isolation. */
const PAIRS_MAX = 200;
/** Budget for shrinking the core. */
const CORE_TRIES_MAX = 2_000_000;

export const searchOrder = (history: TransactionHistory, budget: Budget): Search => {
  const certificate = findOrder(history, QUICK_TRIES_PER_TRANSACTION * history.size, budget);
  if (certificate !== null) return { outcome: 'holds', certificate };
  const initial = initialOf(history);
  const parts = connected(effectsOf(history), history.keys.length);
  for (const part of parts) {
    const found = coreInFewRegisters(part, initial, budget);
    if (found !== null) return { outcome: 'broken', ...found };
  }
  const orders = parts.map((): ReturnType<typeof orderOf> => 'unknown');
  for (const left of [FIRST_TRIES, Number.MAX_SAFE_INTEGER])
    for (const [at, part] of parts.entries()) {
      if (orders[at] === 'unknown') orders[at] = orderOf(part, initial, { left, budget });
      if (orders[at] === null) return { outcome: 'broken', core: coreOf(part, initial, budget), keys: null };
    }
  const late = certificateOf(orders);
  return late === null ? { outcome: 'unknown' } : { outcome: 'holds', certificate: late };
};

/**
 * An order of all transactions that explains every read; null if none was found.
 * @param triesMax placement attempts per independent part before the search gives up
 */
const findOrder = (history: TransactionHistory, triesMax: number, budget: Budget): Certificate | null =>
  certificateOf(
    connected(effectsOf(history), history.keys.length).map((part) =>
      orderOf(part, initialOf(history), { left: triesMax, budget }),
    ),
  );

const certificateOf = (orders: readonly ReturnType<typeof orderOf>[]): Certificate | null => {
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
  const events = Int32Array.from(moments.flatMap(({ transaction }) => [transaction, ~transaction]));
  return { level: 'serializable', strength: STRONG, events };
};

const initialOf = ({ valueNumbers }: TransactionHistory): number => valueNumbers.get(null) ?? -1;

interface CoreInRegisters {
  readonly core: readonly number[];
  readonly keys: readonly number[];
}

/**
 * A valid order stays valid when the history is projected onto one or two registers. Most violations appear in such a
 * projection, which has far fewer transactions to order.
 */
const coreInFewRegisters = (part: readonly Effect[], initial: number, budget: Budget): CoreInRegisters | null => {
  const byKey = new Map<number, Effect[]>();
  for (const effect of part) for (const key of keysOf(effect)) push(byKey, key, effect);
  const coreAbout = (keys: readonly number[], effects: readonly Effect[]): CoreInRegisters | null => {
    const seen = effects.map((effect) => ({
      ...effect,
      found: only(keys, effect.found),
      left: only(keys, effect.left),
    }));
    const tries = { left: QUICK_TRIES_PER_TRANSACTION * seen.length, budget };
    return orderOf(seen, initial, tries) === null ? { core: coreOf(seen, initial, budget), keys } : null;
  };
  for (const [key, effects] of byKey) {
    const core = coreAbout([key], effects);
    if (core !== null) return core;
  }
  const keys = [...byKey.keys()];
  let pairs = 0;
  for (const [at, one] of keys.entries())
    for (const other of keys.slice(at + 1)) {
      if (pairs++ >= PAIRS_MAX) return null;
      const effects = new Set([...byKey.get(one)!, ...byKey.get(other)!]);
      const core = coreAbout([one, other], [...effects]);
      if (core !== null) return core;
    }
  return null;
};

const only = (keys: readonly number[], pairs: readonly number[]): readonly number[] =>
  pairs.filter((_, at) => keys.includes(pairs[at - (at % 2)]!));

/**
 * Finds a few transactions that have no valid order, whatever the others did. Adds the writers they may have read from.
 */
const coreOf = (all: readonly Effect[], initial: number, budget: Budget): readonly number[] => {
  const tries = { left: CORE_TRIES_MAX, budget };
  const isBroken = (core: readonly Effect[]): boolean => {
    const inCore = new Set(core);
    return orderOf(core, initial, tries, new Others(all.filter((effect) => !inCore.has(effect)))) === null;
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
    for (let from = 0; from < core.length && tries.left > 0; ) {
      const less = [...core.slice(0, from), ...core.slice(from + size)];
      if (less.length > 0 && isBroken(less)) core = less;
      else from += size;
    }
  const withWriters = new Set([...core, ...core.flatMap((reader) => possibleWriters(reader, core, all))]);
  return [...withWriters].map(({ transaction }) => transaction).sort((a, b) => a - b);
};

/**
 * Finds the latest possible writer of each value that `reader` read, unless a core transaction could have written it.
 */
const possibleWriters = (reader: Effect, core: readonly Effect[], all: readonly Effect[]): readonly Effect[] =>
  reader.found.flatMap((key, at) => {
    if (at % 2 === 1) return [];
    const hasWritten = (effect: Effect): boolean =>
      effect !== reader &&
      effect.begin < reader.end &&
      effect.left.some(
        (one, place) => place % 2 === 0 && one === key && effect.left[place + 1] === reader.found[at + 1],
      );
    if (core.some(hasWritten)) return [];
    const writers = all.filter(hasWritten);
    return writers.length === 0 ? [] : [writers.reduce((last, one) => (one.begin > last.begin ? one : last))];
  });

const NOBODY = new Others([]);

/**
 * An order of the transactions, which may omit those with unknown outcomes; null if there is none.
 * @param others transactions whose writes may take effect at any time while they ran, regardless of their other steps
 */
const orderOf = (
  effects: readonly Effect[],
  initial: number,
  tries: { left: number; readonly budget: Budget },
  others = NOBODY,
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
  const before = new Int32Array(2 * count + 1);
  let last = 0;
  for (const node of nodes) {
    next[last] = node;
    before[node] = last;
    last = node;
  }
  const unlink = (node: number): void => {
    next[before[node]!] = next[node]!;
    if (next[node]! >= 0) before[next[node]!] = before[node]!;
  };
  const relink = (node: number): void => {
    next[before[node]!] = node;
    if (next[node]! >= 0) before[next[node]!] = node;
  };

  const state = new Map<number, number>();
  const placed = new Hash();
  const seen = new Map<number, number>();
  const path: {
    readonly node: number;
    readonly replaced: readonly number[];
    readonly isForced: boolean;
    readonly before: number;
  }[] = [];
  /** The latest start among the placed transactions; the next one takes effect after this time. */
  let latest = -1;
  const holds = (key: number): number => state.get(key) ?? initial;
  const awaited = new Awaited(effects);
  const fits = (node: number): boolean => {
    const { found, left } = effects[node - 1]!;
    for (let at = 0; at < found.length; at += 2)
      if (
        holds(found[at]!) !== found[at + 1] &&
        !others.canWrite(found[at]!, found[at + 1]!, latest, effects[node - 1]!.end)
      )
        return false;
    for (let at = 0; at < left.length; at += 2)
      if (awaited.isLost(left[at]!, holds(left[at]!), node - 1, left[at + 1]!, others, latest)) return false;
    return true;
  };
  let unplaced = effects.filter(({ end }) => end !== NEVER_ENDED).length;
  const place = (node: number, isForced: boolean): boolean => {
    const { found, left, begin, end } = effects[node - 1]!;
    const replaced: number[] = [];
    placed.turn(-1, node);
    // Apply the reads too: one of `others` may have just written those values.
    for (const pairs of [found, left])
      for (let at = 0; at < pairs.length; at += 2) {
        const key = pairs[at]!;
        const value = pairs[at + 1]!;
        if (holds(key) === value) continue;
        replaced.push(key, holds(key));
        placed.turn(key, holds(key));
        placed.turn(key, value);
        state.set(key, value);
      }
    path.push({ node, replaced, isForced, before: latest });
    latest = Math.max(latest, begin);
    unlink(node);
    unlink(node + count);
    if (end !== NEVER_ENDED) unplaced--;
    awaited.place(node - 1);
    if (isForced || seen.get(placed.one) !== placed.other) {
      if (!isForced) seen.set(placed.one, placed.other);
      return true;
    }
    takeBack();
    return false;
  };
  const takeBack = (): { readonly node: number; readonly isForced: boolean } => {
    const { node, replaced, isForced, before: previous } = path.pop()!;
    latest = previous;
    relink(node + count);
    relink(node);
    for (let at = replaced.length - 2; at >= 0; at -= 2) {
      const key = replaced[at]!;
      const value = replaced[at + 1]!;
      placed.turn(key, holds(key));
      placed.turn(key, value);
      state.set(key, value);
    }
    placed.turn(-1, node);
    awaited.takeBack(node - 1);
    if (effects[node - 1]!.end !== NEVER_ENDED) unplaced++;
    return { node, isForced };
  };
  const changesNothing = ({ found, left, begin }: Effect): boolean =>
    left.length === 0 &&
    (others === NOBODY || begin <= latest) &&
    found.every((value, at) => at % 2 === 0 || holds(found[at - 1]!) === value);
  /** A read-only transaction that matches the current state can safely be placed at once. */
  const placeReaders = (): void => {
    for (let node = next[0]!; node > 0 && node <= count; ) {
      const following = next[node]!;
      if (changesNothing(effects[node - 1]!)) {
        place(node, true);
        node = next[0]!;
      } else node = following;
    }
  };

  const seenMax = Math.min(SEEN_MAX, tries.budget.memoryBytes / SEEN_BYTES);
  placeReaders();
  for (let node = next[0]!; unplaced > 0; ) {
    if (tries.left % 256 === 0 && (tries.budget.isSpent || seen.size > seenMax)) tries.left = 0;
    if (tries.left-- <= 0) return 'unknown';
    if (node > 0 && node <= count) {
      if (fits(node) && place(node, false)) {
        placeReaders();
        node = next[0]!;
      } else node = next[node]!;
      continue;
    }
    // Reached the end of an unplaced transaction: backtrack.
    let back = path.length === 0 ? null : takeBack();
    while (back?.isForced) back = path.length === 0 ? null : takeBack();
    if (back === null) return null;
    node = next[back.node]!;
  }
  return path.map(({ node }) => effects[node - 1]!);
};

/** Incremental hash of a set of pairs; `turn` toggles a pair. Uses two words because one alone could collide. */
class Hash {
  one = 0;
  other = 0;

  turn(a: number, b: number): void {
    const first = mix(Math.imul(a, 0x9e3779b1) ^ mix(b + 1));
    const second = mix(first ^ Math.imul(b + 7, 0x85ebca6b) ^ a);
    this.one ^= first;
    this.other ^= second;
  }
}

const mix = (number: number): number => {
  let mixed = Math.imul(number ^ (number >>> 16), 0x7feb352d);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x846ca68b);
  return mixed ^ (mixed >>> 16);
};
