/**
 * Transfers between accounts, and reads of all accounts. Transfers conserve money, so if they are atomic, every read
 * finds the same total.
 */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

const ACCOUNTS = ['0', '1', '2', '3', '4', '5', '6', '7'];
const READ_PERCENT = 40;
const AMOUNT_MAX = 5;

export const bank = {
  name: 'bank',
  summary: 'transfers between eight accounts, and reads of all balances: the sum stays the same',
  model: 'bank',
  needs: ['read', 'transfer'],
  traits: DEFAULT_TRAITS,
  next({ draw }) {
    if (draw(100) < READ_PERCENT) return readAll;
    const from = draw(ACCOUNTS.length);
    // Any account other than `from`.
    const to = (from + 1 + draw(ACCOUNTS.length - 1)) % ACCOUNTS.length;
    return { f: 'transfer', value: { from: `${from}`, to: `${to}`, amount: 1 + draw(AMOUNT_MAX) } };
  },
  // The final read, after all faults are healed.
  last: () => [readAll],
} satisfies BuiltInWorkload;

const readAll = { f: 'read', value: ACCOUNTS };
