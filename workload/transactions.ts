/** Builds the transactions of the Elle-style workloads: short lists of micro-operations on short-lived keys. */

import type { WorkloadMicroOp } from '../history/declarations/questions.ts';
import type { Step, Turn } from './workload.ts';

const KEYS_MAX = 4;

/**
 * A transaction on up to four keys. Its micro-operations are sorted by key, because a locking database would otherwise
 * spend the trial on deadlocks.
 */
export function drawTransaction(turn: Turn, microOpsOn: (key: string) => readonly WorkloadMicroOp[]): Step {
  const parts = Array.from({ length: 1 + turn.draw(KEYS_MAX) }, () => microOpsOn(turn.key()));
  return txn(parts.flat().sort(([, a], [, b]) => parseKeyNumber(a) - parseKeyNumber(b)));
}

export const txn = (microOps: readonly WorkloadMicroOp[]): Step => ({ f: 'txn', value: microOps });

export const buildRead = (key: string): WorkloadMicroOp => ['r', key, null];

/** Reads each key that was in use. */
export const readEach = (keys: readonly string[]): readonly Step[] => keys.map((key) => txn([buildRead(key)]));

/** Keys are named "k1", "k2" and so on. */
const parseKeyNumber = (key: string): number => Number(key.slice(1));
