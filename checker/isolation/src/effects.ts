/** The net effect of each transaction on the registers: its external reads and its final writes. */

import { FAIL, INFO, OK, READ, type TransactionHistory, WRITE } from './history.ts';
import { push } from './lists.ts';

/** The `end` of a transaction with an unknown outcome. */
export const NEVER_ENDED = Number.MAX_SAFE_INTEGER;

/** A transaction's external reads (`found`) and final writes (`left`), as alternating keys and values. */
export interface Effect {
  readonly transaction: number;
  readonly found: readonly number[];
  readonly left: readonly number[];
  /** A read disagrees with an earlier read or write of the same transaction. */
  readonly contradictsItself: boolean;
  /** Indices into the history's events. */
  readonly begin: number;
  readonly end: number;
}

export const effectsOf = (history: TransactionHistory): readonly Effect[] => {
  const { size, outcome, stepsFrom, stepsTo, stepKind, stepKey, stepValue, events } = history;
  const begin = new Float64Array(size);
  const end = new Float64Array(size).fill(NEVER_ENDED);
  for (const [at, event] of events.entries()) {
    if (event >= 0) begin[event] = at;
    else end[~event] = at;
  }
  const effects: Effect[] = [];
  for (let transaction = 0; transaction < size; transaction++) {
    if (outcome[transaction] === FAIL) continue;
    const found = new Map<number, number>();
    const left = new Map<number, number>();
    let contradictsItself = false;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      const value = stepValue[step]!;
      if (stepKind[step] === WRITE) left.set(key, value);
      else if (stepKind[step] === READ) {
        const expected = left.get(key) ?? found.get(key);
        if (expected === undefined) found.set(key, value);
        else if (expected !== value) contradictsItself = true;
      }
    }
    if (outcome[transaction] === INFO && left.size === 0) continue;
    effects.push({
      transaction,
      found: [...found].flat(),
      left: [...left].flat(),
      contradictsItself,
      begin: begin[transaction]!,
      end: outcome[transaction] === OK ? end[transaction]! : NEVER_ENDED,
    });
  }
  return effects;
};

/** Groups transactions that share registers, directly or transitively. Each group can be ordered independently. */
export const connected = (effects: readonly Effect[], keys: number): readonly (readonly Effect[])[] => {
  const parent = Int32Array.from({ length: keys }, (_, key) => key);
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
    push(parts, root, effect);
  }
  return [...parts.values()];
};

/** The distinct registers that the transaction read or wrote. */
export const keysOf = ({ found, left }: Effect): readonly number[] => [
  ...new Set([...found, ...left].filter((_, at) => at % 2 === 0)),
];
