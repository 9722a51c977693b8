/** Models that judge a history of transactions as a whole, not state by state. */

export const TRANSACTION_MODELS = [
  {
    name: 'list-append',
    summary: 'transactions that append to lists and read them; tells which isolation levels hold',
    conventions: 'txn [["append", x, 1], ["r", x, null]] → the same list with what was read in place of null',
  },
  {
    name: 'rw-register',
    summary:
      'transactions that write and read registers, never the same value twice to one; tells which isolation levels hold',
    conventions: 'txn [["w", x, 1], ["r", x, null]] → the same list with what was read in place of null',
  },
  {
    name: 'multi-register',
    summary: 'transactions on registers, expected to be strictly serializable; values may be written again and again',
    conventions: 'txn [["r", x, null], ["w", y, 2]] → the same list with what was read in place of null',
  },
  {
    name: 'bank',
    summary: 'transfers between accounts, and reads of all: the sum stays the same, and no balance is below zero',
    conventions: 'read → {"0": 10, "1": 5}, transfer {"from": 0, "to": 1, "amount": 3}',
  },
] as const;

/** The model names that elle-cli uses. */
export const MODEL_ALIASES: { readonly [name: string]: string } = { 'long-fork': 'rw-register', 'set-full': 'set' };
