/** Short transactions on short-lived keys. */

import type { Json } from '../history/operation.ts';
import type { Step, Turn } from './workload.ts';

const STEPS_MAX = 4;

export type TransactionStep = readonly [f: string, key: string, value: Json];

/**
 * A transaction on up to four keys. Its steps are sorted by key, because a locking database would otherwise spend the
 * trial on deadlocks.
 */
export function transaction(turn: Turn, stepsOn: (key: string) => readonly TransactionStep[]): Step {
  const parts = Array.from({ length: 1 + turn.draw(STEPS_MAX) }, () => stepsOn(turn.key()));
  return txn(parts.flat().sort(([, a], [, b]) => numberOf(a) - numberOf(b)));
}

export const txn = (steps: readonly TransactionStep[]): Step => ({ f: 'txn', value: steps });

export const readOf = (key: string): TransactionStep => ['r', key, null];

/** Reads each key that was in use. */
export const readEach = (keys: readonly string[]): readonly Step[] => keys.map((key) => txn([readOf(key)]));

const numberOf = (key: string): number => Number(key.slice(1));
