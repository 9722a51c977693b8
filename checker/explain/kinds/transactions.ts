/**
 * The titles and sentences for transaction anomalies, under their standard names (Adya, Weak consistency, 1999).
 * `roles` names the transactions that a sentence mentions. `sentence` gets ready-made phrases for each role (kind.ts),
 * and the detector's facts: `of` is a key, `found` the value read from it, and `circle` a dependency cycle.
 */

import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { defineKind } from './kind.ts';

/** Formats a key and the value read from it, as in "x = 1". */
const formatRead = ({ of: key, found: value }: AnomalyFacts): string => `${key} = ${value}`;

export const TRANSACTION_KINDS = {
  'aborted-read': defineKind({
    title: 'Aborted read',
    meaning: 'The client was told that this transaction had no effect. Another one read what it wrote (G1a).',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} read ${formatRead(facts)}, although ${other.name} failed${other.error}`,
  }),
  'intermediate-read': defineKind({
    title: 'Intermediate read',
    meaning:
      'If a transaction writes a key several times, others may see only the last write. This one saw an earlier write (G1b).',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) => `${read.call} read ${formatRead(facts)}, which ${other.name} replaced itself`,
  }),
  'internal-inconsistency': defineKind({
    title: 'Internal inconsistency',
    meaning: 'A transaction’s reads must agree with its own earlier reads and writes. This read does not.',
    roles: ['read'],
    sentence: ({ read }, facts) =>
      typeof facts.of === 'string'
        ? `${read.call} read ${formatRead(facts)}, although it had just found or written ${facts.expected}`
        : `${read.answered()}, which does not end with what it appended itself`,
  }),
  'fractured-read': defineKind({
    title: 'Fractured read',
    meaning: 'A reader that sees one write of a transaction must see all of them. This one saw only some.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} saw only a part of ${other.name}: it still read ${formatRead(facts)}`,
  }),
  'cause-unseen': defineKind({
    title: 'Later write seen without an earlier one',
    meaning: 'A reader that sees a write must see all writes that preceded it. This one missed an earlier write.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} read ${formatRead(facts)}, although it saw a write that came after ${other.name}`,
  }),
  'write-skew': defineKind({
    title: 'Write skew',
    meaning:
      'Transactions must appear to run one at a time, each seeing the writes of those before it. These missed each other’s writes in a way that no order explains (G2-item).',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.call} and ${other.name} each read what the other one replaced`,
  }),
  'long-fork': defineKind({
    title: 'Long fork',
    meaning: 'All clients must see writes in the same order. Here two readers disagree about which of two came first.',
    roles: ['read', 'newer'],
    sentence: ({ read, newer }) => `${read.call} and ${newer.name} saw two writes in opposite orders`,
  }),
  'circular-reads': defineKind({
    title: 'Circular information flow',
    meaning:
      'A transaction must come after any transaction whose writes it sees. Here each would have to come after the other (G1c).',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.call} and ${other.name} each saw what the other one wrote`,
  }),
  'circular-dependencies': defineKind({
    title: 'Circular dependencies',
    meaning:
      'Transactions must appear to run one at a time. The reads of these transactions imply a cycle: each must come before the next, and the last before the first.',
    roles: ['read'],
    sentence: ({ read }, facts) =>
      `by what was read, ${facts.circle?.length ?? 'several'} transactions must each come before the next, and the last before the first; one of them is ${read.call}`,
  }),
};
