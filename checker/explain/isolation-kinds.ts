/** Anomaly kinds that only the isolation checker reports. */

import { type Facts, kind } from './kind.ts';

/** The report writes these sentences from the example itself (isolation-words.ts). */
const sentence = (_told: object, _facts: Facts): string => 'transactions contradict each other';

export const ISOLATION_KINDS = {
  'dirty-write': kind({
    title: 'Writes mixed up',
    meaning:
      'Of two transactions that write the same keys, one comes first everywhere. Here each came first somewhere.',
    roles: [],
    sentence,
  }),
  'dirty-update': kind({
    title: 'Update of a failed write',
    meaning: 'The client was told that its transaction had no effect. Another one built upon what it wrote.',
    roles: [],
    sentence,
  }),
  'disordered-appends': kind({
    title: 'Appends of one transaction out of order',
    meaning: 'What a transaction appends stands in the list in that order, and all of it or nothing.',
    roles: [],
    sentence,
  }),
  'read-skew': kind({
    title: 'Read skew',
    meaning: 'A transaction must see the data as of one moment. This one saw something new and something old.',
    roles: [],
    sentence,
  }),
};
