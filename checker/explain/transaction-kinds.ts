/** Transaction anomalies, under their standard names (Adya, Weak consistency, 1999). */

import { type Facts, kind } from './kind.ts';

/** "x = 1": what a read found at a key. */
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
      'Of several writes of a transaction to one key, others may see only the last. This one saw an earlier one (G1b).',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) => `${read.call} read ${found(facts)}, which ${other.name} replaced itself`,
  }),
  'internal-inconsistency': kind({
    title: 'Internal inconsistency',
    meaning: 'A transaction must find what it wrote or read before. This one found something else.',
    roles: ['read'],
    sentence: ({ read }, facts) =>
      typeof facts.of === 'string'
        ? `${read.call} read ${found(facts)}, although it had just found or written ${facts.expected}`
        : `${read.answered()}, which does not end with what it appended itself`,
  }),
  'fractured-read': kind({
    title: 'Fractured read',
    meaning: 'Whoever sees one write of a transaction must see all of them. This one saw a part.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} saw only a part of ${other.name}: it still read ${found(facts)}`,
  }),
  'cause-unseen': kind({
    title: 'Later write seen without an earlier one',
    meaning: 'Whoever sees a write must see all that came before it. This one missed something earlier.',
    roles: ['read', 'other'],
    sentence: ({ read, other }, facts) =>
      `${read.call} read ${found(facts)}, although it saw a write that came after ${other.name}`,
  }),
  'write-skew': kind({
    title: 'Write skew',
    meaning: 'Of two transactions the second must see what the first wrote. Here neither saw the other (G2-item).',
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
      'If a transaction sees what another one wrote, it comes after it. Here each of them would come after the other (G1c).',
    roles: ['read', 'other'],
    sentence: ({ read, other }) => `${read.call} and ${other.name} each saw what the other one wrote`,
  }),
  'circular-dependencies': kind({
    title: 'Circular dependencies',
    meaning:
      'Transactions take effect one after the other. By what these read, each must come before the next, and the last before the first.',
    roles: ['read'],
    sentence: ({ read }, facts) =>
      `by what was read, ${Array.isArray(facts.circle) ? facts.circle.length : 'several'} transactions must each come before the next, and the last before the first; one of them is ${read.call}`,
  }),
};
