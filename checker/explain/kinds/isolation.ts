/** Anomaly kinds that only the isolation checker reports. */

import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { defineKind } from './kind.ts';

/** A placeholder: the report writes the real sentence from the anomaly's example (describe-isolation.ts). */
const sentence = (_phrases: object, _facts: AnomalyFacts): string => 'transactions contradict each other';

export const ISOLATION_KINDS = {
  'dirty-write': defineKind({
    title: 'Writes mixed up',
    meaning:
      'Two transactions that write the same keys must be ordered the same way on every key. Here the order differs between keys.',
    roles: [],
    sentence,
  }),
  'dirty-update': defineKind({
    title: 'Update of a failed write',
    meaning: 'The client was told that its transaction had no effect. Another one built on its write.',
    roles: [],
    sentence,
  }),
  'disordered-appends': defineKind({
    title: 'Appends of one transaction out of order',
    meaning: 'A transaction’s appends must appear in the list in order, and either all of them or none.',
    roles: [],
    sentence,
  }),
  'read-skew': defineKind({
    title: 'Read skew',
    meaning: 'A transaction must see the data as of one moment. This one saw something new and something old.',
    roles: [],
    sentence,
  }),
};
