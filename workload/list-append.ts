/**
 * Transactions that append to lists and read them. Each value is appended once, so a list identifies, in order, the
 * transactions that changed it. No other workload reveals as much.
 */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';
import { buildRead, drawTransaction, readEach } from './transactions.ts';

const READ_PERCENT = 60;
/** Reading before appending exposes lost updates: two transactions that build on the same list. */
const READ_AND_APPEND_PERCENT = 25;

export const listAppend = {
  name: 'list-append',
  summary: 'transactions that append to lists and read them; fewer keys cause more conflicts',
  model: 'list-append',
  needs: ['txn'],
  keys: 5,
  // About 50 appends per list, because reads return the whole list.
  operationsPerKey: 130,
  traits: DEFAULT_TRAITS,
  next: (turn) =>
    drawTransaction(turn, (key) => {
      const drawn = turn.draw(100);
      if (drawn < READ_PERCENT) return [buildRead(key)];
      const append = ['append', key, turn.unique(key)] as const;
      return drawn < READ_PERCENT + READ_AND_APPEND_PERCENT ? [buildRead(key), append] : [append];
    }),
  // The final reads, after all faults are healed.
  last: readEach,
} satisfies BuiltInWorkload;
