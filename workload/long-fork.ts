/**
 * Single-write transactions on write-once registers, and transactions that read several registers. A long fork occurs
 * when one reader sees write A without B, and another sees B without A.
 */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';
import { buildRead, readEach, txn } from './transactions.ts';

const WRITE_PERCENT = 10;
const READS = 3;

export const longFork = {
  name: 'long-fork',
  summary:
    'single writes, and transactions that read several registers: do all readers see the writes in the same order?',
  model: 'rw-register',
  needs: ['txn'],
  keys: 5,
  operationsPerKey: 60,
  traits: DEFAULT_TRAITS,
  next(turn) {
    const key = turn.key();
    // `unique` returns 1 only at its first call for a key, so each key is written once.
    if (turn.draw(100) < WRITE_PERCENT && turn.unique(key) === 1) return txn([['w', key, 1]]);
    const keys = new Set([key, ...Array.from({ length: READS - 1 }, () => turn.key())]);
    return txn([...keys].map(buildRead));
  },
  // The final reads, after all faults are healed.
  last: readEach,
} satisfies BuiltInWorkload;
