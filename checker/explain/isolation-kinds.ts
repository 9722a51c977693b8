/** Anomaly kinds that only the isolation checker reports. */

import { type Facts, kind } from './kind.ts';

/** The report writes these sentences from the example itself (isolation-words.ts). */
const sentence = (_told: object, _facts: Facts): string => 'transactions contradict each other';

export const ISOLATION_KINDS = {
  'dirty-write': kind({
    title: 'Writes mixed up',
    meaning:
      'Two transactions that write the same keys must be ordered the same way on every key. Here the order differs between keys.',
    roles: [],
    sentence,
  }),
  'dirty-update': kind({
    title: 'Update of a failed write',
    meaning: 'The client was told that its transaction had no effect. Another one built on its write.',
    roles: [],
    sentence,
  }),
  'disordered-appends': kind({
    title: 'Appends of one transaction out of order',
    meaning: 'A transaction’s appends must appear in the list in order, and either all of them or none.',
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
