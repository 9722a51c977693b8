/**
 * The titles and sentences for violations of sequential consistency, read-your-writes and monotonic reads, which
 * checker/sessions/ detects. `roles` names the operations that a sentence mentions. `sentence` gets ready-made phrases
 * for each role (kind.ts), and the facts that the detector stored.
 */

import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { defineKind, type OperationPhrases } from './kind.ts';

const describeNoOrder = ({ read }: { readonly read: OperationPhrases }, { summary, rule }: AnomalyFacts): string =>
  `${read.answered()}, but no order explains this and ${rule}: ${summary}`;

export const SESSION_KINDS = {
  'own-write-missed': defineKind({
    title: 'Own write not seen',
    meaning: 'A client must read its own last write, or a newer value. This one read an older value.',
    roles: ['read', 'earlier'],
    sentence: ({ read, earlier }) =>
      `${read.answered()}, although ${earlier.name}, which is newer, ${earlier.acknowledgedBefore(read)}`,
  }),
  'read-went-back': defineKind({
    title: 'Read went back',
    meaning: 'Once a client has read a value, it must never read an older one.',
    roles: ['read', 'earlier'],
    sentence: ({ read, earlier }, { before: earlierValue }) =>
      `${read.answered()}, although ${earlier.name} had seen the newer value ${earlierValue}, ${earlier.before(read)}`,
  }),
  'not-sequential': defineKind({
    title: 'No common order',
    meaning:
      'All clients must see the values of a register in one order, which agrees with the order of their own operations.',
    roles: ['read', 'earlier'],
    sentence: ({ read, earlier }, { before: earlierValue, after: laterValue, ...indexes }) =>
      indexes.read === indexes.earlier
        ? `${read.call} took effect, but the value that it expected cannot have been written before it`
        : `${read.call} followed ${earlier.call}, but ${laterValue === undefined ? 'the order of their values is the opposite' : `its value, ${laterValue}, is older than ${earlierValue}`}`,
  }),
  'no-write-fits': defineKind({
    title: 'No write fits',
    meaning:
      'A value that was written several times may come from any of these writes. Here, every choice violates the consistency model.',
    roles: ['read'],
    sentence: describeNoOrder,
  }),
  'keys-out-of-order': defineKind({
    title: 'No order across keys',
    meaning:
      'All clients must see the operations on all keys in one order, which agrees with the order of their own operations.',
    roles: ['read'],
    sentence: describeNoOrder,
  }),
};
