/**
 * Transactions that read and write registers. Every write follows a read of the same key, which identifies the value it
 * replaces and so reveals the version order.
 */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';
import { buildRead, drawTransaction, readEach } from './transactions.ts';

const WRITE_PERCENT = 40;

export const rwRegister = {
  name: 'rw-register',
  summary: 'transactions that read registers, and write some of them; fewer keys cause more conflicts',
  model: 'rw-register',
  needs: ['txn'],
  keys: 5,
  operationsPerKey: 130,
  traits: DEFAULT_TRAITS,
  next: (turn) =>
    drawTransaction(turn, (key) =>
      turn.draw(100) < WRITE_PERCENT ? [buildRead(key), ['w', key, turn.unique(key)]] : [buildRead(key)],
    ),
  // The final reads, after all faults are healed.
  last: readEach,
} satisfies BuiltInWorkload;
