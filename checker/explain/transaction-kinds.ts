/** Transaction anomalies, under their standard names (Adya, Weak consistency, 1999). */

import { type Facts, kind } from './kind.ts';

/** Formats a key and the value read from it, as in "x = 1". */
const found = ({ of, found: value }: Facts): string => `${of} = ${value}`;

export const TRANSACTION_KINDS = {
  'aborted-read': kind({
    title: 'Aborted read',
    meaning: 'The client was told that this transaction had no effect. Another one read what it wrote (G1a).',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} read ${found(facts)}, although ${other.name} failed${other.error}`,
  }),
  'intermediate-read': kind({
    title: 'Intermediate read',
    meaning:
      'If a transaction writes a key several times, others may see only the last write. This one saw an earlier write (G1b).',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) => `${read.call} read ${found(facts)}, which ${other.name} replaced itself`,
  }),
  'internal-inconsistency': kind({
    title: 'Internal inconsistency',
    meaning: 'A transaction’s reads must agree with its own earlier reads and writes. This read does not.',
    roles: ['read'],
    sentence: ({ read }, facts) =>
      typeof facts.of === 'string'
        ? `${read.call} read ${found(facts)}, although it had just found or written ${facts.expected}`
        : `${read.answered()}, which does not end with what it appended itself`,
  }),
  'fractured-read': kind({
    title: 'Fractured read',
    meaning: 'A reader that sees one write of a transaction must see all of them. This one saw only some.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} saw only a part of ${other.name}: it still read ${found(facts)}`,
  }),
  'cause-unseen': kind({
    title: 'Later write seen without an earlier one',
    meaning: 'A reader that sees a write must see all writes that preceded it. This one missed an earlier write.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} read ${found(facts)}, although it saw a write that came after ${other.name}`,
  }),
  'write-skew': kind({
    title: 'Write skew',
    meaning:
      'Transactions must appear to run one at a time, each seeing the writes of those before it. These missed each other’s writes in a way that no order explains (G2-item).',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.call} and ${other.name} each read what the other one replaced`,
  }),
  'long-fork': kind({
    title: 'Long fork',
    meaning: 'All clients must see writes in the same order. Here two readers disagree about which of two came first.',
    roles: ['read', 'newer'],
    sentence: ({ read, newer }) => `${read.call} and ${newer.name} saw two writes in opposite orders`,
  }),
  'circular-reads': kind({
    title: 'Circular information flow',
    meaning:
      'A transaction must come after any transaction whose writes it sees. Here each would have to come after the other (G1c).',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.call} and ${other.name} each saw what the other one wrote`,
  }),
  'circular-dependencies': kind({
    title: 'Circular dependencies',
    meaning:
      'Transactions must appear to run one at a time. The reads of these transactions imply a cycle: each must come before the next, and the last before the first.',
    roles: ['read'],
    sentence: ({ read }, facts) =>
      `by what was read, ${Array.isArray(facts.circle) ? facts.circle.length : 'several'} transactions must each come before the next, and the last before the first; one of them is ${read.call}`,
  }),
};
