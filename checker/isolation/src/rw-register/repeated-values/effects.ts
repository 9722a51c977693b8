/**
 * Reduces each transaction to its net effect on the registers: its external reads and its final writes. The search for
 * a serial order (search.ts) works on these.
 */

import { FAIL, INFO, OK, READ, type TransactionHistory, WRITE } from '../../history/history.ts';

/** The `end` of a transaction with an unknown outcome. */
export const NEVER_ENDED = Number.MAX_SAFE_INTEGER;

/**
 * `reads` and `writes` alternate keys and values, both as their numbers in the history: [key, value, key, value, …].
 */
export interface Effect {
  readonly transaction: number;
  readonly reads: readonly number[];
  readonly writes: readonly number[];
  /** A read disagrees with an earlier read or write of the same transaction. */
  readonly contradictsItself: boolean;
  /** Indices into the history's events. */
  readonly begin: number;
  readonly end: number;
}

/** Leaves out failed transactions, and indeterminate ones that write nothing. */
export const computeEffects = (history: TransactionHistory): readonly Effect[] => {
  const { size, outcome, stepsFrom, stepsTo, stepKind, stepKey, stepValue, events } = history;
  const begin = new Float64Array(size);
  const end = new Float64Array(size).fill(NEVER_ENDED);
  // Event t is the invocation of transaction t, and ~t is its completion.
  for (const [at, event] of events.entries()) {
    if (event >= 0) begin[event] = at;
    else end[~event] = at;
  }
  const effects: Effect[] = [];
  for (let transaction = 0; transaction < size; transaction++) {
    if (outcome[transaction] === FAIL) continue;
    const reads = new Map<number, number>();
    const writes = new Map<number, number>();
    let contradictsItself = false;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      const value = stepValue[step]!;
      if (stepKind[step] === WRITE) writes.set(key, value);
      else if (stepKind[step] === READ) {
        const expected = writes.get(key) ?? reads.get(key);
        if (expected === undefined) reads.set(key, value);
        else if (expected !== value) contradictsItself = true;
      }
    }
    if (outcome[transaction] === INFO && writes.size === 0) continue;
    effects.push({
      transaction,
      reads: [...reads].flat(),
      writes: [...writes].flat(),
      contradictsItself,
      begin: begin[transaction]!,
      end: outcome[transaction] === OK ? end[transaction]! : NEVER_ENDED,
    });
  }
  return effects;
};

/** Groups transactions that share registers, directly or transitively. Each group can be ordered independently. */
export const partitionBySharedKeys = (effects: readonly Effect[], keyCount: number): readonly (readonly Effect[])[] => {
  const parent = Int32Array.from({ length: keyCount }, (_, key) => key);
  const rootOf = (key: number): number => {
    let root = key;
    while (parent[root] !== root) root = parent[root] = parent[parent[root]!]!;
    return root;
  };
  for (const effect of effects) for (const key of keysOf(effect)) parent[rootOf(key)] = rootOf(keysOf(effect)[0]!);
  const parts = new Map<number, Effect[]>();
  for (const effect of effects) {
    const [key] = keysOf(effect);
    const root = key === undefined ? -1 : rootOf(key);
    parts.getOrInsert(root, []).push(effect);
  }
  return [...parts.values()];
};

/** The distinct registers that the transaction read or wrote. */
export const keysOf = ({ reads, writes }: Effect): readonly number[] => [
  ...new Set([...reads, ...writes].filter((_, at) => at % 2 === 0)),
];
